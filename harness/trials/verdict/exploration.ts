/**
 * What a log has found, as it is stored in `exploration.json`. `checkers/effects/` gives the verdict on that. It can be
 * asked at any moment, and joins lanes and shards.
 */
import assert from 'node:assert';
import {
  type Ending,
  type Exploration,
  type ExploredJourney,
  endedEarly,
  type Trial,
  verdictOfEnding,
  wouldBeInvalid,
} from '../../../core/evidence/exploration.ts';
import { defined } from '../../../core/util/defined.ts';
import { maxOf, minOf } from '../../../core/util/extremes.ts';
import { failureKinds, leftOutByName, raceKinds, seamName, withPartsOfNames } from '../../plan/index.ts';
import { noticesOnRepairs, suspectsIn } from './absences.ts';
import { endingsIn } from './endings.ts';
import { noticesOnChance } from './known-harms.ts';
import { lateChangesIn } from './late-changes.ts';
import { type Entry, entriesOf, type Log, lanesIn } from './log.ts';
import { withDumpedSites, withLoggedSites } from './logged-sites.ts';
import { isCutShort } from './next.ts';
import { type TrialState, trialsIn, wasApart } from './trials.ts';

const ends = { request: 'the request', from: 'the caller', to: 'the callee' };

const firstOfEach = <Item>(items: readonly Item[], keyOf: (item: Item) => unknown): readonly Item[] =>
  [...Map.groupBy(items, keyOf).values()].map(([first]) => first as Item);

const firstOfEachName = <Item extends { readonly name: string }>(items: readonly Item[]): readonly Item[] =>
  firstOfEach(items, ({ name }) => name);

/** Each lane tells of its own stalls, for example. */
function withLongestOfEach(texts: readonly string[]): readonly string[] {
  const seconds = /\b\d+\.\d(?= s\b)/;
  const secondsIn = (text: string): number => Number(seconds.exec(text)?.[0] ?? 0);
  return [...Map.groupBy(texts, (text) => text.replace(seconds, '')).values()].map(
    (same) => same.toSorted((a, b) => secondsIn(b) - secondsIn(a))[0] as string,
  );
}

