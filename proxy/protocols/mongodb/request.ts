/** What a command means, as far as it tells before its reply. */
import type { Draft } from '../../../core/util/draft.ts';
import type { RequestHead } from '../../messages/index.ts';
import type { Value } from './bson.ts';
import { type Command, commandNamed } from './commands.ts';
import { type Message, statementsMax } from './message.ts';
import type { Transaction, Transactions } from './transactions.ts';

/** What is needed to understand the reply. It holds none of the request's bytes. */
export interface Asked {
  readonly head: RequestHead;
  readonly command: Command;
  readonly transaction: Transaction | undefined;
  /**
   * Only the beginning of its body was read. Some clients put the session at the end, so it may be in a transaction.
   */
  readonly isCutOff: boolean;
  /** One statement may change many documents, and then fail without counting them. */
  readonly mayFailHalfway: boolean;
}

export function readRequest(message: Message, isWhole: boolean, transactions: Transactions): Asked {
  const { body, hasMoreToCome } = message;
  const method = body?.fields[0]?.name ?? 'OP_MSG';
  const command = commandNamed(method);
  const array = (name: string): readonly Value[] =>
    message.sequences?.get(name) ?? body?.get(name)?.firstFields(statementsMax) ?? [];
  const statements = command.statements === undefined ? (body === undefined ? [] : [body]) : array(command.statements);
  const collection = method === 'bulkWrite' ? collectionsOf(array('nsInfo')) : collectionOf(body, command);
  const isExport = method === 'aggregate' && (body?.isWhole === false || array('pipeline').some(isWritingStage));
  const mayWrite = command.mayWrite || isExport;
  const database = body?.get('$db')?.string ?? '';
  const head: Draft<RequestHead> = {
    method,
    path: collection === '' || command.collection === undefined ? database : `${database}.${collection}`,
    headers: {},
    name: collection === '' ? method : `${method} ${collection}`,
    purpose: command.purpose,
    mayWrite,
  };
  if (hasMoreToCome) head.isOneWay = true;
  // The ids in `system.users` are the names of users.
  if (!collection.includes('system.')) describeStatements(head, command, statements, isWhole);
  const durability = durabilityOf(body?.get('writeConcern'));
  if (durability !== undefined) head.durability = durability;
  const isCutOff = body?.isWhole !== true;
  if (isCutOff && mayWrite) transactions.missed();
  const transaction = body && joinSession(head, body, transactions);
  const isFailable = command.counts !== undefined || method === 'commitTransaction';
  if (isFailable && isWhole && !hasMoreToCome) head.offers = ['fail'];
  const isAllSeen = isWhole && statements.length < statementsMax;
  const mayFailHalfway = method !== 'insert' && (!isAllSeen || isExport || statements.some(changesMany));
  return { head, command, transaction, isCutOff, mayFailHalfway };
}

const collectionOf = (body: Value | undefined, { collection }: Command): string =>
  (collection === undefined ? undefined : body?.get(collection)?.string) ?? '';

const collectionsOf = (namespaces: readonly Value[]): string =>
  namespaces
    .slice(0, 10)
    .map((namespace) => namespace.get('ns')?.string?.replace(/^[^.]*\./, ''))
    .join(', ');

const isWritingStage = (stage: Value): boolean => (stage.get('$out') ?? stage.get('$merge')) !== undefined;

const changesMany = (statement: Value): boolean =>
  statement.get('multi')?.number === 1 || statement.get('limit')?.number === 0;

function describeStatements(
  head: Draft<RequestHead>,
  { filter, shaped, statements: array }: Command,
  statements: readonly Value[],
  isWhole: boolean,
): void {
  const [first] = statements;
  if (first === undefined || (filter ?? shaped ?? array) === undefined) return;
  const ids: string[] = [];
  for (const statement of statements) {
    const selector = filter === undefined ? statement : (statement.get(filter) ?? statement.get('document'));
    const id = selector?.get('_id');
    const text = id?.text ?? id?.get('$eq')?.text;
    if (text !== undefined) ids.push(text);
  }
  if (ids.length > 0) head.ids = ids;
  if (isWhole && statements.length === 1 && ids[0] !== undefined) head.key = ids[0];
  // Documents of one collection differ in their optional fields, so an insert has no shape.
  if ((filter ?? shaped) === undefined) return;
  let hash = (filter === undefined ? undefined : first.get(filter)?.hashNames(1)) ?? 1;
  for (const name of shaped ?? []) hash = first.get(name)?.hashNames(hash) ?? hash;
  head.shape = (hash >>> 0).toString(16).padStart(8, '0');
}

function durabilityOf(concern: Value | undefined): string | undefined {
  if (concern === undefined) return undefined;
  const w = concern.get('w')?.text;
  const asked = [...(w === undefined ? [] : [`w=${w}`]), ...(concern.get('j')?.number === 1 ? ['j=true'] : [])];
  return asked.length === 0 ? undefined : asked.join(',');
}

/** A session and a number name a transaction. Without `autocommit` they name a write that the driver may send again. */
function joinSession(head: Draft<RequestHead>, body: Value, transactions: Transactions): Transaction | undefined {
  const number = body.get('txnNumber')?.text;
  if (number === undefined) return undefined;
  const id = `${body.get('lsid')?.get('id')?.text}:${number}`;
  if (body.get('autocommit') === undefined) {
    head.idempotencyKey = id;
    return undefined;
  }
  const transaction = transactions.of(id, body.get('startTransaction') !== undefined);
  head.transaction = id;
  if (head.method === 'commitTransaction') {
    head.name = transaction.nameOfCommit;
    head.idempotencyKey = id;
  } else if (head.mayWrite === true) transaction.began();
  return transaction;
}
