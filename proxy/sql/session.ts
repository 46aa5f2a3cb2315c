/** Names the requests of one connection before their responses, because faults must choose by then. */
import type { Draft } from '../../core/util/draft.ts';
import type { RequestHead } from '../messages/index.ts';
import { Ledger } from './ledger.ts';
import type { Dialect } from './mask.ts';
import { digestOf, type Script } from './script.ts';
import type { Statement } from './statement.ts';

const namesMax = 8;
const kindsMax = 32;
const noHeaders = {};

export class Session {
  /** What the responses have told. */
  readonly ledger: Ledger;
  /** The same if all requests on their way succeed: a COMMIT may be sent before the responses to its writes. */
  readonly #forecast: Ledger;
  readonly #commitsImplicitly: boolean;
  /** Otherwise the first statement begins a transaction, as MySQL allows. */
  isAutocommit = true;

  constructor(connection: number, dialect: Dialect) {
    this.ledger = new Ledger(connection);
    this.#forecast = new Ledger(connection);
    this.#commitsImplicitly = dialect.name === 'mysql';
  }

  /**
   * The head of the request that executes these scripts. The last one gives it its command. `isAlone`: all earlier
   * requests have been answered.
   */
  expect(id: number, scripts: readonly Script[], isAlone: boolean): Draft<RequestHead> {
    const forecast = this.#forecast;
    if (isAlone) forecast.follow(this.ledger);
    forecast.start(id);
    const [only] = scripts;
    const statements = scripts.length === 1 && only ? only.statements : scripts.flatMap((script) => script.statements);
    for (const statement of statements) {
      if (this.#commitsImplicitly && statement.mayCommit === true && forecast.hasPending) forecast.mayHaveCommitted();
      if (!this.isAutocommit && statement.role === 'write') forecast.open();
      forecast.did(statement, 1);
    }
    if (!forecast.isOpen) forecast.commit();
    const { name, purpose = 'idle', effect, transaction } = forecast.summary();
    const { command = 'EMPTY', path = '' } = scripts.at(-1) ?? {};
    const head: Draft<RequestHead> = {
      method: command,
      path,
      headers: noHeaders,
      name: name ?? nameOf(statements) ?? command,
      shape: shapeOf(scripts),
      purpose,
    };
    // A COMMIT of nothing is no read: its lost response must not count as one.
    if (effect !== 'none' || statements.some(({ role }) => role === 'commit')) head.mayWrite = true;
    if (transaction !== undefined) head.transaction = transaction;
    const otherKinds = otherKindsOf(statements, command);
    if (otherKinds.length > 0) head.otherKinds = otherKinds;
    return head;
  }
}

/** `BEGIN; INSERT …` is named after its INSERT. */
function nameOf(statements: readonly Statement[]): string | undefined {
  if (statements.length <= 1) return statements[0]?.name;
  const work = statements.filter(({ purpose }) => purpose === 'work');
  return [...new Set((work.length > 0 ? work : statements).map(({ name }) => name))].slice(0, namesMax).join(', ');
}

function shapeOf(scripts: readonly Script[]): string {
  const first = scripts[0]?.shape ?? '';
  if (scripts.every(({ shape }) => shape === first)) return first;
  return digestOf([...new Set(scripts.map(({ shape }) => shape))].join());
}

function otherKindsOf(statements: readonly Statement[], command: string): readonly string[] {
  const kinds: string[] = [];
  const add = (kind: string): void => {
    if (kind !== command && kinds.length < kindsMax && !kinds.includes(kind)) kinds.push(kind);
  };
  for (const statement of statements) {
    add(statement.command);
    statement.otherKinds?.forEach(add);
  }
  return kinds;
}
