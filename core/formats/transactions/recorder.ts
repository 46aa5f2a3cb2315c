/** Puts invocations and completions together. What makes no sense is named with its line, and the rest still counts. */

import { LIST, REGISTER, StagedOperations } from '../../history/transactions/staged.ts';
import { FAIL, INFO, OK, type TransactionModel, TransactionTable, WRITE } from '../../history/transactions/table.ts';
import { HistoryFormatError } from '../raw-operation.ts';

export type EntryType = 'invoke' | 'ok' | 'fail' | 'info';
const statusOf = { ok: OK, fail: FAIL, info: INFO } as const;
const none = -1;

export class TransactionRecorder {
  readonly table = new TransactionTable();
  readonly staged = new StagedOperations();
  /** Client → its open transaction. */
  #open: number[] = [];
  /** Earlier transactions that were open when their client began another one. */
  readonly #overlapped = new Map<number, number[]>();
  #hasInvocations: boolean | undefined;

  constructor(model?: TransactionModel) {
    this.table.model = model;
  }

  /**
   * Takes the entry whose operations are in `staged`. `hasOperations`: the entry says what the transaction did. A
   * completion without that ends the transaction of its invocation. `place` is the line or the index of the entry.
   */
  record(type: EntryType, client: number, place: number, hasOperations: boolean): void {
    const { table, staged } = this;
    if (hasOperations) this.#chooseModel(place);
    if (type === 'invoke') {
      if (this.#hasInvocations === false)
        throw unexpected(place, 'only completions, as in the lines before', 'an invocation');
      this.#hasInvocations = true;
      this.#noteOverlap(client, place);
      const transaction = table.invoke(client, place);
      table.setOperations(transaction, staged, false);
      this.#open[client] = transaction;
      return;
    }
    if (this.#hasInvocations === undefined) {
      this.#hasInvocations = false;
      table.hasTimes = false;
    }
    const transaction = this.#hasInvocations ? this.#openOf(client) : table.invoke(client, place);
    if (transaction === undefined)
      throw unexpected(place, 'every completion to follow an invocation of the same process', `a second "${type}"`);
    table.complete(transaction, statusOf[type], place);
    // A transaction that failed had no results, whatever its entry repeats.
    if (hasOperations) table.setOperations(transaction, staged, type !== 'fail');
  }

  #openOf(client: number): number | undefined {
    const open = this.#open[client] ?? none;
    const overlapped = this.#overlapped.get(client);
    if (overlapped !== undefined && overlapped.length > 0) {
      const candidates = open === none ? overlapped : [...overlapped, open];
      const chosen = candidates.find((one) => this.#isCompletionOf(one)) ?? (candidates[0] as number);
      if (chosen === open) this.#open[client] = none;
      else overlapped.splice(overlapped.indexOf(chosen), 1);
      return chosen;
    }
    this.#open[client] = none;
    return open === none ? undefined : open;
  }

  /** Do the staged operations write what this transaction set out to write? */
  #isCompletionOf(transaction: number): boolean {
    const { table, staged } = this;
    if (staged.count !== table.operationCount[transaction]) return false;
    const first = table.firstOperation[transaction] as number;
    for (let at = 0; at < staged.count; at++) {
      if (staged.kind[at] !== table.kind[first + at] || staged.key[at] !== table.key[first + at]) return false;
      if (staged.kind[at] === WRITE && staged.value[at] !== table.value[first + at]) return false;
    }
    return true;
  }

  #noteOverlap(client: number, place: number): void {
    const open = this.#open[client] ?? none;
    if (open === none) return;
    const { table } = this;
    if (!table.clientsOverlap)
      table.problems.push({
        line: place,
        message: `process ${table.clients.nameOf(client)} began a transaction before its previous one (${table.placesAreLines ? 'line' : 'index'} ${table.invocationPlace[open]}) had ended, so the order of its transactions is not known`,
      });
    table.clientsOverlap = true;
    const overlapped = this.#overlapped.get(client);
    if (overlapped === undefined) this.#overlapped.set(client, [open]);
    else overlapped.push(open);
  }

  #chooseModel(place: number): void {
    const { table, staged } = this;
    if (staged.natures === 0) return;
    table.model ??= (staged.natures & LIST) !== 0 ? 'list-append' : 'rw-register';
    const nature = table.model === 'list-append' ? LIST : REGISTER;
    if (staged.natures === nature) return;
    staged.keepOnly(nature);
    if (table.mixesModels) return;
    table.mixesModels = true;
    table.problems.push({
      line: place,
      message: `the history has operations on lists (append) and on registers (w); only those of the model ${table.model} were judged`,
    });
  }
}

function unexpected(line: number, expected: string, got: string): HistoryFormatError {
  return new HistoryFormatError(line, expected, got);
}
