/** What the simulated services call: a database, a cache, a broker, and the stand-in of a payment provider. */
import type { LinkCut } from '../../../../core/contracts/links.ts';
import type { StandInCall, StandIns } from '../../../../core/contracts/stand-ins.ts';
import { idLengths } from '../../../../core/evidence/journeys.ts';
import { nsOf } from '../../../../core/util/nanoseconds.ts';
import type { Time } from '../../../../nemesis/test-support/virtual-time.ts';
import type { StoreReader, Table } from '../../../system/stores/state.ts';
import { anyTime } from '../../../system/stores/times.ts';
import type { Network, Request, Response } from './network.ts';
import type { Nodes, Process } from './nodes.ts';

/** `at` is a timestamp. */
export type Rows = Map<string, { at?: number; [column: string]: unknown }>;
/** Returns whether it has changed a row. */
export type Write = (rows: Rows) => boolean;
/** Its name, such as `INSERT orders`, ends with its table. */
export type Statement = readonly [name: string, write: Write];
/** Applies a statement in place of the database. */
export type Tamper = (statement: Statement, rows: Rows) => boolean;

/** The client libraries of one process. Each call rejects if it gets no response, or an error. */
export interface Clients {
  /** `order`: the id that the request carries. Without one, it is a poll. */
  select<Value>(table: string, read: (rows: Rows) => Value, order?: string, connection?: number): Promise<Value>;
  /** While its link is cut, it has the rows from before. */
  selectAtReplica<Value>(table: string, read: (rows: Rows) => Value, order: string): Promise<Value>;
  /** Calls a function of the database that returns the keys of a table. */
  claim(table: string): Promise<readonly string[]>;
  /** Resolves with whether it has changed a row. */
  write(order: string | undefined, statement: Statement): Promise<boolean>;
  /** It ends at the first statement that changes no row. */
  transaction(order: string, statements: readonly Statement[]): Promise<unknown>;
  /** The stand-in lacks the route `/unknown`. Resolves with `false` if it has declined. */
  post(order: string, path: string, idempotencyKey: string): Promise<unknown>;
  publish(order: string): Promise<unknown>;
  /** The heartbeat of a connection to the database. */
  ping(): Promise<unknown>;
}

export interface Backends extends StoreReader {
  readonly standIns: Pick<StandIns, 'calls' | 'keptCalls' | 'save' | 'mistakes'>;
  readonly declineNext: NonNullable<StandIns['declineNext']>;
  clientsOf(process: Process): Clients;
  /** Only the link of the replica can be cut. */
  cut(): LinkCut;
  /** The broker delivers each message to this node until it is acknowledged. */
  consume(node: string, handle: (process: Process, order: string, ack: () => Promise<unknown>) => Promise<void>): void;
}

const [db, broker, provider] = ['db-1', 'broker-1', 'pay.example'];
const timeOutMs = 2000;
const redeliveryMs = 400;
const hourMs = 3_600_000;

export const carrying = (order: string | undefined): Pick<Request, 'journeys'> =>
  order === undefined ? {} : { journeys: [order.slice(0, idLengths.key)] };

const done = (isApplied: boolean): Response<boolean> => ({
  status: 200,
  effect: isApplied ? 'applied' : 'none',
  value: isApplied,
});

