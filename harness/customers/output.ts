/**
 * What one run of a program prints. It goes to a file of its own first, so that customers who overlap don't get each
 * other's errors. The pipes of Node.js would not do: they are sockets, on which `>/dev/stderr` fails.
 */
import { randomUUID } from 'node:crypto';
import { appendFileSync, closeSync, fstatSync, openSync, readSync, statSync, unlinkSync } from 'node:fs';
import { stripVTControlCharacters } from 'node:util';
import { assertionReader } from '../../core/evidence/index.ts';

export const logMebibytesMax = 64;
const logBytesMax = logMebibytesMax * 2 ** 20;
const tailBytes = 8000;

export class Output {
  readonly descriptor: number;
  readonly #log: string;

  constructor(log: string) {
    const own = `${log}.${randomUUID()}`;
    this.#log = log;
    this.descriptor = openSync(own, 'a+');
    unlinkSync(own);
  }

  get isTooLong(): boolean {
    return fstatSync(this.descriptor).size > logBytesMax;
  }

  get lastLines(): readonly string[] {
    const from = Math.max(0, fstatSync(this.descriptor).size - tailBytes);
    const lines = stripVTControlCharacters(this.#read(from, tailBytes).toString()).split(/[\r\n]/);
    // A line that is cut may begin within a secret, which could then not be masked.
    if (from > 0) lines.shift();
    return lines.map((line) => line.trim()).filter(Boolean);
  }

  /** Adds it to the log. A full log still takes assertions, because the checkers read them there. */
  close(): void {
    const all = this.#read(0, logBytesMax);
    const printed = this.isTooLong ? all.subarray(0, all.lastIndexOf('\n') + 1) : all;
    closeSync(this.descriptor);
    const room = logBytesMax - (statSync(this.#log, { throwIfNoEntry: false })?.size ?? 0);
    if (printed.length < room) {
      appendFileSync(this.#log, printed);
      return;
    }
    // The line at the limit stays whole, for the masking of secrets.
    const end = room > 0 ? printed.indexOf('\n', room) + 1 || printed.length : 0;
    const notice = `\nThis log has reached its limit of ${logMebibytesMax} MiB. Only assertions follow.`;
    const assertions = printed.subarray(end).toString().split('\n').filter(assertionReader('client'));
    appendFileSync(this.#log, printed.subarray(0, end));
    appendFileSync(this.#log, [...(room > 0 ? [notice] : []), ...assertions, ''].join('\n'));
  }

  #read(from: number, bytesMax: number): Buffer {
    const bytes = Buffer.alloc(Math.max(0, Math.min(bytesMax, fstatSync(this.descriptor).size - from)));
    return bytes.subarray(0, readSync(this.descriptor, bytes, 0, bytes.length, from));
  }
}
