/**
 * The first messages of a connection have no type. A caller may first ask for encryption; if the server agrees, nothing
 * more can be read.
 */
import type { Part } from '../../messages/index.ts';

const version3 = 3;
const cancelRequest = 80877102;
const encryptionRequests: readonly number[] = [80877103, 80877104];
const headBytes = 8;
/** The server accepts no longer one. */
const messageBytesMax = 10_000;
const refusal = 'N'.charCodeAt(0);
const consentToTls = 'S'.charCodeAt(0);
const nothing = Buffer.alloc(0);

export class Startup {
  kept: Buffer = nothing;
  isOver = false;
  /** The server has to say in one byte whether it encrypts. */
  awaitsConsent = false;

  /** `rest` are the bytes behind the last of these messages. */
  fromCaller(bytes: Buffer): { readonly parts: readonly Part[]; readonly rest: Buffer } | undefined {
    const all = this.kept.length === 0 ? bytes : Buffer.concat([this.kept, bytes]);
    let at = 0;
    while (!this.isOver && all.length - at >= headBytes) {
      const length = all.readUInt32BE(at);
      const code = all.readUInt32BE(at + 4);
      const isEncryption = encryptionRequests.includes(code);
      const isKnown = isEncryption || code === cancelRequest || code >>> 16 === version3;
      if (!isKnown || length < headBytes || length > messageBytesMax) return undefined;
      if (all.length - at < length) break;
      at += length;
      if (isEncryption) this.awaitsConsent = true;
      else this.isOver = true;
    }
    this.kept = this.isOver ? nothing : all.subarray(at);
    return { parts: at === 0 ? [] : [{ bytes: all.subarray(0, at) }], rest: this.isOver ? all.subarray(at) : nothing };
  }

  fromCallee(bytes: Buffer): readonly Part[] {
    this.awaitsConsent = false;
    if (bytes.length === 1 && bytes[0] === refusal) return [{ bytes }];
    return [{ bytes, isOpaque: true, dark: bytes[0] === consentToTls ? 'tls' : 'unknown' }];
  }
}
