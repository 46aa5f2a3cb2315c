/** Interns the values of a history, and stores its calls as register actions in columns (typed arrays). */

import { type Call, Interner, type RegisterAction } from '../../models/index.ts';
import { pooledBytes, pooledInts } from '../search/pooled.ts';
import { NEVER } from '../search/problem.ts';
import type { Partition, PartitionedHistory } from './partitions.ts';

export const REGISTER_READ = 0;
export const REGISTER_DIFFERS = 1;
export const REGISTER_WRITE = 2;
export const REGISTER_CAS = 3;
const NOT_A_REGISTER = 4;

const kindNumber = (kind: RegisterAction['kind']): number =>
  kind === 'read'
    ? REGISTER_READ
    : kind === 'write'
      ? REGISTER_WRITE
      : kind === 'cas'
        ? REGISTER_CAS
        : REGISTER_DIFFERS;

export interface RegisterColumns {
  readonly kinds: Uint8Array;
  /** The value that a read returned, a write wrote, or a cas expected. `REGISTER_DIFFERS` is a failed cas. */
  readonly first: Int32Array;
  /** The new value of a cas. */
  readonly second: Int32Array;
  readonly valueCount: number;
  /** The number of the initial value. */
  readonly initial: number;
  valueAt(number: number): unknown;
}

/**
 * The columns of all partitions, one partition after another. The constructor fills them in one pass over the history.
 * Reading a long history key by key would take several times as long, because of its random memory access.
 */
export class RegisterTable {
  readonly #kinds: Uint8Array;
  readonly #first: Int32Array;
  readonly #second: Int32Array;
  readonly #values = new Interner();
  readonly #initial: number;
  /**
   * Value number in the history → value number in the current partition. An entry is valid only if its entry in
   * `#stamps` equals `#stamp`. Others are left from earlier partitions.
   */
  readonly #local: Int32Array;
  readonly #stamps: Int32Array;
  #stamp = 0;

  constructor(history: PartitionedHistory, asRegister: (call: Call) => RegisterAction | undefined, initial: unknown) {
    const { placeOf, placed } = history;
    this.#kinds = pooledBytes(placed);
    this.#first = pooledInts(placed);
    this.#second = pooledInts(placed);
    this.#initial = this.#values.intern(initial);
    for (let call = 0; call < placeOf.length; call++) {
      const place = placeOf[call] as number;
      if (place === -1) continue;
      const action = asRegister(history.callOf(call));
      if (action === undefined) {
        this.#kinds[place] = NOT_A_REGISTER;
        continue;
      }
      this.#kinds[place] = kindNumber(action.kind);
      this.#first[place] = this.#values.intern(action.kind === 'cas' ? action.expected : action.value);
      if (action.kind === 'cas') this.#second[place] = this.#values.intern(action.value);
    }
    this.#local = pooledInts(this.#values.size);
    this.#stamps = pooledInts(this.#values.size);
  }

  /**
   * The columns of one partition. `undefined` if some call, such as an append, can't be described as a register action.
   * Call this once for a partition, because it renumbers the values in place.
   */
  columnsOf({ count, offset }: Partition): RegisterColumns | undefined {
    const kinds = this.#kinds.subarray(offset, offset + count);
    if (kinds.includes(NOT_A_REGISTER)) return undefined;
    const first = this.#first.subarray(offset, offset + count);
    const second = this.#second.subarray(offset, offset + count);
    // The only partition has all values, so their numbers are already its own.
    if (count === this.#kinds.length)
      return {
        kinds,
        first,
        second,
        valueCount: this.#values.size,
        initial: this.#initial,
        valueAt: (number) => this.#values.at(number),
      };
    const values: number[] = [];
    this.#stamp++;
    const initial = this.#localNumber(this.#initial, values);
    for (let local = 0; local < count; local++) {
      first[local] = this.#localNumber(first[local] as number, values);
      if (kinds[local] === REGISTER_CAS) second[local] = this.#localNumber(second[local] as number, values);
    }
    return {
      kinds,
      first,
      second,
      valueCount: values.length,
      initial,
      valueAt: (number) => this.#values.at(values[number] as number),
    };
  }

  #localNumber(value: number, values: number[]): number {
    if (this.#stamps[value] !== this.#stamp) {
      this.#stamps[value] = this.#stamp;
      this.#local[value] = values.length;
      values.push(value);
    }
    return this.#local[value] as number;
  }
}

/**
 * Marks the relevant calls with 1. An `info` call is irrelevant if no relevant call observed its new value. (A cas
 * observes the value it expects.) If an order of the calls explains the history, it still does so after this call is
 * removed.
 */
export function relevantCalls(
  { kinds, first, second, valueCount }: RegisterColumns,
  completedAt: Int32Array,
): Uint8Array {
  const relevant = pooledBytes(kinds.length).fill(1);
  if (!completedAt.includes(NEVER)) return relevant;
  const observed = pooledBytes(valueCount);
  const expecting: number[] = [];
  for (let local = 0; local < kinds.length; local++) {
    const kind = kinds[local];
    // This call observed some value other than `first`. Any write can explain that, so every call is relevant.
    if (kind === REGISTER_DIFFERS) return relevant;
    if (completedAt[local] === NEVER) {
      if (kind === REGISTER_CAS) expecting.push(local);
    } else if (kind !== REGISTER_WRITE) observed[first[local] as number] = 1;
  }
  for (let changed = true; changed;) {
    changed = false;
    for (const local of expecting) {
      if (observed[second[local] as number] === 0 || observed[first[local] as number] === 1) continue;
      observed[first[local] as number] = 1;
      changed = true;
    }
  }
  for (let local = 0; local < kinds.length; local++) {
    if (completedAt[local] !== NEVER) continue;
    const value = (kinds[local] === REGISTER_CAS ? second : first)[local] as number;
    relevant[local] = observed[value] as number;
  }
  return relevant;
}