export function createBackends(time: Time, network: Network, nodes: Nodes, tamper?: Tamper): Backends {
  const tables = new Map<string, Rows>();
  const rowsOf = (name: string): Rows => {
    const table = name.split(' ').at(-1) ?? '';
    return tables.get(table) ?? (tables.set(table, new Map()).get(table) as Rows);
  };
  const apply = ([name, write]: Statement): boolean => tamper?.([name, write], rowsOf(name)) ?? write(rowsOf(name));
  let lagging: typeof tables | undefined;
  const calls: StandInCall[] = [];
  const keptCalls: StandInCall[] = [];
  const mistakes: string[] = [];
  const declines: true[] = [];
  const saveCalls = (): (() => void) => {
    const { length } = keptCalls;
    return () => void keptCalls.splice(length);
  };
  let [serial, deliver] = [0, (_order: string): void => undefined];

  const call = <Value>(process: Process, request: Omit<Request<Value>, 'from'>): Promise<Value> =>
    process
      .during(() => time.within(timeOutMs, network.send(Object.assign(request, { from: process.node }))))
      .then((got) =>
        got?.status === 200
          ? (got.value as Value)
          : Promise.reject(new Error(`${request.name} failed`, { cause: got?.status })),
      );
  const at = <Value>(to: string, protocol: string, serve: () => Response<Value>) => ({
    to,
    protocol,
    serve: () => nodes.runOn(to, serve),
  });
  const sql = <Value>(serve: () => Response<Value>) => ({ offers: ['fail'] as const, ...at(db, 'postgres', serve) });

  const clientsOf = (process: Process): Clients => ({
    selectAtReplica: (table, read, order) =>
      call(process, {
        name: `SELECT ${table}`,
        ...carrying(order),
        ...at('replica-1', 'postgres', () => ({
          status: 200,
          effect: 'none',
          value: read((lagging ?? tables).get(table) ?? new Map()),
        })),
      }),
    select: (table, read, order, connection) =>
      call(process, {
        name: `SELECT ${table}`,
        ...(connection && network.connections.add(connection) && { connection }),
        shape: order ? 'one' : 'all',
        ...carrying(order),
        ...sql(() => {
          const value = read(rowsOf(table));
          return {
            status: 200,
            effect: 'none',
            value,
            ...(Array.isArray(value) && value.length === 0 && { isEmpty: true }),
          };
        }),
      }),
    claim: (table) =>
      call(process, {
        name: `SELECT claim_${table}`,
        mayWrite: true,
        ...sql(() => {
          const value = [...rowsOf(table).keys()];
          return { status: 200, effect: 'unknown', value, ...(value.length === 0 && { isEmpty: true }) };
        }),
      }),
    write: (order, statement) =>
      call(process, {
        name: statement[0],
        mayWrite: true,
        ...carrying(order),
        ...sql(() => done(apply(statement))),
        ...(statement[0].endsWith(' keys') && { protocol: 'redis' }),
      }),
    async transaction(order, statements) {
      const connection = ++serial;
      const shared = { connection, transaction: `t${connection}`, mayWrite: true, ...carrying(order) };
      const close = (): unknown => network.connections.delete(connection);
      network.connections.add(connection);
      process.ended.catch(close);
      try {
        for (const [name] of statements)
          await call(process, { name, ...shared, ...sql(() => ({ status: 200, effect: 'pending' })) });
        await call(process, { name: 'COMMIT', ...shared, ...sql(() => done(statements.every(apply))) });
      } finally {
        close();
      }
    },
    post: (order, path, idempotencyKey) =>
      call(process, {
        name: `POST ${path}`,
        to: provider,
        protocol: 'http1',
        mayWrite: true,
        idempotencyKey,
        ...carrying(order),
        async serve(): Promise<Response<boolean>> {
          if (path === '/unknown') {
            mistakes.push(`the stand-in ${provider} has no route POST ${path}`);
            return { status: 501, effect: 'none' };
          }
          if (declines.pop()) return done(false);
          const id = `${path} ${idempotencyKey}`;
          const isEffect = !keptCalls.some((earlier) => earlier.id === id);
          const request = { method: 'POST', path, headers: {}, body: JSON.stringify({ order, cents: 1900 }) };
          const made = {
            standIn: provider,
            id,
            isEffect,
            status: 200,
            responseBody: '',
            at: nsOf(time.nowMs()),
            ...request,
          };
          calls.push(made);
          keptCalls.push(made);
          return done(true);
        },
      }),
    publish: (order) =>
      call(process, {
        name: 'publish orders',
        mayWrite: true,
        published: [{ topic: 'orders' }],
        ...carrying(order),
        ...at(broker, 'amqp', () => {
          deliver(order);
          return done(true);
        }),
      }),
    ping: () => call(process, { name: 'ping', purpose: 'idle', ...sql(() => done(false)) }),
  });

  return {
    standIns: { calls, keptCalls, mistakes, save: saveCalls },
    clientsOf,
    declineNext() {
      declines.push(true);
      return () => declines.pop() === undefined;
    },
    cut() {
      lagging = structuredClone(tables);
      const heal = (): number => {
        lagging = undefined;
        return 1;
      };
      return { links: [], heal };
    },
    consume(node, handle) {
      const deliverUntilAcknowledged = async (order: string): Promise<void> => {
        const message = { messages: [`m${++serial}`], isOneWay: true, ...carrying(order) };
        let isAcknowledged = false;
        const acknowledged = (): Response => {
          isAcknowledged = true;
          return done(true);
        };
        const once = async (process: Process): Promise<void> => {
          await nodes.runOn(broker, () => undefined);
          await call(process, {
            name: 'deliver orders',
            purpose: 'delivery',
            ...message,
            ...at(broker, 'amqp', () => done(false)),
          });
          const ack = { name: 'ack orders', purpose: 'ack', ...message, ...at(broker, 'amqp', acknowledged) } as const;
          await handle(process, order, () => call(process, ack));
        };
        for (let waitMs = 5; !isAcknowledged && nodes.isStarted; waitMs = redeliveryMs) {
          await time.sleep(waitMs);
          await nodes.runOn(node, once).catch(() => undefined);
        }
      };
      deliver = (order) => void deliverUntilAcknowledged(order);
    },
    read: async () => ({ tables: [...tables].map(([name, rows]) => tableOf(name, rows)), unread: [] }),
    async save() {
      const saved = structuredClone(tables);
      const restore = async (isKept: (table: string) => boolean): Promise<void> => {
        for (const name of tables.keys())
          if (!isKept(name)) tables.set(name, structuredClone(saved.get(name) ?? new Map()));
      };
      return { restore, discard: async () => undefined };
    },
    async age(aged) {
      for (const { table, key, isLock } of aged) if (isLock) tables.get(table)?.delete(key);
      const rows = aged.flatMap(({ table, key }) => [tables.get(table)?.get(key) ?? {}]).filter((row) => 'at' in row);
      for (const row of rows) row.at = (row.at ?? 0) - hourMs;
      return rows.length;
    },
  };
}

function tableOf(name: string, rows: Rows): Table {
  const plain = [...rows].map(([key, row]) => [key, 'at' in row ? { ...row, at: anyTime } : { ...row }] as const);
  return { name, kind: ['cache', 'keys', 'lock_keys'].includes(name) ? 'cache' : 'rows', rows: new Map(plain) };
}
