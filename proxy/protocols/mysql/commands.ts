/** What the commands of a caller mean, and how the server responds to each. */
import type { Draft } from '../../../core/util/draft.ts';
import type { RequestHead } from '../../messages/index.ts';
import { RecentMap } from '../../messages/recent-map.ts';
import {
  type Dialect,
  mysqlDialect,
  type Script,
  type Session,
  type Statement,
  scriptOf,
  unknownScript,
  waitsForLocks,
} from '../../sql/index.ts';
import { canDeadlock, type Deadlockable } from './deadlock.ts';
import type { Handshake } from './handshake.ts';
import type { Fields } from './packets.ts';

/** `results`: OK packets and result sets. `rows`: packets up to an EOF. `login`: packets both ways, up to an OK. */
export type Layout = 'results' | 'prepared' | 'rows' | 'packet' | 'login';

export interface Awaited extends Deadlockable {
  readonly id: number;
  readonly code: number;
  readonly layout: Layout;
  /** What it prepares. */
  readonly script?: Script;
}

export const codes = {
  quit: 0x01,
  query: 0x03,
  ping: 0x0e,
  changeUser: 0x11,
  prepare: 0x16,
  execute: 0x17,
  sendLongData: 0x18,
  close: 0x19,
  fetch: 0x1c,
  resetConnection: 0x1f,
  bulkExecute: 0xfa,
} as const;

/** The commands without SQL that get a response. */
const others: ReadonlyMap<number, readonly [method: string, layout: Layout]> = new Map([
  [0x02, ['USE', 'packet']],
  [0x04, ['FIELD_LIST', 'rows']],
  [0x07, ['REFRESH', 'packet']],
  [0x09, ['STATISTICS', 'packet']],
  [0x0a, ['PROCESS_INFO', 'results']],
  [0x0c, ['KILL', 'packet']],
  [0x0d, ['DEBUG', 'packet']],
  [codes.ping, ['PING', 'packet']],
  [codes.changeUser, ['CHANGE_USER', 'login']],
  [0x15, ['REGISTER_REPLICA', 'packet']],
  [0x1a, ['RESET_STATEMENT', 'packet']],
  [0x1b, ['SET_OPTION', 'packet']],
  [codes.fetch, ['FETCH', 'rows']],
  [codes.resetConnection, ['RESET_CONNECTION', 'packet']],
]);
const binlogDumps: readonly number[] = [0x12, 0x1e];
/** MariaDB's name for the statement that was prepared last, so that a caller needn't wait for its id. */
const lastPrepared = 0xff_ff_ff_ff;
const preparedMax = 16_384;
const offersFailure = ['fail'] as const;
const offersDeadlock = ['fail', 'deadlock'] as const;
const none: readonly Statement[] = [];

export class Commands {
  readonly #session: Session;
  readonly #handshake: Handshake;
  readonly prepared = new RecentMap<number, Script>(preparedMax);
  /** Requests without a complete response, in order. */
  readonly awaited: Awaited[] = [];
  dialect: Dialect = mysqlDialect;
  /** The server has asked for a file of the caller, whose packets are no commands. */
  isUploading = false;
  #lastId = 0;
  /** ROLLBACK can't end an XA transaction, so no deadlock can be staged there. */
  #usesXa = false;

  constructor(session: Session, handshake: Handshake) {
    this.#session = session;
    this.#handshake = handshake;
  }

  /** A request is added to `awaited`. `isCut`: `fields` has only the beginning of the payload. */
  read(fields: Fields, isCut: boolean): RequestHead | 'unanswered' | 'replication' | 'unknown' {
    const code = fields.integer(1);
    switch (code) {
      case codes.query:
        if (this.#handshake.hasAttributes) skipAttributes(fields);
        return this.#execute(code, scriptOf(fields.rest(), this.dialect, isCut));
      case codes.prepare: {
        const script = scriptOf(fields.rest(), this.dialect, isCut);
        const { path, statements } = script;
        this.prepared.set(lastPrepared, script);
        this.awaited.push({ id: this.#nextId(), code, layout: 'prepared', statements: none, script });
        return {
          method: 'PREPARE',
          path,
          headers: {},
          name: `PREPARE(${statements[0]?.name ?? ''})`,
          purpose: 'setup',
        };
      }
      case codes.execute:
      case codes.bulkExecute:
        return this.#execute(code, this.prepared.get(fields.integer(4)) ?? unknownScript(''));
      case codes.close:
        this.prepared.delete(fields.integer(4));
        return 'unanswered';
      case codes.quit:
      case codes.sendLongData:
        return 'unanswered';
      default: {
        const [method, layout] = others.get(code) ?? [];
        if (method === undefined || layout === undefined) return binlogDumps.includes(code) ? 'replication' : 'unknown';
        this.awaited.push({ id: this.#nextId(), code, layout, statements: none });
        const purpose = code === codes.ping ? 'idle' : code === codes.fetch ? 'work' : 'setup';
        return { method, path: '', headers: {}, name: method, purpose };
      }
    }
  }

  #nextId(): number {
    this.#lastId += 1;
    return this.#lastId;
  }

  #execute(code: number, script: Script): RequestHead {
    const id = this.#nextId();
    const { statements } = script;
    const isAlone = this.awaited.every((earlier) => earlier.statements.length === 0);
    const head: Draft<RequestHead> = this.#session.expect(id, [script], isAlone);
    this.#usesXa ||= statements.some(({ command }) => command === 'XA');
    const [first] = statements;
    if (head.purpose === 'work' && !this.#usesXa && first !== undefined && canDeadlock(first))
      head.offers = waitsForLocks(first) ? offersDeadlock : offersFailure;
    this.awaited.push({ id, code, layout: 'results', statements });
    return head;
  }
}

/** The sizes of binary values, by their type. All others begin with their length. */
const sizes: Readonly<Record<number, number>> = { 1: 1, 2: 2, 3: 4, 4: 4, 5: 8, 6: 0, 8: 8, 9: 4, 13: 2 };

/** Query attributes stand before the text: a bit for each that is null, then types and names, then values. */
function skipAttributes(fields: Fields): void {
  const count = Math.min(fields.count(), fields.left);
  // The number of sets, which is always 1.
  fields.count();
  if (count <= 0) return;
  const nulls = Array.from({ length: Math.ceil(count / 8) }, () => fields.integer(1));
  fields.skip(1);
  const types = Array.from({ length: count }, () => {
    const type = fields.integer(2) & 0xff;
    fields.skip(fields.count());
    return type;
  });
  for (const [at, type] of types.entries())
    if (((nulls[at >> 3] ?? 0) & (1 << (at & 7))) === 0) fields.skip(sizes[type] ?? fields.count());
}
