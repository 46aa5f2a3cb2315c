/**
 * Every list of names by which the explorer guesses. Traffic can't tell a log of attempts from a table of payments:
 * both get a row for each try. So a difference in what a name suggests to be bookkeeping is a question for the user,
 * and other names only give an excuse. Names match as whole words.
 */
import { type Effect, isOutside } from '../model/index.ts';

const anyOf = (words: string): RegExp => new RegExp(` (?:${words.trim().split(/\s+/).join('|')}) `);

const ofTries = anyOf('attempts? tries retry retries failures? errors? exceptions?');
const ofBoth = anyOf('versions? revisions? seq sequences? serial nonce hits views visits requests? heartbeats?');
const ofTables = anyOf('logs? audits? auditlogs? history histories traces? metrics? stats? statistics');
const ofColumns = anyOf('rev epoch generation lock locked claimed worker next duration elapsed');
/** As in `locked_amount`. */
const ofValue = anyOf('amounts? balances? cents price total stock quantity');

const ofMoney = anyOf(
  'charges? pay payments? payouts? refunds? transfers? captures? debits? credits? wallets? balances? ledgers?',
);

const ofCount = anyOf('value count qty uses used seats points credits left available');
const ofState = anyOf('state status type kind code result outcome phase stage step level mode role priority flags?');

const ofQuery = anyOf(`checks? verif\\w+ valid validat\\w+ scores? fraud risks? quotes? estimat\\w+ search searches
  query queries look lookups? token\\w* intents? sessions? rates? tax taxes`);

/** Between spaces: `lastError` and `last_error` are ` last error `. */
const wordsOf = (name: string): string =>
  ` ${name.replace(/(?<=[a-z])(?=[A-Z])|[^A-Za-z]+/g, ' ').toLowerCase()} `.replace(/ +/g, ' ');

export const namesLog = (table: string): boolean =>
  [ofTries, ofTables].some((words) => words.test(wordsOf(table.slice(table.indexOf('/') + 1))));

/** Also a rotated one, and the files that only say which process runs. */
export const namesLogFile = (path: string): boolean =>
  /[./_-](?:logs?|out|err|trace|pid|lock)(?:[._-](?:\d[\d-]*|txt|jsonl?))*$/i.test(path);

export function isSuspectedTable(table: string): boolean {
  const words = wordsOf(table.slice(table.indexOf('/') + 1));
  // A table of `refund_requests` has records, and a key such as `order:id` hands out numbers.
  const isCounter = ofBoth.test(words.replace(/ requests? /, ' ')) || /:id$|[/:]requests$/.test(table);
  return namesLog(table) || isCounter;
}

export function isSuspectedColumn(column: string): boolean {
  const words = wordsOf(column);
  return (
    (ofTries.test(words) || ofBoth.test(words.replace(/ request /, ' ')) || ofColumns.test(words)) &&
    !ofValue.test(words)
  );
}

export const holdsRetries = (table: string): boolean => / retr(?:y|ies) /.test(wordsOf(table));

/** A number there is a code, such as 2 for a payment that has failed. */
export const namesState = (column: string): boolean => ofState.test(wordsOf(column));

const ofNumber = anyOf(
  'number num no nr seq sequence serial code ref reference slot seat room spot locker voucher coupon',
);

/** Of a `table.column`: its value belongs to one row, as the number of an invoice or a seat does. */
export const namesNumber = (name: string): boolean => {
  const words = wordsOf(name.slice(name.lastIndexOf('.') + 1));
  return ofNumber.test(words) && !ofCount.test(words);
};

const ofAppointment = anyOf('starts? begins? date datetime day hour checkin appointment');

/** Of a `table.column`: a time that may belong to one customer alone. */
export const namesAppointment = (name: string): boolean =>
  ofAppointment.test(wordsOf(name.slice(name.lastIndexOf('.') + 1)));

/** It only decides what is named first. */
export const namesMoney = (table: string): boolean => ofMoney.test(wordsOf(table.slice(table.indexOf('/') + 1)));

const ofPaymentProvider = anyOf(`pay payments? psp stripe paypal adyen braintree\\w* mollie klarna squareup\\w* paddle
  razorpay paystack gocardless chargebee recurly lemonsqueezy mercadopago worldpay`);

/** By the host of a stand-in's table. */
export const isAtPaymentProvider = (table: string): boolean =>
  ofPaymentProvider.test(wordsOf(/^[^/]*(?=\/)/.exec(table)?.[0] ?? ''));

/** Of a stand-in's table: the call takes money, unlike one that holds, returns or pays it out. */
export const namesTaking = (table: string): boolean =>
  /\/(?:charges?|pay|payments?|captures?|debits?|purchases?)$/i.test(table);

const ofOtherPayments =
  anyOf(`refunds? revers\\w+ voids? holds? auth\\w* reserv\\w+ releases? cancel\\w* payouts? transfers?
  checkouts init\\w* withdraw\\w* credits? orders? invoices? links? prices? plans? changes?`);

