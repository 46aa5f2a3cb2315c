/**
 * A pruning rule that recognises a step that overwrites a value of a register too early. Without this, the search would
 * notice only after many other steps.
 */
import { invocationPositions, type Partition } from '../prepare/partitions.ts';
import { REGISTER_CAS, REGISTER_READ, REGISTER_WRITE, type RegisterColumns } from '../prepare/register-columns.ts';
import { NEVER } from '../search/problem.ts';
import type { Frontier } from './frontier.ts';

export class LostValues {
  readonly #columns: RegisterColumns;
  readonly #partition: Partition;
  readonly #localOf: (call: number) => number;
  readonly #invokedAt: Int32Array;
  /**
   * Value → the local calls that have to find it, that have to write it, and that may write it. Each in the order of
   * their invocations.
   */
  readonly #readers: number[][] = [];
  readonly #writers: number[][] = [];
  readonly #optionalWriters: number[][] = [];

  constructor(columns: RegisterColumns, partition: Partition, localOf: (call: number) => number) {
    this.#columns = columns;
    this.#partition = partition;
    this.#localOf = localOf;
    this.#invokedAt = invocationPositions(partition);
    const add = (lists: number[][], value: number, local: number): void => {
      if (value === -1) return;
      lists[value] ??= [];
      lists[value].push(local);
    };
    for (let local = 0; local < partition.count; local++) {
      const isOptional = partition.completedAt[local] === NEVER;
      if (!isOptional) add(this.#readers, this.#found(local), local);
      add(isOptional ? this.#optionalWriters : this.#writers, this.#written(local), local);
    }
  }

  /**
   * The register no longer holds `value`. True if a call still has to find it, and no call can write it again in time.
   */
  isMissed(value: number, { position, pending, used }: Frontier): boolean {
    const { completedAt, calls } = this.#partition;
    const waiting = pending.map(this.#localOf);
    const reader =
      waiting.find((local) => this.#found(local) === value) ?? this.#firstAfter(this.#readers[value], position);
    if (reader === undefined || waiting.some((local) => this.#written(local) === value)) return false;
    const isInTime = (local: number): boolean => (this.#invokedAt[local] as number) < (completedAt[reader] as number);
    const writer = this.#firstAfter(this.#writers[value], position);
    if (writer !== undefined && isInTime(writer)) return false;
    const optional = this.#optionalWriters[value]?.find((local) => !used.calls.has(calls[local] as number));
    return optional === undefined || !isInTime(optional);
  }

  #firstAfter(locals: readonly number[] | undefined, position: number): number | undefined {
    if (locals === undefined) return undefined;
    let [low, high] = [0, locals.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#invokedAt[locals[middle] as number] as number) > position) high = middle;
      else low = middle + 1;
    }
    return locals[low];
  }

  /** -1: no certain value. */
  #found(local: number): number {
    const { kinds, first } = this.#columns;
    return kinds[local] === REGISTER_READ || kinds[local] === REGISTER_CAS ? (first[local] as number) : -1;
  }

  #written(local: number): number {
    const { kinds, first, second } = this.#columns;
    if (kinds[local] === REGISTER_CAS) return second[local] as number;
    return kinds[local] === REGISTER_WRITE ? (first[local] as number) : -1;
  }
}
