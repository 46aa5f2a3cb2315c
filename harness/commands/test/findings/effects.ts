/** What the journal of a run says of its customers, as the checkers read it. */
import {
  type CustomerRecord,
  doubtsIn,
  type EffectsEvidence,
  effectFindingOf,
} from '../../../../core/evidence/effects.ts';
import type { Ending, Exploration } from '../../../../core/evidence/exploration.ts';
import { bestExamples } from '../../../../core/evidence/proof-examples.ts';
import { defined } from '../../../../core/util/defined.ts';
import { entriesOf, explorationOf, type Log, lanesIn, standingIn } from '../../../trials/index.ts';

/** The `recording` of a run. */
export interface NamedFaults {
  readonly faults: readonly Readonly<Record<'id' | 'nemesis' | 'name' | 'command', string> & { test?: string }>[];
}

/** Lanes and shards number their faults alike. */
export const inPart = (part: string | undefined, id: string): string => (part === undefined ? id : `${part}/${id}`);

type Example = Partial<EffectsEvidence['findings'][number]>;

const partOf = (lane: Log): string | undefined => entriesOf(lane, 'began')[0]?.part;
const keyOf = ({ id }: Ending, trial: string): string => `${id} ${trial}`;

export function effectsIn(log: Log): Omit<EffectsEvidence, 'compared' | 'summed'> & { readonly judged: Exploration } {
  // The notices are remarks of the run.
  const judged = { ...explorationOf(log), notices: [] };
  // The run's own customers come last, since the last ones tell whether it has recovered.
  const lanes = lanesIn(log).toReversed();
  const examples = new Map(lanes.flatMap((lane) => examplesIn(lane).toReversed()));
  const findings = judged.endings
    .filter(({ ruling }) => ruling?.is !== 'accepted')
    .map((ending) => ({ ...effectFindingOf(ending), ...examples.get(keyOf(ending, ending.trial)) }));
  const ofProofs = bestExamples(entriesOf(log, 'example').map(({ example }) => example));
  return {
    horizonMs: judged.horizonMs,
    customers: lanes.flatMap(customersIn),
    findings,
    doubts: doubtsIn(judged),
    judged,
    ...(ofProofs.length > 0 && { examples: ofProofs }),
  };
}

function customersIn(lane: Log): readonly CustomerRecord[] {
  const part = partOf(lane);
  return lane
    .flatMap((one) => (one.is === 'crowded' ? one.customers : (one.is === 'attempted' && one.customer) || []))
    .map((one) => ({ ...one, key: inPart(part, one.key) }));
}

/** The customer and the fault of each ending. */
function examplesIn(lane: Log): readonly (readonly [string, Example])[] {
  const [part, attempts] = [partOf(lane), entriesOf(lane, 'attempted')];
  return standingIn(lane).map(({ ending, trial, attempt, example }) => {
    const { customer, faults = [] } = attempts[attempt - 1] ?? {};
    const [key, fault] = [customer?.key ?? ending.customer, example?.fault ?? faults[0]];
    const own = defined({ part, customer: key && inPart(part, key), fault: fault && inPart(part, fault) });
    return [keyOf(ending, trial), { ...example, ...own }];
  });
}