export function explorationOf(log: Log): Exploration {
  const lanes = lanesIn(log);
  const beginnings = entriesOf(log, 'began').map(({ settings }) => settings);
  const [settings] = beginnings;
  assert(settings !== undefined, 'a log must begin with its settings');
  const late = lanes.map(lateChangesIn);
  const endings = joinedEndings(lanes.map((lane, at) => endingsIn(lane, late[at]?.distrusted ?? [], suspectsIn(lane))));
  const isInvalid = endings.some((ending) => verdictOfEnding(ending) === 'invalid');
  const states = lanes.map(trialsIn);
  const joined = entriesOf(log, 'joined').at(-1);
  const trials = lanes.flatMap((lane, at) => (states[at] ?? []).flatMap((one) => asStored(one, lane, isInvalid)));
  const stored = joined === undefined ? trials : joinedTrials(trials, joined);
  // A takeover may come by itself, before any trial has shown which columns hold its token.
  const bookkeeping = entriesOf(log, 'bookkeeping').flatMap(({ names }) => names);
  const lateRemarks = late.flatMap((one) => one.remarks);
  const remarks = [...log, ...lateRemarks].filter((one) => one.is !== 'question' || !bookkeeping.includes(one.name));
  const textsOf = (kind: 'doubt' | 'notice'): readonly string[] =>
    remarks.flatMap((one) => (one.is === kind ? one.text : []));
  const untriedRaces = states.flat().filter((one) => wasApart(one) && one.trial.isRequired);
  const doubts = [
    ...(joined?.gaps ?? []),
    ...textsOf('doubt'),
    ...untriedRaces.map(({ race, trial }) => `${race} was not tried: ${trial.why}`),
  ];
  const learned = entriesOf(log, 'learned');
  const endsOfLanes = entriesOf(log, 'ended');
  const needs = [...new Set(entriesOf(log, 'judged again').flatMap((one) => one.needs))];
  const isShort = lanes.some(isCutShort);
  const isUnexplained = isShort && doubts.length === 0 && !endings.some(wouldBeInvalid);
  const [run, advice] = settings.isUnderLoad ? ['run', 'test again'] : ['exploration', 'continue with --resume'];
  if (isUnexplained) needs.push(`the ${run} was cut short by an ending that no longer counts, so ${advice}`);
  const observed = new Set(entriesOf(log, 'observed').map(({ ending }) => ending?.id));
  const shards = [...new Set(beginnings.flatMap((one) => one.shards?.made ?? []))].sort((a, b) => a - b);
  return {
    ...settings,
    ...(settings.shards && { shards: { ...settings.shards, made: shards } }),
    ...(settings.ignored && { ignored: [...new Set(beginnings.flatMap(({ ignored = [] }) => ignored))] }),
    ...(lanes.length > 1 && !settings.shards && { lanes: lanes.length }),
    journeys: withDumpedSites(withLoggedSites(joinedJourneys(learned.flatMap(({ journeys }) => journeys)), log), log),
    ...joinedScope(learned),
    masks: [...new Set(learned.flatMap(({ masks }) => masks))].sort(),
    notCompared: firstOfEachName(entriesOf(log, 'closed').flatMap(({ notCompared = [] }) => notCompared)),
    failures: [...failureKinds, ...raceKinds].map(({ name, inWords }) => ({ name, description: inWords(ends) })),
    trials: stored,
    endings,
    doubts: [...new Set(doubts)],
    notices: [...withLongestOfEach(textsOf('notice')), ...noticesOnChance(lanes, stored), ...noticesOnRepairs(log)],
    questions: firstOfEachName(
      remarks.flatMap((one) =>
        one.is === 'question' ? { name: one.name, text: one.text, ...(one.lateIn && { lateIn: one.lateIn }) } : [],
      ),
    ),
    crashes: firstOfEach(
      entriesOf(log, 'crashed').map(({ crash }) => crash),
      ({ id }) => id,
    ),
    withdrawn: [...new Set(entriesOf(log, 'sighted').flatMap(({ id, text }) => (observed.has(id) ? [] : text)))],
    ...(isShort && { isCutShort: true }),
    trialsMs: maxOf(lanes.map(trialsMsIn)),
    ...defined({ phasesMs: endsOfLanes[0]?.phasesMs, unused: unusedByAll(endsOfLanes) }),
    ...(needs.length > 0 && { needs }),
  };
}

/** The names of the trials that this lane has not come to yet. */
export const waitingIn = (lane: Log): readonly string[] =>
  trialsIn(lane).flatMap(({ trial, nextTry }) => (nextTry === undefined ? [] : trial.name));

/** Of the pairs, only those are stored that were tried or asked for. */
function asStored({ trial, nextTry, ifUnmade }: TrialState, lane: Log, isInvalid: boolean): readonly Trial[] {
  if (nextTry === undefined) return [trial];
  const { why = endedEarly, isLast } = entriesOf(lane, 'end of trials').at(-1) ?? {};
  if (trial.failures.length > 1 && !trial.isRequired && trial.endings.length === 0) return [];
  // Once the verdict is invalid, it needs no more trials.
  const isRequired = (trial.isRequired || trial.isOfChange === true) && !(isLast && isInvalid);
  return [{ ...trial, why, isRequired, ...ifUnmade }];
}

