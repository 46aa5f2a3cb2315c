/**
 * The locks that a fault has left behind, as keys that expire. A worker may put its job off again and again until one
 * has. To end the lock at once would hide a job that runs out of retries before then, and to hurry only the job would
 * use those up. So both skip the same time.
 */
import { type Change, isDeadJob, libraryOfRow } from '../../../../../checkers/effects/index.ts';
import { rowOf } from '../../../../learn/index.ts';
import type { ExpiringKey, StateReader } from '../../../../system/index.ts';
import { storeOf } from '../waiting-jobs.ts';

/** Two readings of one key's end differ by less than this, unless a node has renewed the key. */
const jitterMs = 1000;

export class Locks {
  readonly #state: StateReader;
  /** Customers leave such keys without any fault, so those are no locks. */
  readonly #usualTables: ReadonlySet<string>;
  #known: readonly ExpiringKey[] = [];

  /** `earlier`: the keys from before the attempt. */
  constructor(state: StateReader, earlier: readonly ExpiringKey[]) {
    this.#state = state;
    this.#usualTables = new Set(earlier.map(({ table }) => table));
  }

  /**
   * Resolves once it is known whether a key beside these jobs is renewed. Otherwise their first wait would be skipped
   * without the lock's.
   */
  async watch(
    jobs: readonly Change[],
    keys: readonly ExpiringKey[],
    sleep: (ms: number) => Promise<void>,
  ): Promise<void> {
    const unknown = ofApplication(keys).filter((key) => !this.#known.some((one) => rowOf(one) === rowOf(key)));
    this.#known = [...this.#known, ...unknown];
    if (jobs.some((job) => this.#mayPutOff(unknown, job))) await sleep(2 * jitterMs);
  }

  /**
   * `keys`: those that are new now. Makes the jobs due that a key which it has seen before may have put off, and
   * resolves with whether there were any.
   */
  async hurry(jobs: readonly Change[], keys: readonly ExpiringKey[]): Promise<boolean> {
    const now = ofApplication(keys);
    const laterOf = (key: ExpiringKey): ExpiringKey | undefined => now.find((one) => rowOf(one) === rowOf(key));
    const locks = this.#known.filter((key) => (laterOf(key) ?? key).endsMs < key.endsMs + jitterMs);
    const putOff = jobs.filter((job) => this.#mayPutOff(locks, job));
    const rows = [
      ...putOff.map(({ table, key }) => ({ table, key, isJob: true }) as const),
      // Also those of a usual table, since an earlier trial may have left its lock there.
      ...locks.map(({ table, key }) => ({ table, key, keepsPace: true }) as const),
    ];
    const isDue = putOff.length > 0 && (await this.#state.age(rows)) > 0;
    // One that has expired meanwhile may still be why a job waits.
    this.#known = [...now, ...locks.filter((key) => !isDue && laterOf(key) === undefined)];
    return isDue;
  }

  #mayPutOff(keys: readonly ExpiringKey[], job: Change): boolean {
    return !isDeadJob(job) && keys.some((key) => !this.#usualTables.has(key.table) && storeOf(key) === storeOf(job));
  }
}

const ofApplication = (keys: readonly ExpiringKey[]): readonly ExpiringKey[] =>
  keys.filter((key) => !libraryOfRow({ ...key, kind: 'cache', is: 'added', cells: new Map() }));
