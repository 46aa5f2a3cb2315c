/** How far each trial of one lane is: made, left out, or due. */
import { sumOfSpent, type Trial, wouldBeInvalid } from '../../../core/evidence/exploration.ts';
import { sample } from '../../plan/index.ts';
import { standingIn } from './endings.ts';
import { byChanceIn } from './known-harms.ts';
import { type Entry, entriesOf, type Log, type Planned } from './log.ts';

export interface NextTry {
  readonly retries: boolean;
  /** Another would follow if this one missed its seam or was disturbed. */
  readonly mayRepeat: boolean;
}

export interface TrialState extends Planned {
  /** Absent: it is made, or left out. */
  readonly nextTry?: NextTry | undefined;
  /** Its neighbours stand for it, but a budget may have time for it. */
  readonly spareTry?: NextTry | undefined;
  /** A neighbour must be made first, and may then stand for it. */
  readonly waitsForSample?: boolean;
  readonly tries: readonly Entry<'tried'>[];
  /** See `sample`. */
  readonly end: string | undefined;
}

const triesMax = 3;

const distinct = (names: readonly string[]): readonly string[] => [...new Set(names)];

/** In the order of the plan. */
export function trialsIn(lane: Log): readonly TrialState[] {
  const byTrial = <One extends { readonly trial?: string }>(
    entries: readonly One[],
  ): ((name: string) => readonly One[]) => {
    const groups = Map.groupBy(entries, ({ trial }) => trial);
    return (name) => groups.get(name) ?? [];
  };
  const triesOf = byTrial(entriesOf(lane, 'tried'));
  const untriedOf = byTrial(entriesOf(lane, 'untried'));
  const observedOf = byTrial(entriesOf(lane, 'observed'));
  const standingOf = byTrial(standingIn(lane));
  const crashesOf = byTrial(entriesOf(lane, 'crashed'));
  const byChanceAt = byChanceIn(lane);
  const withdrawn = new Set<number>();
  for (const entry of lane) {
    if (entry.is === 'withdrawn') for (const attempt of entry.attempts) withdrawn.add(attempt);
    // It was only judged again.
    if (entry.is === 'observed') withdrawn.delete(entry.attempt);
  }
  // What a withdrawn attempt has left may be the work of another, or a passing state. Its repetition counts instead.
  const isReplaced = ({ attempt }: Entry<'observed'>, ofTrial: readonly Entry<'observed'>[]): boolean =>
    withdrawn.has(attempt) && ofTrial.some((one) => one.attempt > attempt && !withdrawn.has(one.attempt));
  const held = new Map(entriesOf(lane, 'began')[0]?.held.map((trial) => [trial.name, trial]));
  const bookkeeping = entriesOf(lane, 'bookkeeping').flatMap(({ names }) => names);
  const isCompared = (name: string): boolean => !bookkeeping.some((one) => `${name}.`.startsWith(`${one}.`));
  const plans = entriesOf(lane, 'planned').flatMap(({ trials }) => trials);
  const states = plans.map((plan): TrialState => {
    const { name } = plan.trial;
    const tries = triesOf(name);
    const untried = untriedOf(name).at(-1)?.as;
    const { suspects: _, ...planned } = held.get(name) ?? plan.trial;
    const isChosen = planned.status === 'skipped' && planned.why === undefined;
    const progress = isChosen ? progressOf(tries, plan.doubt) : {};
    const counted = observedOf(name).filter((one) => !isReplaced(one, observedOf(name)));
    const suspects = untried ? [] : distinct(counted.flatMap((one) => one.suspects)).filter(isCompared);
    const ofCrowds = standingOf(name).flatMap(({ ending }) => (ending.customers === undefined ? [] : ending.id));
    const byChance = distinct([...ofCrowds, ...byChanceAt(name)]);
    const crashes = distinct(crashesOf(name).map(({ crash }) => crash.id));
    const excuses = distinct(observedOf(name).flatMap((one) => one.excuses ?? []));
    const trial: Trial = {
      ...planned,
      ...progress.result,
      ...untried,
      endings: distinct(standingOf(name).map(({ ending }) => ending.id)),
      ...(suspects.length > 0 && { suspects }),
      ...(byChance.length > 0 && { byChance }),
      ...(crashes.length > 0 && { crashes }),
      ...(excuses.length > 0 && { excuses }),
    };
    // What a later check adds must not reopen the sampling.
    const isOfTries = ({ atMs }: Entry): boolean => atMs <= (tries.at(-1)?.atMs ?? 0);
    const endings = standingOf(name).flatMap((one) => (isOfTries(one) ? one.ending : []));
    const mayStandForOthers = trial.status === 'made' && (plan.sample?.mayHoldAlike || endings.some(wouldBeInvalid));
    const suspectsOfTries = observedOf(name).flatMap((one) => (isOfTries(one) ? one.suspects : []));
    const end = mayStandForOthers
      ? JSON.stringify([distinct(endings.map(({ id }) => id)), distinct(suspectsOfTries), trial.isAged])
      : undefined;
    return { ...plan, trial, tries, end, nextTry: untried ? undefined : progress.nextTry };
  });
  return withRacesThatMet(withSamples(states));
}

