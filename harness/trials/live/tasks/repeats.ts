/**
 * A double that needs no fault. Money is confirmed by coming again, for a further customer without faults. Anything
 * else is to review, since customers may rightly differ.
 */
import {
  type JudgedEnding,
  judgementIn,
  loadObservation,
  refundsTwice,
  tablesOf,
} from '../../../../checkers/effects/index.ts';
import { type Ending, verdictOfEnding, wouldBeInvalid } from '../../../../core/evidence/exploration.ts';
import { counted } from '../../../../core/util/counted.ts';
import type { Learned } from '../../../learn/index.ts';
import { endingsIn, entriesOf, sortOf } from '../../verdict/index.ts';
import { type AttemptContext, circumstancesOf, type Task } from '../attempt/index.ts';
import { cameAgain, noFaultOf, recordHarm } from './crowds/index.ts';
import type { Lane } from './lane.ts';
import { withoutFaults } from './noise-controls.ts';

/** What one customer in five gets comes again among so many with a chance of 99 %. */
const customersMax = 20;

/** By its harm, the ending of each run that had a copy while its journey was learned. */
export function repeatsOf(context: AttemptContext, learned: Learned): readonly (readonly JudgedEnding[])[] {
  const { steps, states, repeats } = learned;
  const findings = (repeats?.runs ?? []).flatMap(({ copies, isOfMoney }) => {
    const effects = [...(states.at(-1) ?? []), ...copies];
    const crowd = { withoutFaults: isOfMoney ? [] : tablesOf(copies) };
    const seen = { ...circumstancesOf(context, learned, []), repeats: undefined, steps, effects, crowd };
    return context.oracle.assess(seen).finding ?? [];
  });
  return [...Map.groupBy(findings, sortOf).values()];
}

/** After the baselines are learned. A lane that has taken them over leaves this to the first. */
export async function* recordRepeats(lane: Lane): Task {
  const { instances } = lane;
  for (const learned of instances.hasRecalled ? [] : instances.journeys)
    for (const same of repeatsOf(await instances.open(), learned)) {
      const [first] = same as [JudgedEnding];
      if (same.length > 1) record(lane, first, same.length, cameAgain);
      else if (first.ruling !== undefined || !wouldBeInvalid(first))
        record(lane, first, 1, { isConfirmed: first.ruling?.is === 'rejected' });
      else {
        const { again, proof } = yield* seekAgain(lane, learned, first);
        record(lane, first, again ? 2 : 1, proof);
      }
    }
}

/**
 * After the trials. A second refund that no fault has confirmed, or that a customer between two trials has got, may be
 * too rare for the baseline to have shown it.
 */
export async function* seekRareRefunds(lane: Lane): Task {
  const { instances, recorder } = lane;
  const { oracle } = await instances.open();
  for (const learned of instances.journeys.filter(({ race }) => race === undefined)) {
    const endings = endingsIn(recorder.log, [], []).filter(({ journey }) => journey === learned.name);
    const ofControls = entriesOf(recorder.log, 'attempted').filter(
      ({ trial, seen }) => trial === undefined && seen.journey === learned.name,
    );
    const findingOf = (one: Pick<Ending, 'seen'>): JudgedEnding | undefined =>
      one.seen && !('race' in one.seen) ? oracle.assess(loadObservation(one)).finding : undefined;
    const isSettled = (one: JudgedEnding): boolean =>
      endings.some(
        (ending) => verdictOfEnding(ending) === 'invalid' && ['stuck', sortOf(one)].includes(sortOf(ending)),
      );
    const unconfirmed = endings.filter(({ isConfirmed }) => isConfirmed === false);
    const [ofTrials = [], between = []] = [unconfirmed, ofControls].map((some) =>
      some.map(findingOf).filter(refundsTwice),
    );
    const first = [...between, ...ofTrials].find((one) => !isSettled(one));
    if (first === undefined) continue;
    const { again, proof } = yield* seekAgain(lane, learned, first);
    const found = again ?? between[0];
    if (found !== undefined) record(lane, found, between.length + Number(again !== undefined), proof);
  }
}

type Proof = Pick<Ending, 'isConfirmed' | 'confirmedBy'>;

async function* seekAgain(
  lane: Lane,
  learned: Learned,
  first: JudgedEnding,
): Task<{ readonly again?: JudgedEnding; readonly proof: Proof }> {
  let made = 0;
  for (; made < customersMax && lane.instances.options.timeLeftMs() > 0; made += 1) {
    const { finding } = yield* withoutFaults(lane, learned, 'control');
    if (finding?.kind === 'doubled' && sortOf(finding) === sortOf(first)) return { again: finding, proof: cameAgain };
  }
  const confirmedBy = counted`it did not come again for ${made} further customer[s] without faults`;
  return { proof: { isConfirmed: false, confirmedBy } };
}

function record(lane: Lane, finding: JudgedEnding, customers: number, proof: Proof): void {
  const { journey } = finding;
  const cause = noFaultOf(journey);
  const place = { trial: cause.name, retries: false, foundAfterMs: 0, customers };
  // No trial leads to it, so only the whole run repeats it.
  const ending = { ...judgementIn(finding), ...lane.repeat({ name: '', journey }), ...place, ...proof };
  recordHarm(lane, { ending, example: {} }, cause);
}
