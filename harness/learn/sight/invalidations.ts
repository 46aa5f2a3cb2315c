/**
 * The keys that all customers share, and that every fault-free run removes. Such a key may be older than the journey.
 * If its DEL is then lost, nothing has changed, so the harness must look whether it is still there.
 */

import type { Baseline } from '../../../checkers/effects/index.ts';
import { type Change, type Effect, isAmong, isRecord, minus, withoutPolls } from '../../../checkers/effects/index.ts';
import type { ToldStep } from '../../../core/evidence/steps.ts';
import { objectsOf, type SeenSeam, stepOf } from '../../plan/index.ts';
import { recentRows, type Snapshot } from '../../system/index.ts';
import { type Look, writesIn } from './writes.ts';

export interface Invalidation {
  readonly table: string;
  /** Without the number of its database. */
  readonly key: string;
  /** The position of the step that removes it. */
  readonly step: number;
}

interface Run {
  readonly looks: readonly Look[];
  readonly seams: readonly SeenSeam[];
}

const plainKey = (key: string): string => key.replace(/^\d+ /, '');

/** The member of a set follows its key after a space. */
export const isOfKey = (row: Pick<Change, 'table' | 'key'>, { table, key }: Invalidation): boolean =>
  row.table === table && `${plainKey(row.key)} `.startsWith(`${key} `);

const isIn = ({ tables }: Snapshot, removed: Invalidation): boolean =>
  tables.some(
    (one) =>
      one.name === removed.table &&
      [...recentRows(one).keys()].some((key) => isOfKey({ table: one.name, key }, removed)),
  );

/** `after`: the state in which the last of the runs has ended. */
export function invalidationsIn(
  runs: readonly Run[],
  steps: readonly ToldStep[],
  after: Snapshot,
): readonly Invalidation[] {
  const [first = [], ...others] = runs.map(({ looks, seams }) => [
    // The traffic also shows the DEL of a key that only other customers' reads fill.
    ...seams.flatMap((seam) => {
      if (seam.view?.protocol !== 'redis' || !/^(?:DEL|UNLINK) /.test(seam.name)) return [];
      const step = steps.findLastIndex(({ name }) => name === stepOf(seam, seams)?.name);
      return {
        table: `${seam.to}/${objectsOf(seam).join()}`,
        key: seam.view.path,
        step: step === -1 ? steps.length - 1 : step,
      };
    }),
    ...writesIn(looks).flatMap(({ row, after: form, later, step }) =>
      row.kind === 'cache' && form === undefined && later.length === 0
        ? { table: row.table, key: plainKey(row.key), step }
        : [],
    ),
  ]);
  const shared = first.filter(({ key }) => others.every((run) => run.some((other) => other.key === key)));
  return [...new Map(shared.map((one) => [one.key, one])).values()].filter((one) => !isIn(after, one));
}

/** Those that are still there, although their step has done its work. `changes` and `effects`: of this attempt. */
export function keysThatStay(
  { states, invalidations = [] }: Baseline & { readonly invalidations?: readonly Invalidation[] },
  seen: {
    readonly steps: readonly ToldStep[];
    readonly changes: readonly Change[];
    readonly effects: readonly Effect[];
  },
  now: Snapshot,
): readonly Effect[] {
  const isDone = ({ step }: Invalidation): boolean =>
    withoutPolls(seen.steps)[step]?.outcome === 'ok' ||
    minus(states[step + 1] ?? [], states[step] ?? []).some(
      (effect) => isRecord(effect) && isAmong(effect, minus(seen.effects, states[step] ?? [])),
    );
  return invalidations
    .filter((one) => isDone(one) && isIn(now, one) && !seen.changes.some((change) => isOfKey(change, one)))
    .map(({ table }) => ({ table, kind: 'cache', is: 'added', cells: new Map([['removed', 'no']]) }));
}
