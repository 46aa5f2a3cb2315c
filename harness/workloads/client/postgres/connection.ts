/** One connection to a server. It knows whether it still works, and what an error of the server proves. */
import { Socket } from 'node:net';
import type pg from 'pg';
import type { CallContext, ClientPlace } from '../index.ts';
import type { PostgresOptions, Row } from './types.ts';

export interface QueryReply {
  /** Of the last statement. */
  readonly rows: Row[];
  /**
   * What the server did in each statement, such as `COMMIT`. After the commit of a failed transaction, that is
   * `ROLLBACK`.
   */
  readonly done: readonly string[];
}

/** Connections were lost, servers were shut down, or the server itself doesn't know. */
const uncertainCodes = /^(?:08|57P|58|XX|40003)/;

/** The server's goodbye. It comes as the error of a statement, a moment before the connection ends. */
const goodbyeCodes = /^(?:08|57P)/;

/** The server's function that waits for replicas. Names of functions are the same in every language. */
const waitForReplica = 'SyncRepWaitForLSN';

/** A server that doesn't answer a goodbye doesn't keep the client from leaving. */
const goodbyeMs = 500;

export class Connection {
  readonly #client: pg.Client;
  readonly #socket: Socket;
  /**
   * Operations that follow each other use the same connection, and the earlier one may have left a transaction running.
   */
  isInTransaction = false;
  #isLost = false;
  #replicaIsBehind = false;

  private constructor(client: pg.Client, socket: Socket) {
    this.#client = client;
    this.#socket = socket;
    // Without a listener, the death of an idle connection would be an error that nobody catches.
    client.on('error', () => {
      this.#isLost = true;
    });
    client.on('end', () => {
      this.#isLost = true;
    });
    client.on('notice', ({ routine }) => {
      if (routine === waitForReplica) this.#replicaIsBehind = true;
    });
  }

  static async open(
    { host, port }: Pick<ClientPlace, 'host' | 'port'>,
    options: PostgresOptions,
    { signal, library }: Pick<CallContext, 'signal' | 'library'>,
  ): Promise<Connection> {
    const { default: loaded } = (await library('pg')) as { readonly default: typeof pg };
    const { isolation, user = 'postgres', database = user, password } = options;
    const socket = new Socket();
    const client = new loaded.Client({
      host,
      port,
      user,
      database,
      password,
      ssl: false,
      keepAlive: true,
      stream: () => socket,
    });
    const connection = new Connection(client, socket);
    const giveUp = (): void => void socket.destroy();
    signal.addEventListener('abort', giveUp, { once: true });
    try {
      signal.throwIfAborted();
      await client.connect();
      // Single statements are transactions too.
      if (isolation !== undefined) await client.query(`set default_transaction_isolation to '${isolation}'`);
      return connection;
    } catch (error) {
      socket.destroy();
      throw error;
    } finally {
      signal.removeEventListener('abort', giveUp);
    }
  }

  get isOpen(): boolean {
    return !this.#isLost;
  }

  async send(text: string, values: readonly unknown[] = []): Promise<QueryReply> {
    if (this.#isLost) throw new Error('the connection to the server was lost before this statement');
    this.#replicaIsBehind = false;
    const reply = await this.#client.query<Row>(text, [...values]).catch((error: { readonly code?: unknown }) => {
      if (goodbyeCodes.test(String(error.code))) this.#isLost = true;
      throw error;
    });
    // `pg` returns a list of results if there were several statements.
    const results = [reply as pg.QueryResult<Row> | pg.QueryResult<Row>[]].flat();
    if (this.#replicaIsBehind)
      throw new Error('the server committed, but stopped waiting for its replica, which may not know of it');
    return { rows: results.at(-1)?.rows ?? [], done: results.map(({ command }) => command) };
  }

  /** Ends a transaction that failed. A connection that can't do that is of no more use. */
  async rollBack(): Promise<void> {
    await this.send('rollback').catch(() => {
      this.#isLost = true;
      this.#socket.destroy();
    });
  }

  /** Does this error of a statement, or of COMMIT, prove that the server rolled it back? */
  async provesRollback(error: unknown): Promise<boolean> {
    const { code, severity } = error as { readonly code?: unknown; readonly severity?: unknown };
    if (typeof code !== 'string' || severity === undefined || uncertainCodes.test(code)) return false;
    // A fatal error has the same form, and its severity is translated. But only after others does the server go on.
    try {
      await this.send('');
      return true;
    } catch {
      return false;
    }
  }

  async close(): Promise<void> {
    const timer = setTimeout(() => this.#socket.destroy(), goodbyeMs);
    await this.#client.end().catch(() => undefined);
    clearTimeout(timer);
  }
}
