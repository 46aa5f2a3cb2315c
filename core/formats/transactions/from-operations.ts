/**
 * Takes transactions from operations that are already objects: from a run, or from a program that records its own
 * history.
 */
import { NEMESIS, type Operation } from '../../history/operation.ts';
import { largestPlainValue } from '../../history/transactions/names.ts';
import { EITHER, LIST, REGISTER } from '../../history/transactions/staged.ts';
import { NIL, READ, type TransactionTable, WRITE } from '../../history/transactions/table.ts';
import { TransactionRecorder } from './recorder.ts';

export function isTransaction({ process, f }: Operation): boolean {
  return process !== NEMESIS && f === 'txn';
}

export class OperationTransactions {
  readonly #recorder = new TransactionRecorder();

  constructor() {
    this.#recorder.table.placesAreLines = false;
  }

  get table(): TransactionTable {
    return this.#recorder.table;
  }

  /** Takes an invocation or a completion. Throws a `HistoryFormatError` that names the index if it makes no sense. */
  add({ process, type, index, value }: Operation): void {
    const { staged, table } = this.#recorder;
    staged.clear();
    const operations = Array.isArray(value) ? (value as readonly unknown[]) : [];
    for (const operation of operations) if (Array.isArray(operation)) this.#stage(operation as readonly unknown[]);
    this.#recorder.record(type, table.clients.numberOf(process), index, operations.length > 0);
  }

  #stage([f, key, value]: readonly unknown[]): void {
    const { staged, table } = this.#recorder;
    const name = table.keys.numberOf(typeof key === 'number' ? key : String(key));
    if (f !== 'r') staged.add(WRITE, f === 'append' ? LIST : REGISTER, name, this.#codeOf(value), -1);
    else if (Array.isArray(value)) {
      const from = staged.elementCount;
      for (const element of value as readonly unknown[]) staged.addElement(this.#codeOf(element));
      staged.add(READ, LIST, name, from, value.length);
    } else {
      const code = this.#codeOf(value);
      staged.add(READ, code === NIL ? EITHER : REGISTER, name, code, -1);
    }
  }

  #codeOf(value: unknown): number {
    if (value === null || value === undefined) return NIL;
    const isPlain = typeof value === 'number' && Number.isInteger(value) && value >= 0 && value <= largestPlainValue;
    return isPlain ? value : this.table.values.codeOf(JSON.stringify(value));
  }
}
