/**
 * Every list of words, and what a name may mean by it. The judge can't import this: it knows only the `roles/` that
 * follow from it.
 */
import { memoized } from '../../../core/util/memoized.ts';
import type { Form, StateRole } from '../model/index.ts';

/** Each word is a regular expression. */
export const wordLists = {
  // Bookkeeping
  tries: 'attempts? tries retry retries failures? errors? exceptions?',
  retries: 'retry retries',
  counter: 'versions? revisions? seq sequences? serial nonce hits views visits requests? heartbeats?',
  log: 'logs? audits? auditlogs? history histories traces? metrics? stats? statistics',
  runs: 'runs? executions? claims? leases? events?',
  epoch: 'rev epoch generation',
  lease: 'lock locked claimed worker next duration elapsed',
  version: 'versions? revisions? rev',
  locks: 'locks? leases? mutex mutexes',
  locked: 'lock locked lease leased claimed worker',
  end: 'expires? expiry expiration until deadline',
  qualifier: `last next current completed count num number n at time by id is owner holder token name pid host messages? msg
    reason class stack backtrace`,
  trace: 'caches? cached last seen accessed updated expires',
  notice: `notifications? notices? e?mails? outbox events? webhooks? activity activities actions? feeds? sessions?
    tokens? verifications? idempotency`,
  delivery: 'webhook callback inbox events?$',
  remark: 'reasons? messages? msg notes? details? stack warnings?',
  // Columns
  amount: 'amounts? cents total',
  holding: 'balances? stock price quantity',
  funds: 'balance credit funds',
  stock: 'stock inventory quantity qty seats left available remaining reserved',
  count: 'value count qty uses used seats points credits left available',
  status: 'state status',
  code: 'type kind code result outcome phase stage step level mode role priority flags?',
  sort: 'kind type template subject action event',
  label: 'to name queue_?name',
  number: 'number num no nr seq sequence serial code ref reference slot seat room spot locker voucher coupon',
  appointment: 'starts? begins? date datetime day hour checkin appointment',
  moment: 'eta at until deadline due before after delay',
  // Payments
  money: 'charges? pay payments? payouts? refunds? transfers? captures? debits? credits? wallets? balances? ledgers?',
  account: 'account',
  provider: `pay payments? psp stripe paypal adyen braintree\\w* mollie klarna squareup\\w* paddle razorpay paystack
    gocardless chargebee recurly lemonsqueezy mercadopago worldpay`,
  taking: 'charges? pay payments? captures? debits? purchases?',
  notTaking: `refunds? revers\\w+ voids? holds? auth\\w* reserv\\w+ releases? cancel\\w* payouts? transfers? checkouts
    init\\w* withdraw\\w* credits? orders? invoices? links? prices? plans? changes?`,
  query: `checks? verif\\w+ valid validat\\w+ scores? fraud risks? quotes? estimat\\w+ search searches query queries
    look lookups? token\\w* intents? sessions? rates? tax taxes`,
  purchase: `orders? bookings? purchases? payments? subscriptions? tickets? entitlements? memberships? enrol+ments?
    licen[cs]es? donations?`,
  part: 'items? lines? address addresses details?',
  inventory: 'stocks? inventory inventories',
  hold: 'reservations? holds? allocations?',
  shipment: 'shipments? deliveries delivery parcels? fulfil+ments? dispatch dispatches',
  job: 'jobs? tasks? sagas? workflows?',
  queue: 'jobs? queue',
  outbox: 'outbox',
  refund: 'refunds? revers\\w+',
  repayment: 'refund\\w* revers\\w+ vouchers? reconcil\\w+ review',
  // Responses
  failure: 'err errors? errno errcode fail failed failure declined denied rejected refused',
  delay: 'pending queued processing accepted',
};

type Matcher = (name: string, ...lists: (keyof typeof wordLists)[]) => boolean;

function matcher(before: string, after: string, prepare = (name: string): string => name): Matcher {
  const patternOf = (words: string): RegExp => new RegExp(`${before}(?:${words.replace(/\s+/g, '|')})${after}`, 'i');
  const patterns = new Map(Object.entries(wordLists).map(([list, words]) => [list, patternOf(words)]));
  return (name, ...lists) => lists.some((list) => patterns.get(list)?.test(prepare(name)));
}

/** Between spaces: `lastError` and `last_error` are ` last error `. */
const wordsOf = memoized((name): string =>
  ` ${name.replace(/(?<=[a-z])(?=[A-Z])|[^A-Za-z]+/g, ' ').toLowerCase()} `.replace(/ +/g, ' '),
);

