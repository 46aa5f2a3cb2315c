/**
 * Gives what was assessed under load the form of an exploration: equal faults are a trial, and equal ends an ending.
 */
import assert from 'node:assert';
import type { Ending, Exploration, Trial } from '../../../core/evidence/exploration.ts';
import { defined } from '../../../core/util/defined.ts';
import { sortedByRanks } from '../../../core/util/sorted-by-ranks.ts';
import { asOfTakeover, judgementIn } from '../../baseline/index.ts';
import { unplaced } from '../../scheduler/index.ts';
import type { Assessed } from './assessed.ts';
import type { LoadRecording, RecordedFault } from './recording.ts';

type Cause = Pick<RecordedFault, 'name' | 'journey' | 'failure' | 'command'>;

const noFault: Cause = { name: 'no fault', failure: unplaced('none', 'no fault is injected'), command: '' };

export function causeOf({ blames }: Assessed, { faults }: LoadRecording): Cause {
  const own = faults.filter(({ id }) => blames.some(({ fault }) => fault === id));
  const [first = noFault, ...others] = own;
  if (others.every(({ name }) => name === first.name)) return first;
  const inWords = `one of the faults from ${own[0]?.id} to ${own.at(-1)?.id} hits`;
  return { name: 'several faults', failure: unplaced('several', inWords), command: '' };
}

export function withTakeoverApart(one: Assessed, recording: LoadRecording): Assessed {
  if (one.ending === undefined || causeOf(one, recording).failure.failure !== 'pause-leader') return one;
  return { ...one, ending: asOfTakeover(one.ending) };
}

const trialName = (cause: Pick<Cause, 'name' | 'journey'>, journey: string): string =>
  cause.journey === undefined ? `${journey}: ${cause.name}` : cause.name;

/** The one that shows the cause best comes first. */
export function bestFirst(same: readonly Assessed[], recording: LoadRecording): readonly Assessed[] {
  return sortedByRanks(same, (one) => [
    Number(one.confirmedBy === undefined),
    Number(one.blames.length > 0),
    ['hit', 'exposed', 'later'].indexOf(one.blames[0]?.is ?? ''),
    Number(causeOf(one, recording).journey === undefined),
    one.blames.length,
  ]);
}

export function trialsAndEndings(
  all: readonly Assessed[],
  recording: LoadRecording,
): Pick<Exploration, 'trials' | 'endings'> {
  const nameOf = (one: Assessed): string => trialName(causeOf(one, recording), one.journey);
  const notable = all.filter(({ ending, suspects, crash }) => ending || suspects.length > 0 || crash);
  const byTrial = Map.groupBy(notable, nameOf);
  const [{ name: anyJourney } = assert.fail('a recording has a journey')] = recording.journeys;

  const trialOf = (cause: Omit<Cause, 'command'>, journey = anyJourney): Trial => {
    const name = trialName(cause, journey);
    const own = byTrial.get(name) ?? [];
    const idsOf = (some: readonly Assessed[]): readonly string[] => [
      ...new Set(some.flatMap(({ ending }) => ending?.id ?? [])),
    ];
    const aimedAt = idsOf(own.filter(({ blames }) => blames[0]?.is === 'hit'));
    const tries = recording.faults.filter((fault) => fault.name === cause.name).length;
    return {
      name,
      journey: cause.journey ?? journey,
      failures: [cause.failure],
      isRequired: true,
      status: 'made',
      endings: idsOf(own),
      byChance: idsOf(own).filter((id) => !aimedAt.includes(id)),
      suspects: [...new Set(own.flatMap(({ suspects }) => suspects))],
      crashes: [...new Set(own.flatMap(({ crash }) => crash ?? []))],
      tries,
      reached: tries,
    };
  };
  const trials = [
    ...recording.faults.map((fault) => trialOf(fault)),
    ...[...byTrial.values()].flatMap(([one]) => (one ? trialOf(causeOf(one, recording), one.journey) : [])),
    ...recording.missed.map((one): Trial => ({ ...trialOf(one), status: 'not reached', why: one.why, reached: 0 })),
  ];

  const endings = [...Map.groupBy(notable, ({ ending }) => ending?.id).values()].flatMap((same): Ending | [] => {
    const [lead] = bestFirst(same, recording);
    if (lead?.ending === undefined) return [];
    const { ending, customer, confirmedBy } = lead;
    return {
      ...judgementIn(ending),
      trial: nameOf(lead),
      retries: false,
      command: causeOf(lead, recording).command,
      test: '',
      foundAfterMs: 0,
      customers: same.filter((one) => one.customer).length,
      ...defined({ customer: customer?.key, story: customer && recording.stories[customer.key] }),
      ...(same.some(({ wasRepeated }) => wasRepeated) && { isConfirmed: false }),
      ...(confirmedBy !== undefined && { isConfirmed: true, confirmedBy }),
    };
  });
  return { trials: [...new Map(trials.map((trial) => [trial.name, trial])).values()], endings };
}
