/** Ends an outage, as an operator would. A lock that a fault has left in a store outlives a restart. */
import { isDeepStrictEqual } from 'node:util';
import { groupBy } from '../../../core/util/group-by.ts';
import { type Change, rowOf } from '../../baseline/index.ts';
import type { Reference } from '../effects/index.ts';
import type { Cure } from '../verdict/index.ts';
import type { BenchParts } from './bench.ts';

/** The expiring keys that single customers have all held in passing, and released. */
function sharedLocksIn(references: readonly Reference[]): readonly Change[] {
  const held = references
    .flatMap(({ runs }) => runs)
    .flatMap(({ path, changes }) => {
      const passing = path.flatMap((look) => look.changes).filter(({ kind, is }) => kind === 'cache' && is === 'added');
      const byRow = new Map(passing.map((change) => [rowOf(change), change]));
      for (const change of changes) byRow.delete(rowOf(change));
      return [...byRow.values()];
    });
  return [...groupBy(held, rowOf).values()].flatMap((same) => same.slice(1, 2));
}

const heldLeastMs = 1000;

export class Cures {
  readonly #parts: BenchParts;
  readonly #locks: readonly Change[];

  constructor(parts: BenchParts) {
    this.#parts = parts;
    this.#locks = sharedLocksIn(parts.baselines.references);
  }

  /** Those that keep their holder until the system is quiet. */
  async leftLocks(): Promise<readonly Change[]> {
    const { instance, aim, run } = this.#parts;
    if (this.#locks.length === 0) return [];
    const holders = async (): Promise<readonly unknown[]> => {
      const tables = (await instance.snapshot()).tables.filter(({ kind }) => kind === 'cache');
      return this.#locks.map(({ table, key }) => tables.find(({ name }) => name === table)?.rows.get(key));
    };
    const before = await holders();
    if (!before.some(Boolean)) return [];
    await Promise.all([aim.drain(run.signal), run.clock.sleep(heldLeastMs, run.signal)]);
    const after = await holders();
    return this.#locks.filter((_, at) => before[at] && isDeepStrictEqual(before[at], after[at]));
  }

  /** Resolves with whether there was anything to do. A system that the run has not started is left alone. */
  async apply(cure: Cure): Promise<boolean> {
    const { instance, run } = this.#parts;
    const { state, nodes, kill, isAttached } = instance.system;
    if (isAttached) return false;
    if (cure === 'expiry')
      return (await state.age((await this.leftLocks()).map((lock) => ({ ...lock, isLock: true })))) > 0;
    // A node that calls no other may be a store that the harness doesn't know.
    const services = nodes.filter(({ name, role }) => !state.stores.includes(role) && run.links.hasCalled(name));
    if (services.length > 0) run.observer.note(`restarting ${services.map(({ name }) => name).join(', ')}`);
    for (const { name } of services) await kill(name);
    await instance.system.settler.heal('the faults');
    return services.length > 0;
  }
}