const hasWord = matcher(' ', ' ', wordsOf);
const endsInWord = matcher(' ', ' $', wordsOf);
const contains = matcher('', '');
export const isWordOf = matcher('^', '$');

const withoutStore = (table: string): string => table.slice(table.indexOf('/') + 1);
const withoutTable = (name: string): string => name.slice(name.lastIndexOf('.') + 1);

export const namesLog = (table: string): boolean => hasWord(withoutStore(table), 'tries', 'log');
/** It may have a row for each attempt at a job. */
export const namesRuns = (table: string): boolean => hasWord(withoutStore(table), 'tries', 'log', 'runs');
export const holdsRetries = (table: string): boolean => hasWord(table, 'retries');
export const countsTries = (column: string): boolean => hasWord(column, 'tries');

/** It has a word of this list, and no other than those that go with it: `next_attempt_at`, but not `retry_fee`. */
const isOnlyAbout = (column: string, list: keyof typeof wordLists): boolean =>
  hasWord(column, list) &&
  wordsOf(column)
    .trim()
    .split(' ')
    .every((word) => isWordOf(word, list, 'qualifier', 'end'));

export const namesTries = (column: string): boolean => isOnlyAbout(column, 'tries');
export const namesVersion = (column: string): boolean => endsInWord(column, 'version');
export const namesLockColumn = memoized((column): boolean => isOnlyAbout(column, 'locked'));
export const namesLockTable = (table: string): boolean => hasWord(withoutStore(table), 'locks') && !namesLog(table);
export const namesEnd = (column: string): boolean => hasWord(column, 'end');

/** Also a rotated one, and the files that only say which process runs. */
export const namesLogFile = (path: string): boolean =>
  /[./_-](?:logs?|out|err|trace|pid|lock)(?:[._-](?:\d[\d-]*|txt|jsonl?))*$/i.test(path);

export function isSuspectedTable(table: string): boolean {
  // A table of `refund_requests` has records, and a key such as `order:id` hands out numbers.
  const words = wordsOf(withoutStore(table)).replace(/ requests? /, ' ');
  return namesLog(table) || hasWord(words, 'counter') || /:id$|[/:]requests$/.test(table);
}

export const namesCounter = (column: string): boolean =>
  hasWord(wordsOf(column).replace(/ request /, ' '), 'tries', 'counter', 'epoch');

/** `locked_amount` is none. */
export const isSuspectedColumn = memoized(
  (column): boolean => (namesCounter(column) || hasWord(column, 'lease')) && !namesValue(column),
);

/** Of a table or a `table.column`: a plain read may write it. */
export const namesTrace = (name: string): boolean => hasWord(name, 'trace');

/** Its rows only tell of other work, or are made again at the next sign-in. */
export const namesNotice = (table: string): boolean => endsInWord(table.replace(/_keys?$/, ''), 'notice');

/** Its rows are named like webhooks, or keep the request as it came. */
export const namesDelivery = (table: string, columns: readonly string[]): boolean =>
  contains(table, 'delivery') || columns.some((column) => /^(?:raw_?)?(?:body|payload|headers)(?:\.|$)/i.test(column));

export const namesValue = (column: string): boolean => hasWord(column, 'amount', 'holding');
export const namesQuantity = (column: string): boolean => namesValue(column) || hasWord(column, 'count');
export const namesAmount = (column: string): boolean => contains(column, 'amount');
export const namesBalance = (column: string): boolean => contains(column, 'funds');
export const namesStock = (column: string): boolean => hasWord(column, 'stock');
export const namesNoTime = (column: string): boolean => contains(column, 'amount', 'holding');

/** It has a balance, or has moved an amount in a row that was there before. */
export const hasBalance = ({ is, cells }: Form): boolean =>
  [...cells.keys()].some((column) => contains(column, 'funds') || (is === 'changed' && contains(column, 'amount')));

/** The account may be one that the journey has opened itself, and then its row is new. */
export const isDebit = ({ table, cells }: Form): boolean =>
  contains(table, 'account') && contains([...cells.keys()].join(), 'amount');

/** A number there is a code, such as 2 for a payment that has failed. */
export const namesState = (column: string): boolean => hasWord(column, 'status', 'code');

/** A state, a balance or another quantity: what the work has come to. */
export const namesOutcome = (column: string): boolean =>
  namesState(column) || namesQuantity(column) || contains(column, 'funds');

/** It only notes why or when something has happened, unlike `cancelled_at` or `last_status`. */
export const namesRemark = (column: string): boolean =>
  hasWord(column, 'remark', 'tries', 'trace') && !namesOutcome(column);

