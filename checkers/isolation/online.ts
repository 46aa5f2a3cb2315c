/** Judges the transactions of a run while it is being recorded. */
import { OperationTransactions } from '../../core/formats/transactions/index.ts';
import type { Operation } from '../../core/history/index.ts';
import type { CheckLimits } from '../checker.ts';
import { checkIsolation } from './check.ts';
import type { Level } from './levels.ts';
import type { IsolationResult } from './result.ts';

/** The time between two checks is this many times as long as a check. */
const rest = 4;

/**
 * A check of a growing history of transactions. What contradicts a promise in the history so far also does so later, so
 * the whole of it is judged again and again: after every transaction in the beginning, less often as it grows. A check
 * takes only about a second for 100,000 transactions.
 *
 *     const online = new OnlineIsolation({ promised: 'serializable', limits: { timeMs: 5_000, memoryBytes: 1e9 } });
 *     for await (const operation of recorded) {
 *       const found = online.append(operation);
 *       if (found !== undefined) return found; // `invalid`
 *     }
 *     return online.end();
 */
export class OnlineIsolation {
  readonly #transactions = new OperationTransactions();
  readonly #options: { readonly promised: Level; readonly limits: CheckLimits };
  #nextAt = 0;
  #found: IsolationResult | undefined;

  constructor(options: { readonly promised: Level; readonly limits: CheckLimits }) {
    this.#options = options;
  }

  /** Returns the violation as soon as it is noticed, and the same one from then on. */
  append(operation: Operation): IsolationResult | undefined {
    if (this.#found !== undefined) return this.#found;
    this.#transactions.add(operation);
    if (operation.type !== 'ok' || performance.now() < this.#nextAt) return undefined;
    const began = performance.now();
    const result = this.end();
    this.#nextAt = performance.now() + rest * (performance.now() - began);
    if (result.verdict === 'invalid') this.#found = result;
    return this.#found;
  }

  /** The verdict on the history so far. Open transactions count as `info`. */
  end(): IsolationResult {
    return this.#found ?? checkIsolation(this.#transactions.table, this.#options);
  }
}
