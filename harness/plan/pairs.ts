/** Second failures go to what the first has caused: retries, compensation, recovery. */

import { endsNode, type NodeCount, pausesNode } from './failures.ts';
import { inOrder, type PlannedTrial, trialsAt } from './plan.ts';
import { isDurable, type SeenSeam, seamName } from './seams.ts';

export class Pairs {
  /** First failures that open the same seams need their pairs only once. */
  readonly #sequels = new Set<string>();

  /** `usual`: the seams of the journey without faults. `seen`: those under the first failure. */
  after(
    first: PlannedTrial,
    usual: readonly SeenSeam[],
    seen: readonly SeenSeam[],
    nodesOf: NodeCount,
  ): readonly PlannedTrial[] {
    const [only, second] = first.planned;
    if (only === undefined || second !== undefined) return [];
    const { kind, seam: hit } = only;
    if (kind.isUnaimed || kind.name === 'leave' || pausesNode(kind)) return [];
    const known = new Set(usual.map(seamName));
    const opened = seen.filter((seam) => !known.has(seamName(seam)));
    // A sweeper often writes under the names that the work has, so after a kill all later writes count.
    const hitAtMs = seen.find((seam) => seamName(seam) === seamName(hit))?.atMs ?? Number.POSITIVE_INFINITY;
    const isLaterWrite = ({ atMs, record }: SeenSeam): boolean =>
      atMs > hitAtMs && record?.purpose === 'work' && isDurable(record);
    const recovery = endsNode(kind) ? seen.filter(isLaterWrite) : [];
    const sequel = [first.journey, ...[opened, recovery].map((seams) => seams.map(seamName).sort())].join('\n');
    if (this.#sequels.has(sequel)) return [];
    this.#sequels.add(sequel);
    const pairs = trialsAt(first.journey, seen, nodesOf, { first }).filter(
      ({ planned: [, next] }) =>
        next?.seam.record?.faults.length === 0 && !next.kind.isUnaimed && !pausesNode(next.kind),
    );
    const stopsRecovery = ({ planned: [, next] }: PlannedTrial): boolean =>
      next !== undefined && recovery.includes(next.seam) && ['kill-caller', 'deploy'].includes(next.kind.name);
    const isOpened = ({ tier, planned: [, next] }: PlannedTrial): boolean =>
      // How many attempts a lasting failure uses up depends on timing.
      tier === 'reduced' &&
      next !== undefined &&
      opened.includes(next.seam) &&
      (kind.lasts === undefined || next.seam.name !== hit.name);
    const chosen = new Set([...inOrder(pairs.filter(stopsRecovery)), ...inOrder(pairs.filter(isOpened))]);
    return [...chosen].map((pair) => ({ ...pair, tier: 'extra' }));
  }
}
