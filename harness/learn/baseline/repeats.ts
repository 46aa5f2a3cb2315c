/** Takes the copies of an effect out of the runs without faults, so that no doubled run becomes the baseline. */
import { type Change, copiesAmong, type Effect, minus, repeatsMoney } from '../../../checkers/effects/index.ts';
import type { CleanRun, FaultFreeRuns, LearningContext } from './clean-run.ts';

export interface Repeats {
  /** Of each run that had any. */
  readonly runs: readonly { readonly copies: readonly Effect[]; readonly isOfMoney: boolean }[];
  /** Those that no trial is blamed for. Money that came only once is not among them, since a trial may confirm it. */
  readonly usual: readonly Effect[];
}

export function withoutCopies<Runs extends FaultFreeRuns>(
  runs: Runs,
  { masks, rulings }: LearningContext,
): Runs & { readonly repeats?: Repeats } {
  const find = copiesAmong(
    runs.plain.map(({ changes }) => masks.effectsOf(changes)),
    rulings,
  );
  const copiesIn = ({ changes }: CleanRun): readonly (Effect & Pick<Change, 'key'>)[] =>
    find(masks.keyedEffectsOf(changes));
  const plain = runs.plain.map(copiesIn).filter(({ length }) => length > 0);
  // The harness delays a traced run, which may make a caller repeat its request. So such a run confirms nothing.
  const found =
    plain.length > 0
      ? plain
      : runs.paced
          .map(copiesIn)
          .filter(({ length }) => length > 0)
          .slice(0, 1);
  if (found.length === 0) return runs;
  const without = (run: CleanRun): CleanRun => {
    const copies = copiesIn(run);
    const kept = (changes: readonly Change[]): readonly Change[] =>
      changes.filter(({ table, key }) => !copies.some((copy) => copy.table === table && copy.key === key));
    const path = run.path.map((look) => ({ ...look, changes: kept(look.changes) }));
    return { ...run, changes: kept(run.changes), earlier: run.earlier.map(kept), path };
  };
  // A key may be a secret.
  const all = found.map((copies) => ({
    copies: copies.map(({ table, kind, is, cells }) => ({ table, kind, is, cells })),
    isOfMoney: copies.some(repeatsMoney),
  }));
  const isOnce = all.filter(({ isOfMoney }) => isOfMoney).length === 1;
  const usual = all
    .filter(({ isOfMoney }) => !(isOfMoney && isOnce))
    .reduce<readonly Effect[]>((most, { copies }) => [...most, ...minus(copies, most)], []);
  return { ...runs, plain: runs.plain.map(without), paced: runs.paced.map(without), repeats: { runs: all, usual } };
}