/** First with a customer who gives up. One who retries differs only if a step had no answer. */
function progressOf(
  tries: readonly Entry<'tried'>[],
  doubt: string | undefined,
): { readonly nextTry?: NextTry; readonly result?: Partial<Trial> } {
  const counts = {
    tries: tries.length,
    reached: tries.filter(({ missed }) => missed === undefined).length,
    ms: Math.round(tries.reduce((sum, { ms }) => sum + ms, 0)),
    spentMs: sumOfSpent(tries),
    ...(tries.some(({ isAged }) => isAged) && { isAged: true as const }),
  };
  for (const retries of [false, true]) {
    const own = tries.filter((one) => one.retries === retries);
    const latest = own.at(-1);
    const isInVain = (latest?.missed !== undefined && latest.missed !== latest.apart) || latest?.isDisturbed;
    if (latest === undefined || latest.silentMs !== undefined || (isInVain && own.length < triesMax))
      return { nextTry: { retries, mayRepeat: own.length + 1 < triesMax } };
    // A longer hold may make both actors of a race time out. That doesn't undo the try in which they met.
    const met = own.find((one) => one.silentMs !== undefined && one.apart === undefined && !one.isDisturbed);
    const last = (latest.missed ?? latest.apart) === undefined ? latest : (met ?? latest);
    if (last.mistake !== undefined)
      return { result: { ...counts, status: 'skipped', why: `the journey's own code failed: ${last.mistake}` } };
    if (last.missed !== undefined) return { result: { ...counts, status: 'not reached', why: last.missed } };
    if (last.apart !== undefined) return { result: { ...counts, reached: 0, status: 'not reached', why: last.apart } };
    if (!last.mayRetry) break;
  }
  return {
    result: doubt === undefined ? { ...counts, status: 'made' } : { ...counts, status: 'not reached', why: doubt },
  };
}

function withSamples(states: readonly TrialState[]): readonly TrialState[] {
  const own = states.filter((one) => one.sample !== undefined && one.trial.leftOutBy !== 'shard');
  const samples = new Map(
    [...Map.groupBy(own, (one) => one.sample?.group)].map(([group, members]) => {
      const inOrder = members.toSorted((a, b) => (a.sample?.position ?? 0) - (b.sample?.position ?? 0));
      const isOver = ({ nextTry }: TrialState): boolean => nextTry === undefined;
      return [group, sample(inOrder, isOver, ({ end }) => end)];
    }),
  );
  return states.map((state): TrialState => {
    const sampled = samples.get(state.sample?.group);
    if (sampled === undefined || state.nextTry === undefined || state.tries.length > 0) return state;
    if (!sampled.alike.includes(state)) return { ...state, waitsForSample: sampled.due !== state };
    const why = 'the trials before and after end alike; --budget runs all';
    const trial = { ...state.trial, isRequired: false, leftOutBy: 'sample', why } as const;
    return { ...state, trial, nextTry: undefined, spareTry: state.fillsBudget && state.nextTry };
  });
}

/** Its two sides did not overlap. */
export const wasApart = ({ race, trial, tries }: TrialState): boolean =>
  race !== undefined && trial.status !== 'made' && tries.at(-1)?.apart !== undefined;

/** A lock in the service may cover a part of a step. Only a race that never overlapped was not tried. */
function withRacesThatMet(states: readonly TrialState[]): readonly TrialState[] {
  const met = new Set(states.flatMap(({ race, trial }) => (trial.status === 'made' ? race : [])));
  return states.map((state) =>
    wasApart(state) && met.has(state.race) ? { ...state, trial: { ...state.trial, isRequired: false } } : state,
  );
}
