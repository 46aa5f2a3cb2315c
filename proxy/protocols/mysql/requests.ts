/** Finds the requests among the packets of a caller. A command has the sequence number 0. */
import type { Draft } from '../../../core/util/draft.ts';
import type { Part, RequestHead } from '../../messages/index.ts';
import { sqlBytesMax } from '../../sql/index.ts';
import type { Commands } from './commands.ts';
import type { Handshake } from './handshake.ts';
import { Fields, headerBytes, Packets, type Visitor } from './packets.ts';

const capabilitiesBytes = 4;

export class Requests implements Visitor {
  readonly packets = new Packets();
  readonly #commands: Commands;
  readonly #handshake: Handshake;
  #bytes: Buffer = this.packets.kept;
  #from = 0;
  #parts: Part[] = [];
  /** The request that the current packet belongs to, and its head until that has been handed on. */
  #id: number | undefined;
  #head: RequestHead | undefined;
  #isLast = false;
  #isReplication = false;

  constructor(commands: Commands, handshake: Handshake) {
    this.#commands = commands;
    this.#handshake = handshake;
  }

  read(received: Buffer): readonly Part[] {
    const bytes = this.packets.join(received);
    const parts: Part[] = [];
    this.#bytes = bytes;
    this.#from = 0;
    this.#parts = parts;
    const { end, isOver } = this.packets.scan(bytes, this);
    this.#cut(end, false);
    const dark = this.#isReplication ? false : this.#handshake.darkness;
    if (isOver) parts.push({ bytes: bytes.subarray(end), isOpaque: true, dark });
    return parts;
  }

  wants(length: number, sequence: number): number | undefined {
    const handshake = this.#handshake;
    if (handshake.phase === 'greeting' || handshake.isTls(length) || handshake.isCompressed) return undefined;
    if (handshake.phase === 'reply' || handshake.phase === 'upgrade') return capabilitiesBytes;
    return sequence === 0 && !this.#commands.isUploading ? sqlBytesMax : 0;
  }

  began(bytes: Buffer, at: number, length: number): boolean {
    const commands = this.#commands;
    const { phase } = this.#handshake;
    const from = at + headerBytes;
    this.#isLast = true;
    if (phase === 'reply' || phase === 'upgrade')
      return this.#handshake.replied(new Fields(bytes, from, from + Math.min(length, capabilitiesBytes)), length);
    if (commands.isUploading || bytes[at + 3] !== 0) {
      // A file ends with an empty packet. Anything else that is no command is a step of a login.
      this.#isLast = !commands.isUploading || length === 0;
      if (this.#isLast) commands.isUploading = false;
      this.#id = phase === 'commands' ? commands.awaited[0]?.id : undefined;
      return true;
    }
    const found = commands.read(new Fields(bytes, from, from + Math.min(length, sqlBytesMax)), length > sqlBytesMax);
    if (typeof found === 'string') {
      this.#isReplication = found === 'replication';
      return found === 'unanswered';
    }
    this.#id = commands.awaited.at(-1)?.id;
    this.#head = found;
    return true;
  }

  ended(at: number): void {
    this.#cut(at, this.#isLast);
    this.#id = undefined;
  }

  #cut(to: number, isLast: boolean): void {
    if (to === this.#from) return;
    const part: Draft<Part> = { bytes: this.#bytes.subarray(this.#from, to) };
    this.#from = to;
    this.#parts.push(part);
    if (this.#id === undefined) return;
    part.id = this.#id;
    if (this.#head !== undefined) part.request = this.#head;
    if (isLast) part.isLast = true;
    this.#head = undefined;
  }
}
