/**
 * Reads two text formats of transactions on registers, which list the transactions of one client after the other and
 * have no times.
 *
 * - Plume: `w(2,1,0,7)` is a write (or `r`, a read) of key 2, value 1, by client 0 in its transaction 7. Transaction -1
 *   was aborted.
 * - AWDIT: `w 0 1` is a write of key 0, value 1. `-----` parts the transactions of a client, `=====` the clients.
 *
 * Every key starts at 0.
 */

import { REGISTER } from '../../history/transactions/staged.ts';
import { READ, WRITE } from '../../history/transactions/table.ts';
import { HistoryFormatError } from '../raw-operation.ts';
import { TransactionRecorder } from './recorder.ts';

export type ClientText = 'plume' | 'awdit';

const operations = {
  plume: /^([rw])\(\s*(\d+)\s*,\s*(-?\d+)\s*,\s*(\d+)\s*,\s*(-?\d+)\s*\)$/,
  awdit: /^([rw])\s+(\d+)\s+(-?\d+)$/,
};
const expected = {
  plume: 'an operation such as w(2,1,0,7): write or read, key, value, client, transaction',
  awdit: 'an operation such as w 0 1, or ----- or =====',
};
const aborted = '-1';
const decoder = new TextDecoder();

export class ClientTextReader {
  readonly recorder = new TransactionRecorder('rw-register');
  readonly #format: ClientText;
  #line = 0;
  /** The line on which the open transaction began. */
  #began = 0;
  #client = '0';
  #transaction = '';

  constructor(format: ClientText) {
    this.#format = format;
    this.recorder.table.initial = 0;
  }

  /** Reads all whole lines. Returns the position of the first byte that it still needs. */
  read(bytes: Uint8Array, end: number, isLast: boolean): number {
    const whole = isLast ? end : bytes.lastIndexOf(10, end - 1) + 1;
    const lines = decoder.decode(bytes.subarray(0, whole)).split('\n');
    if (!isLast) lines.pop();
    for (const line of lines) this.#readLine(line.trim());
    if (isLast) this.#endTransaction();
    return whole;
  }

  #readLine(text: string): void {
    this.#line++;
    if (text === '' || text.startsWith('#') || text.startsWith('//')) return;
    if (this.#format === 'awdit' && /^(-{3,}|={3,})$/.test(text)) {
      this.#endTransaction();
      if (text.startsWith('=')) this.#client = String(Number(this.#client) + 1);
      return;
    }
    const [, f, key = '', value = '', client = this.#client, transaction = this.#transaction] =
      operations[this.#format].exec(text) ?? [];
    if (f === undefined)
      throw new HistoryFormatError(this.#line, expected[this.#format], JSON.stringify(text.slice(0, 60)));
    if (client !== this.#client || transaction !== this.#transaction) this.#endTransaction();
    this.#client = client;
    this.#transaction = transaction;
    const { staged, table } = this.recorder;
    if (staged.count === 0) this.#began = this.#line;
    const code = /^\d{1,9}$/.test(value) ? Number(value) : table.values.codeOf(value);
    staged.add(f === 'r' ? READ : WRITE, REGISTER, table.keys.numberOf(Number(key)), code, -1);
  }

  #endTransaction(): void {
    const { staged, table } = this.recorder;
    if (staged.count === 0) return;
    const client = table.clients.numberOf(Number(this.#client));
    this.recorder.record(this.#transaction === aborted ? 'fail' : 'ok', client, this.#began, true);
    staged.clear();
  }
}
