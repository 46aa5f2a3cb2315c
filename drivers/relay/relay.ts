/** The harness's end of one relay. It needs only a stream to the relay's process, whatever runs that. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { within } from '../../core/util/deadline.ts';
import { messageOf } from '../../core/util/message-of.ts';
import { Tunnel } from './tunnel.ts';
import type { TunnelSocket } from './tunnel-socket.ts';
import type { Call, Question, UnknownName } from './wishes.ts';

export interface RelayStream {
  write(bytes: Buffer): void;
  /** Ends the relay's input. */
  close(): void;
  /** `ended` gets what the relay has complained of, or another reason. */
  read(data: (bytes: Buffer) => void, ended: (reason: string) => void): void;
}

export type Way = Omit<Call, 'does'>;

export interface RelayEvents {
  arrived(way: Way, caller: TunnelSocket): void;
  refusedName(name: string): void;
  /** The relay has ended, although it wasn't closed. */
  lost(reason: string): void;
}

/** Many relays may start at once on a busy machine. */
const answerWithinMs = 60_000;

/** The harness brings it along, so that the relay's image needs only `node`, `nft` and `ip`. */
export function relayScript(): string {
  const here = path.dirname(fileURLToPath(import.meta.url));
  const inDist = here.includes(`${path.sep}dist${path.sep}`) ? here : path.resolve(here, '../../dist/drivers/relay');
  return readFileSync(path.join(inDist, 'agent.cjs'), 'utf8');
}

export const relayCommand = (): readonly string[] => ['node', '-e', relayScript()];

export class Relay {
  readonly #stream: RelayStream;
  readonly #tunnel: Tunnel;
  #isClosed = false;
  #hasStarted = false;
  #reason: string | undefined;

  constructor(stream: RelayStream, { arrived, refusedName, lost }: RelayEvents) {
    this.#stream = stream;
    this.#tunnel = new Tunnel({
      side: 'harness',
      write: (bytes) => stream.write(bytes),
      accept: (wish, socket) => {
        socket.confirm();
        const told = wish as Call | UnknownName;
        if (told.does === 'call') arrived(told, socket);
        else {
          socket
            .on('error', () => undefined)
            .resume()
            .end();
          refusedName(told.name);
        }
      },
    });
    const ended = (reason: string): void => {
      if (this.#isClosed) return;
      this.#reason = reason;
      this.close();
      if (this.#hasStarted) lost(reason);
    };
    stream.read((bytes) => {
      try {
        this.#tunnel.feed(bytes);
      } catch (error) {
        ended(messageOf(error));
      }
    }, ended);
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Resolves once the relay runs. It has changed nothing by then. */
  async greet(silenceMs?: number): Promise<void> {
    await this.ask({ does: 'greet', silenceMs });
    this.#hasStarted = true;
  }

  async ask(question: Question): Promise<string> {
    const socket = this.#tunnel.socket().open(question).end();
    try {
      return await within(answerWithinMs, text(socket));
    } catch (cause) {
      throw new Error(this.#reason ?? messageOf(cause), { cause });
    }
  }

  /** A socket that is still to be opened, for a `Call`. */
  socket(): TunnelSocket {
    return this.#tunnel.socket();
  }

  close(): void {
    this.#isClosed = true;
    this.#tunnel.close();
    this.#stream.close();
  }
}