export const namesOtherThanTaking = (table: string): boolean =>
  namesQuery(table) || ofOtherPayments.test(nounOf(table.replace(/\/:id$/, '')));

const ofPurchase = anyOf(`orders? bookings? purchases? payments? subscriptions? tickets? entitlements? memberships?
  enrol+ments? licen[cs]es? donations?`);
const ofRepayment = anyOf('refund\\w* revers\\w+ vouchers? reconcil\\w+ review');
const ofNotice = anyOf(`notifications? notices? e?mails? outbox events? webhooks? activity activities actions? feeds?
  sessions? tokens? verifications? idempotency`);

const nounOf = (table: string): string => wordsOf(table).replace(/^.*(?= \w+ $)/, '');

export const namesPurchase = (table: string): boolean => ofPurchase.test(nounOf(table));

/** Of a whole line. */
export const namesRepayment = (line: string): boolean => ofRepayment.test(wordsOf(line));

/** Its rows only tell of other work, or are made again at the next sign-in. */
export const namesNotice = (table: string): boolean => ofNotice.test(nounOf(table.replace(/_keys?$/, '')));

/** Its rows are named like webhooks, or keep the request as it came. */
export const namesDelivery = (table: string, columns: readonly string[]): boolean =>
  /webhook|callback|inbox|events?$/i.test(table) ||
  columns.some((column) => /^(?:raw_?)?(?:body|payload|headers)(?:\.|$)/i.test(column));

export const saysFailed = ([column, value]: readonly [string, string]): boolean =>
  /^(?:payment_?|order_?)?(?:state|status|result|outcome)$/i.test(column) &&
  /^(?:payment[_-]?|card[_-]?)?(?:failed|failure|error|declined|denied|rejected|cancel+ed)$/i.test(value);

const ofTrace = anyOf('caches? cached last seen accessed updated expires');

/** Of a table or a `table.column`: a mere read may write it. */
export const namesTrace = (name: string): boolean => ofTrace.test(wordsOf(name));

export const namesQuantity = (column: string): boolean =>
  [ofValue, ofCount].some((words) => words.test(wordsOf(column)));

/** Of a stand-in's table. What follows an id acts on that object, as in `/payment_intents/:id/capture`. */
export const namesQuery = (table: string): boolean =>
  ofQuery.test(wordsOf(table.replace(/^[^/]*(?:.*\/:id(?=\/.))?/, '')));

/** Of the `result` of an operation of GraphQL, which has no statuses. */
export const namesRefusal = (result: string): boolean => /(?:Declined|Denied|Rejected|Refused)(?![a-z])/.test(result);
export const isErrorType = (result: string): boolean => /^\w*Error$/.test(result);
export const hasErrorType = (result: string): boolean => /Error\b/.test(result);

const ofFailure = anyOf('err errors? errno errcode fail failed failure declined denied rejected refused');
const ofDelay = anyOf('pending queued processing accepted');

/** These three take a field of a response, such as `data.success=false`. */
export const reportsSuccess = (field: string): boolean => /^(?:ok|success)=true$/i.test(field);
export const reportsDelay = (field: string): boolean => ofDelay.test(wordsOf(field.slice(field.indexOf('='))));
export const reportsFailure = (field: string): boolean =>
  /=(?:false|0)$/.test(field)
    ? / (?:ok|success|successful|succeeded)(?: false)? $/.test(wordsOf(field))
    : ofFailure.test(wordsOf(field));

/** For columns that no fault-free run writes, so that nothing can be learned of them. */
export const namesId = (column: string): boolean =>
  /(?:^|[_.])(?:id|key|token|seq|at)$|[a-z](?:Id|ID|Key|At)$/.test(column);

const ofMoment = anyOf('eta at until deadline due before after delay');

/** A field of a job that may say when it is to be taken up. */
export const namesMoment = (column: string): boolean => ofMoment.test(nounOf(column));

export const namesForeignKey = (column: string): boolean => /[^.]_id$|[a-z](?:Id|ID)$/.test(column);

export const namesRow = (column: string): boolean =>
  /^(?:kind|type|template|subject|to|name|queue_?name|action|event)$/i.test(column);

export const countsTries = (column: string): boolean => ofTries.test(wordsOf(column));

/**
 * As `table` or `table.column`. Keys that expire are suspected whatever their names are. An outside effect is never
 * one, though a field of it may be.
 */
export function suspectsIn(effects: readonly Effect[]): readonly string[] {
  const names = effects.flatMap((effect) => {
    const { table, cells, kind } = effect;
    if (kind === 'cache' || (!isOutside(effect) && isSuspectedTable(table))) return table;
    return [...cells.keys()].filter(isSuspectedColumn).map((column) => `${table}.${column}`);
  });
  return [...new Set(names)];
}
