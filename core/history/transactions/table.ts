/**
 * Transactions in columns: one number for each field, no object for each operation. So a million transactions need
 * little memory.
 *
 * Transactions are numbered in the order of their invocations, so the invocations of later numbers come later.
 */
import { Names, Values } from './names.ts';
import { grown, StagedOperations } from './staged.ts';
import { Versions } from './versions.ts';

export const OK = 0;
/** It may have committed. Also a transaction without any completion. */
export const INFO = 1;
export const FAIL = 2;

export const READ = 0;
export const WRITE = 1;

/** The value of a read that found nothing. */
export const NIL = -1;
/** The value of a read whose result is not known. */
export const UNSEEN = -2;
/** The position of a completion that never came. */
export const NEVER = 0x7fffffff;
/** The position of the invocation of a transaction that the file lacks. */
export const UNRECORDED = -1;

export type TransactionModel = 'list-append' | 'rw-register';

/** Something in the file that makes a part of it useless. The rest is still judged. */
export interface InputProblem {
  readonly line: number;
  readonly message: string;
}

export class TransactionTable {
  count = 0;
  status = new Uint8Array(1024);
  client = new Int32Array(1024);
  /** Positions in the order of all invocations and completions. */
  invokedAt = new Int32Array(1024);
  completedAt = new Int32Array(1024);
  /** The line or, in the history of a run, the index of the invocation and of the completion. */
  invocationPlace = new Int32Array(1024);
  completionPlace = new Int32Array(1024);
  firstOperation = new Int32Array(1024);
  operationCount = new Int32Array(1024);

  operations = 0;
  kind = new Uint8Array(4096);
  key = new Int32Array(4096);
  /**
   * Of a write: the value. Of a read of a register: the value, `NIL` or `UNSEEN`. Of a read of a list: how long it was,
   * `UNSEEN`, or -3 and below for the reads in `setAside`.
   */
  value = new Int32Array(4096);

  readonly keys: Names;
  readonly values: Values;
  readonly clients: Names;
  readonly versions = new Versions();
  /** What transactions read that may not have committed. It counts only if they did. */
  readonly setAside: { readonly key: number; readonly elements: Int32Array }[] = [];

  /** Unknown until the first operation that only one of the models has. */
  model: TransactionModel | undefined;
  /** False: the file says nothing about which transactions overlapped in time. */
  hasTimes = true;
  /** A key that nobody wrote has this value. */
  initial = NIL;
  /** Places are lines of the file; else they are indexes of a history. */
  placesAreLines = true;
  events = 0;
  /**
   * Some client began a transaction before its previous one had ended, so the order of its transactions is not known.
   */
  clientsOverlap = false;
  /** It has operations on lists and on registers, and only those of `model` were kept. */
  mixesModels = false;
  readonly problems: InputProblem[] = [];
  /** The line of a last entry that breaks off and was left out. */
  tornLine: number | undefined;

  constructor(
    names: Pick<TransactionTable, 'keys' | 'values' | 'clients'> = {
      keys: new Names(),
      values: new Values(),
      clients: new Names(),
    },
  ) {
    this.keys = names.keys;
    this.values = names.values;
    this.clients = names.clients;
  }

  /** A table of some transactions on registers, given in their order. Their times stay. */
  excerpt(transactions: readonly number[]): TransactionTable {
    const excerpt = new TransactionTable(this);
    excerpt.model = this.model;
    excerpt.hasTimes = this.hasTimes;
    excerpt.initial = this.initial;
    for (const transaction of transactions) {
      const copy = excerpt.invoke(this.client[transaction] as number, this.invocationPlace[transaction] as number);
      excerpt.status[copy] = this.status[transaction] as number;
      excerpt.invokedAt[copy] = this.invokedAt[transaction] as number;
      excerpt.completedAt[copy] = this.completedAt[transaction] as number;
      const staged = new StagedOperations();
      const first = this.firstOperation[transaction] as number;
      for (let at = first; at < first + (this.operationCount[transaction] as number); at++)
        staged.add(this.kind[at] as number, 0, this.key[at] as number, this.value[at] as number, -1);
      excerpt.setOperations(copy, staged, true);
    }
    excerpt.events = this.events;
    return excerpt;
  }

  invoke(client: number, place: number): number {
    const transaction = this.count++;
    if (transaction === this.status.length) this.#growTransactions();
    this.status[transaction] = INFO;
    this.client[transaction] = client;
    this.invokedAt[transaction] = this.events++;
    this.completedAt[transaction] = NEVER;
    this.invocationPlace[transaction] = place;
    this.completionPlace[transaction] = -1;
    this.firstOperation[transaction] = this.operations;
    this.operationCount[transaction] = 0;
    return transaction;
  }

  complete(transaction: number, status: number, place: number): void {
    this.status[transaction] = status;
    this.completedAt[transaction] = this.events++;
    this.completionPlace[transaction] = place;
  }

  /**
   * Adds a transaction that the file lacks, because a read returned what it must have written. It has no place in time.
   */
  addUnrecorded(key: number, value: number): void {
    const transaction = this.invoke(this.clients.numberOf('not recorded'), -1);
    this.events--;
    this.invokedAt[transaction] = UNRECORDED;
    const staged = new StagedOperations();
    staged.add(WRITE, 0, key, value, -1);
    this.setOperations(transaction, staged, false);
  }

  /** Sets what a transaction did. Results count only with `sawResults`: those of an invocation say nothing. */
  setOperations(transaction: number, staged: StagedOperations, sawResults: boolean): void {
    const { count } = staged;
    const mayHaveFailed = this.status[transaction] !== OK;
    // A completion mostly repeats what its invocation said, so it takes the same place.
    if (count !== this.operationCount[transaction]) {
      while (this.operations + count > this.kind.length) this.#growOperations();
      this.firstOperation[transaction] = this.operations;
      this.operationCount[transaction] = count;
      this.operations += count;
    }
    const first = this.firstOperation[transaction] as number;
    for (let at = 0; at < count; at++) {
      const operation = first + at;
      const kind = staged.kind[at] as number;
      const key = staged.key[at] as number;
      this.kind[operation] = kind;
      this.key[operation] = key;
      this.value[operation] =
        kind === WRITE ? (staged.value[at] as number) : this.#readValue(staged, at, sawResults, mayHaveFailed);
    }
  }

  #readValue(staged: StagedOperations, at: number, sawResults: boolean, mayHaveFailed: boolean): number {
    const value = staged.value[at] as number;
    const length = staged.length[at] as number;
    if (!sawResults) return UNSEEN;
    if (length < 0) return value === NIL && mayHaveFailed ? UNSEEN : value;
    const key = staged.key[at] as number;
    if (!mayHaveFailed) return this.versions.see(key, staged.elements, value, length);
    this.setAside.push({ key, elements: staged.elements.slice(value, value + length) });
    return -2 - this.setAside.length;
  }

  #growTransactions(): void {
    this.status = grown(this.status);
    this.client = grown(this.client);
    this.invokedAt = grown(this.invokedAt);
    this.completedAt = grown(this.completedAt);
    this.invocationPlace = grown(this.invocationPlace);
    this.completionPlace = grown(this.completionPlace);
    this.firstOperation = grown(this.firstOperation);
    this.operationCount = grown(this.operationCount);
  }

  #growOperations(): void {
    this.kind = grown(this.kind);
    this.key = grown(this.key);
    this.value = grown(this.value);
  }
}
