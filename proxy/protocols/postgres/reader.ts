/**
 * Reads version 3 of the protocol between PostgreSQL and its clients. A request is a simple query, or everything up to
 * a Sync. Its response ends with ReadyForQuery. The start of a connection, and a request to cancel another one, pass as
 * bytes.
 */
import type { Rewrite } from '../../../core/contracts/links.ts';
import type { MessageReader, Part, Rewriting } from '../../messages/index.ts';
import { postgresDialect, Session } from '../../sql/index.ts';
import { failWithConflict } from './conflict.ts';
import { Requests } from './requests.ts';
import { Responses } from './responses.ts';
import { Startup } from './startup.ts';

export class PostgresReader implements MessageReader {
  readonly #startup = new Startup();
  readonly #requests: Requests;
  readonly #responses: Responses;
  readonly #session: Session;

  constructor(connection: number) {
    const session = new Session(connection, postgresDialect);
    this.#session = session;
    this.#requests = new Requests(session);
    this.#responses = new Responses(this.#requests, session.ledger);
  }

  fromCaller(bytes: Buffer): readonly Part[] | undefined {
    if (this.#startup.isOver) return this.#requests.read(bytes);
    const read = this.#startup.fromCaller(bytes);
    if (read === undefined || read.rest.length === 0) return read?.parts;
    return [...read.parts, ...this.#requests.read(read.rest)];
  }

  fromCallee(bytes: Buffer): readonly Part[] | undefined {
    if (!this.#startup.awaitsConsent) return this.#responses.read(bytes);
    // The consent can't stand in the middle of a message.
    return this.#responses.kept.length === 0 ? this.#startup.fromCallee(bytes) : undefined;
  }

  rewrite(id: number, does: Rewrite, request: Buffer): Rewriting | undefined {
    const awaited = this.#requests.awaited.find((one) => one.id === id);
    return awaited && failWithConflict(awaited, request, does === 'deadlock' ? does : 'fail');
  }

  isInTransaction(): boolean {
    return this.#session.ledger.isOpen;
  }

  rest() {
    return {
      fromCaller: this.#startup.isOver ? this.#requests.kept : this.#startup.kept,
      fromCallee: this.#responses.kept,
    };
  }
}