/** A file that the stacks of one shard name is known, though another has not met it. */
function joinedScope(learned: readonly Entry<'learned'>[]): Pick<Exploration, 'testsLeftOut' | 'change'> {
  const names = new Set(learned.flatMap(({ journeys }) => journeys.map(({ name }) => name)));
  const leftOut = learned.flatMap(({ testsLeftOut = [] }) => testsLeftOut).filter(({ name }) => !names.has(name));
  const changes = learned.flatMap(({ change }) => change ?? []);
  const named = [...new Set(changes.flatMap((one) => one.named))];
  const [first] = changes;
  const unassigned = first?.unassigned?.filter((file) => changes.every((one) => one.unassigned?.includes(file)));
  return {
    ...(leftOut.length > 0 && { testsLeftOut: firstOfEachName(leftOut) }),
    ...(first && {
      change: {
        ...first,
        ...defined({ unassigned }),
        named,
        unnamed: first.unnamed.filter((file) => !named.includes(file)),
      },
    }),
  };
}

/** The first lane makes some trials that another has made too. */
function seenInAny(same: readonly Trial[]): Pick<Trial, 'endings' | 'byChance' | 'suspects'> {
  const endings = [...new Set(same.flatMap((one) => one.endings))];
  const suspects = [...new Set(same.flatMap((one) => one.suspects ?? []))];
  const byChance = endings.filter((id) => same.every((one) => !one.endings.includes(id) || one.byChance?.includes(id)));
  return { endings, ...(suspects.length > 0 && { suspects }), ...(byChance.length > 0 && { byChance }) };
}

/** A trial that no lane or shard has run keeps the whole from being valid. */
function joinedTrials(all: readonly Trial[], { choice }: Entry<'joined'>): readonly Trial[] {
  const chosen = withPartsOfNames(choice, all);
  return [...Map.groupBy(all, ({ name }) => name).values()].map((same): Trial => {
    // Each has learned for itself, so they may differ in what is due. The stricter one is right.
    const {
      leftOutBy,
      byChance: _,
      ...one
    } = same.find(({ tries }) => tries > 0) ??
    same.find(({ isRequired }) => isRequired) ??
    same.find((trial) => trial.leftOutBy !== 'shard' && trial.leftOutBy !== 'reduction') ??
    same.find((trial) => trial.leftOutBy === 'shard') ??
    (same[0] as Trial);
    const isOrphan =
      leftOutBy === 'shard' && (!one.isOptional || one.isOfChange) && leftOutByName(one, chosen) === undefined;
    return {
      ...one,
      ...seenInAny(same),
      ...(isOrphan
        ? { isRequired: true, why: 'the shard or lane that it belongs to did not run it' }
        : defined({ leftOutBy })),
    };
  });
}

/** In the order in which they were found. Each is taken from the lane that is most certain of it. */
function joinedEndings(lanes: readonly (readonly Ending[])[]): readonly Ending[] {
  const all = lanes.length > 1 ? lanes.flat().sort((a, b) => a.foundAfterMs - b.foundAfterMs) : lanes.flat();
  const certaintyOf = ({ isConfirmed }: Ending): number => [undefined, false, true].indexOf(isConfirmed);
  return [...Map.groupBy(all, ({ id }) => id).values()].map((same) => ({
    ...(same.toSorted((a, b) => certaintyOf(b) - certaintyOf(a))[0] as Ending),
    foundAfterMs: minOf(same.map(({ foundAfterMs }) => foundAfterMs)),
  }));
}

const joinedJourneys = (all: readonly ExploredJourney[]): readonly ExploredJourney[] =>
  [...Map.groupBy(all, ({ name }) => name).values()].map((same) => ({
    ...(same[0] as ExploredJourney),
    seams: firstOfEach(
      same.flatMap(({ seams }) => seams),
      seamName,
    ),
  }));

const unusedByAll = ([first, ...others]: readonly Entry<'ended'>[]): readonly string[] | undefined =>
  first?.unused?.filter((text) => others.every(({ unused }) => unused?.includes(text)));

function trialsMsIn(lane: Log): number {
  const untilMs = (entriesOf(lane, 'end of trials').at(-1) ?? lane.at(-1))?.atMs ?? 0;
  return untilMs - (entriesOf(lane, 'planned')[0]?.atMs ?? untilMs);
}