/** Of a `table.column`: its value belongs to one row, as the number of an invoice or a seat does. */
export const namesNumber = (name: string): boolean =>
  hasWord(withoutTable(name), 'number') && !hasWord(withoutTable(name), 'count');

/** Of a `table.column`: a time that may belong to one customer alone. */
export const namesAppointment = (name: string): boolean => hasWord(withoutTable(name), 'appointment');

/** A field of a job that may say when it is to be taken up. */
export const namesMoment = (column: string): boolean => endsInWord(column, 'moment');

/** For columns that no fault-free run writes, so that nothing can be learned of them. */
export const namesId = (column: string): boolean =>
  /(?:^|[_.])(?:id|key|token|seq|at)$|[a-z](?:Id|ID|Key|At)$/.test(column);
export const namesForeignKey = (column: string): boolean => /[^.]_id$|[a-z](?:Id|ID)$/.test(column);

export const namesMoney = (table: string): boolean => hasWord(withoutStore(table), 'money');
export const namesPurchase = (table: string): boolean => endsInWord(table, 'purchase');
export const namesRepayment = (line: string): boolean => hasWord(line, 'repayment');
export const namesRefund = (name: string): boolean => hasWord(withoutStore(name), 'refund');
export const namesPart = (table: string): boolean => endsInWord(table, 'part');
export const namesHold = (table: string): boolean => endsInWord(table, 'hold');
export const namesInventory = (table: string): boolean => endsInWord(table, 'inventory');
export const namesJob = (table: string): boolean => endsInWord(table, 'job');
export const namesOutbox = (table: string): boolean => hasWord(withoutStore(table), 'outbox') && !namesLog(table);
/** Its rows are work for a program. Those of `tasks` are as often work for people. */
export const namesQueue = (table: string): boolean => endsInWord(table, 'queue') || namesOutbox(table);
/** Unlike `webhook_deliveries`. */
export const namesShipment = (table: string): boolean => endsInWord(table, 'shipment') && !hasWord(table, 'notice');
export const namesDecline = (text: string): boolean => /declined|payment[-_ /]?failed/i.test(text);
export const opensPaymentPage = (line: string): boolean => / \S*(?:redirect|success|callback)_?url=/i.test(line);

/** It says how far the work of its whole row is, unlike `email_status`. */
export const namesProgress = (column: string): boolean =>
  /^(?:payment_?|order_?)?(?:state|status|result|outcome)$/i.test(column);

const states: Readonly<Record<StateRole, RegExp>> = {
  failed: /^(?:payment[_-]?|card[_-]?)?(?:failed|failure|error|declined|denied|rejected|cancel+ed)$/i,
  undone: /^(?:refunded|reversed|void|voided|released|expired|aborted|compensated|rolled[_-]?back)$/i,
  paid: /^paid$/i,
};

export const namesFinish = (state: string): boolean =>
  /^(?:succe(?:ss(?:ful)?|eded)|completed?|done|finished|processed|settled|issued|confirmed|ok)$/i.test(state);

export const namesWaiting = (state: string): boolean => /^(?:pending|(?:en)?queued|waiting|new|unsent)$/i.test(state);

export const stateNamed = (value: string): StateRole | undefined =>
  (Object.keys(states) as StateRole[]).find((state) => states[state].test(value));

/** By the host of a stand-in's table. */
export const isAtPaymentProvider = (table: string): boolean =>
  hasWord(/^[^/]*(?=\/)/.exec(table)?.[0] ?? '', 'provider');

/** It takes money, unlike a call that holds, returns or pays it out. */
export const namesTaking = (table: string): boolean => isWordOf(table.replace(/^.*\//, ''), 'taking');
export const namesOtherThanTaking = (table: string): boolean =>
  namesQuery(table) || endsInWord(table.replace(/\/:id$/, ''), 'notTaking');

/** Of a stand-in's table. What follows an id acts on that object, as in `/payment_intents/:id/capture`. */
export const namesQuery = (table: string): boolean => hasWord(table.replace(/^[^/]*(?:.*\/:id(?=\/.))?/, ''), 'query');

/** These three take a field of a response, such as `data.success=false`. */
export const reportsSuccess = (field: string): boolean => /^(?:ok|success)=true$/i.test(field);
export const reportsDelay = (field: string): boolean => hasWord(field.slice(field.indexOf('=')), 'delay');
export const reportsFailure = (field: string): boolean =>
  /=(?:false|0)$/.test(field)
    ? / (?:ok|success|successful|succeeded)(?: false)? $/.test(wordsOf(field))
    : hasWord(field, 'failure');
