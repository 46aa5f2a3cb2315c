/** The start of a connection. Both sides name their capabilities, and the common ones decide the layout of packets. */
import type { Darkness } from '../../../core/evidence/index.ts';
import type { Fields } from './packets.ts';

const protocol41 = 1 << 9;
const ssl = 1 << 11;
const compression = (1 << 5) | (1 << 26);
const deprecateEof = 1 << 24;
const queryAttributes = 1 << 27;
const sslRequestBytes = 32;

export class Handshake {
  /** `upgrade`: the caller has asked for TLS. If the proxy opens it, the caller's packets go on. */
  phase: 'greeting' | 'reply' | 'upgrade' | 'login' | 'commands' = 'greeting';
  #capabilities = 0;

  /** An EOF packet follows the definitions of columns. Otherwise there is none, and an OK packet ends the rows. */
  get hasEof(): boolean {
    return (this.#capabilities & deprecateEof) === 0;
  }

  get hasAttributes(): boolean {
    return (this.#capabilities & queryAttributes) !== 0;
  }

  get isCompressed(): boolean {
    return this.phase === 'commands' && (this.#capabilities & compression) !== 0;
  }

  /** Why nothing more can be read, if the next bytes are no packet. */
  get darkness(): Darkness {
    if (this.phase === 'upgrade') return 'tls';
    return this.isCompressed ? 'compression' : 'unknown';
  }

  /** A record of TLS begins with 22, 3 and a minor version, which no reply to a greeting is long enough for. */
  isTls(length: number): boolean {
    return this.phase === 'upgrade' && length > 0xff_ff;
  }

  /** Returns `false` if it isn't understood. */
  greeted(fields: Fields): boolean {
    if (fields.integer(1) !== 10) return false;
    while (fields.integer(1) !== 0);
    // Behind the server's version: the connection's id, a part of the salt, and a filler.
    const low = fields.skip(13).integer(2);
    this.#capabilities = low | (fields.skip(3).integer(2) << 16);
    this.phase = 'reply';
    return true;
  }

  replied(fields: Fields, length: number): boolean {
    const wanted = fields.integer(4);
    if (length === sslRequestBytes && (wanted & ssl) !== 0) this.phase = 'upgrade';
    else {
      this.#capabilities &= wanted;
      this.phase = 'login';
    }
    return (wanted & protocol41) !== 0;
  }
}
