/**
 * Reads the protocol between MySQL or MariaDB and their clients. A request is a command that gets a response, and
 * responses come in order. Logins, and commands without a response, pass as bytes.
 */
import type { Rewrite } from '../../../core/contracts/links.ts';
import type { MessageReader, Part, Rewriting } from '../../messages/index.ts';
import { mysqlDialect, Session } from '../../sql/index.ts';
import { Commands, codes } from './commands.ts';
import { failWithDeadlock } from './deadlock.ts';
import { Handshake } from './handshake.ts';
import { Requests } from './requests.ts';
import { Responses } from './responses.ts';

export class MysqlReader implements MessageReader {
  readonly #handshake = new Handshake();
  readonly #commands: Commands;
  readonly #requests: Requests;
  readonly #responses: Responses;
  readonly #session: Session;

  constructor(connection: number) {
    const session = new Session(connection, mysqlDialect);
    this.#session = session;
    this.#commands = new Commands(session, this.#handshake);
    this.#requests = new Requests(this.#commands, this.#handshake);
    this.#responses = new Responses(this.#commands, this.#handshake, session);
  }

  fromCaller(bytes: Buffer): readonly Part[] {
    return this.#requests.read(bytes);
  }

  fromCallee(bytes: Buffer): readonly Part[] {
    return this.#responses.read(bytes);
  }

  rewrite(id: number, _does: Rewrite, request: Buffer): Rewriting | undefined {
    const awaited = this.#commands.awaited.find((one) => one.id === id);
    const { hasAttributes } = this.#handshake;
    return awaited && failWithDeadlock(awaited, request, { isPrepared: awaited.code !== codes.query, hasAttributes });
  }

  isInTransaction(): boolean {
    return this.#session.ledger.isOpen;
  }

  rest() {
    return { fromCaller: this.#requests.packets.kept, fromCallee: this.#responses.packets.kept };
  }
}
