/** What the journal of a run says of its customers, as the checkers read it. */
import { type EffectsEvidence, effectFindingOf } from '../../../core/evidence/effects.ts';
import { type Exploration, questionsOf } from '../../../core/evidence/exploration.ts';
import { defined } from '../../../core/util/defined.ts';
import { entriesOf, explorationOf, type Log, standingIn } from '../../scheduler/index.ts';

/** The `recording` of a run that has a journal. One of version 0.5.0 has these, and more. */
export interface NamedFaults {
  readonly faults: readonly Readonly<Record<'id' | 'nemesis' | 'name' | 'command', string>>[];
}

export function effectsIn(log: Log): Omit<EffectsEvidence, 'compared' | 'summed'> & { readonly judged: Exploration } {
  // The notices are remarks of the run.
  const judged = { ...explorationOf(log), notices: [] };
  const [attempts, standing] = [entriesOf(log, 'attempted'), standingIn(log)];
  const findings = judged.endings
    .filter(({ ruling }) => ruling?.is !== 'accepted')
    .map((ending) => {
      const first = standing.find((one) => one.ending.id === ending.id && one.trial === ending.trial);
      const { customer, faults = [] } = attempts[(first?.attempt ?? 0) - 1] ?? {};
      const alone = defined({ customer: customer?.key ?? ending.customer, fault: faults[0] });
      return { ...effectFindingOf(ending), ...alone, ...first?.example };
    });
  return {
    horizonMs: judged.horizonMs,
    customers: log.flatMap((one) =>
      one.is === 'crowded' ? one.customers : (one.is === 'attempted' && one.customer) || [],
    ),
    findings,
    doubts: [...judged.doubts, ...(judged.needs ?? []), ...questionsOf(judged).map(({ text }) => text)],
    judged,
  };
}
