/** Makes a crowd, sees whether the system still serves afterwards, and writes what was not allowed into the log. */

import {
  deviationsIn,
  isOpen,
  type JudgedEnding,
  judgementIn,
  loadObservation,
  type Observation,
  refundsTwice,
  storeObservation,
} from '../../../../../checkers/effects/index.ts';
import { subjectOf } from '../../../../../core/evidence/effects.ts';
import {
  type Ending,
  type PlacedFailure,
  type Trial,
  wouldBeInvalid,
} from '../../../../../core/evidence/exploration.ts';
import { defined } from '../../../../../core/util/defined.ts';
import { sortedByRanks } from '../../../../../core/util/sorted-by-ranks.ts';
import { type Learned, learnSideEffects } from '../../../../learn/index.ts';
import { entriesOf, type Fact, type Harm, sortOf, standingIn } from '../../../verdict/index.ts';
import {
  type CrowdAttempt,
  type CrowdLook,
  type CrowdOutcome,
  type JudgedCustomer,
  outcomeOfCrowd,
  readLateChanges,
  recordEnds,
  type Task,
} from '../../attempt/index.ts';
import { learnTokens } from '../bookkeeping.ts';
import type { Lane } from '../lane.ts';
import { withoutFaults } from '../noise-controls.ts';
import { isServed, type Patience, probe, probeSuspects } from '../suspects.ts';

export interface Crowded extends Omit<CrowdOutcome, 'judge'> {
  readonly look: CrowdLook;
  readonly harms: readonly Harm[];
  /** Later customers are served as usual. Otherwise the copy must be replaced. */
  readonly isWell: boolean;
  /** The same stores, once more is left out. */
  lookAgain(): Promise<Pick<Crowded, 'look' | 'harms'>>;
  /** Of a later look at some of its customers. */
  harmsOf(look: CrowdLook): Promise<readonly Harm[]>;
}

/** `trial`: the name under which its harms and crashes are kept, unless a customer has a trial of its own. */
export async function* makeAndLook(lane: Lane, attempt: CrowdAttempt, trial: string): Task<Crowded> {
  const { instances } = lane;
  // What the trials before have broken must not be taken for the work of this crowd.
  if (lane.suspects.length > 0) yield* probeSuspects(lane, instances.journeys);
  lane.suspects = [];
  const outcome = yield* outcomeOfCrowd({
    ...attempt,
    trial: attempt.purpose === 'group' ? 'a group of faults' : trial,
  });
  const context = await instances.open();
  await recordEnds(context, attempt.purpose === 'group' ? undefined : trial);
  if (outcome.faults.some(({ name }) => /^(?:pause|partition)/.test(name))) context.instance.wasPaused = true;
  const { strays } = outcome.judge().observed;
  for (const { node } of outcome.ends) await learnSideEffects(context, { does: 'kill', node }, strays);
  await readLateChanges(context);
  const patience =
    attempt.purpose === 'storm' ? { trial, isWaitedOut: outcome.faults.some((one) => one.hasLasted) } : {};
  const outage = attempt.hasFaults ? yield* outageAfter(lane, strays, patience) : undefined;
  const lookAgain: Crowded['lookAgain'] = async () => {
    const look = outcome.judge();
    for (const one of [...look.customers, ...look.ofAll]) lane.recorder.noticeTraces(one);
    return { look, harms: await harmsIn(lane, outcome, look, trial, outage) };
  };
  const harmsOf: Crowded['harmsOf'] = (look) => harmsIn(lane, outcome, look, trial, undefined);
  const isWell = outage === undefined && context.instance.isWhole;
  return { ...outcome, ...(await lookAgain()), lookAgain, harmsOf, isWell };
}

/** `strays`: what the crowd has changed that no customer explains. A fence is among those after a takeover. */
async function* outageAfter(
  lane: Lane,
  strays: CrowdLook['observed']['strays'],
  patience: Patience,
): Task<JudgedEnding | undefined> {
  for (const learned of lane.instances.journeys) {
    const first = yield* withoutFaults(lane, learned, 'probe');
    const hasLearned = await learnTokens(lane, learned, first, strays);
    // A check of all customers would fail for every later one too.
    if (first.finding?.hasFailedCheck && first.compared.told === 'success') return first.finding;
    if (isServed(first) && !hasLearned) continue;
    // The outage belongs to no customer of the crowd.
    const stuck = yield* probe(lane, learned, { ...first, seen: usualOf(learned, first.seen) }, patience);
    if (stuck !== undefined) return stuck.finding;
  }
  return undefined;
}

const usualOf = (
  { name, steps, states }: Learned,
  { judgedBy, bookkeeping }: Partial<Observation> = {},
): Observation => ({
  ...{ journey: name, steps, effects: states.at(-1) ?? [] },
  ...defined({ judgedBy, bookkeeping }),
});

/** Each story reads all the traffic of the run. */
const storiesMax = 5;

async function harmsIn(
  lane: Lane,
  { crowd, faults, beganMs }: CrowdOutcome,
  { customers, ofAll, observed }: CrowdLook,
  trial: string,
  outage: JudgedEnding | undefined,
): Promise<readonly Harm[]> {
  const { system } = (await lane.instances.open()).instance;
  const all: readonly Partial<JudgedCustomer>[] = [...customers, ...ofAll, { finding: outage }];
  const found = all.flatMap(({ finding, customer }) => (finding ? { finding, customer } : []));
  const simplest = sortedByRanks(found, ({ finding, customer }) => [
    Number(!wouldBeInvalid(finding)),
    Number(customer === undefined),
    finding.with.length + finding.without.length,
  ]);
  const harms: Harm[] = [];
  const told = new Set<string>();
  for (const same of Map.groupBy(simplest, ({ finding }) => finding.id).values()) {
    const [{ finding, customer }] = same as [(typeof same)[number]];
    const aimed = faults.find((fault) => customer !== undefined && fault.customer === customer.key);
    const name = aimed?.name ?? trial;
    const key = customer?.key ?? '';
    const example = {
      ...defined({ fault: (aimed ?? (faults.length === 1 ? faults[0] : undefined))?.id }),
      words: [...(observed.words.get(key) ?? [])],
      writes: crowd.writesOf(key, finding.harmed?.table ?? '').map(({ receivedAt }) => receivedAt),
    };
    const { id, kind, summary, harmed } = finding;
    const subject =
      customer &&
      subjectOf({ kind, summary, ...example, ...defined({ table: harmed?.table }), ending: id }, customer, []);
    const isTold = subject !== undefined && isOpen(finding) && !told.has(sortOf(finding)) && told.size < storiesMax;
    if (isTold) told.add(sortOf(finding));
    const ending: Ending = {
      ...judgementIn(finding),
      ...lane.repeat({ name, journey: finding.journey }),
      ...{ trial: name, retries: false, foundAfterMs: beganMs, customers: same.filter((one) => one.customer).length },
      ...defined({ customer: customer?.key, story: isTold ? await system.storyOf(subject) : undefined }),
    };
    harms.push({ ending, example });
  }
  return harms;
}

export function recordCrowd(
  { recorder, unserved }: Lane,
  purpose: Fact<'crowded'>['purpose'],
  { crowd, look, faults, isWell, judgeNow, harmsOf }: Crowded,
  { trials = [], inDoubt = [], harms = [] }: Partial<Fact<'crowded'>> = {},
): void {
  const customers = look.customers.map(({ customer: { key, journey, from, to, outcome } }) => ({
    ...{ key, journey, from, to, outcome },
    ...defined({ lastWriteAt: crowd.lastSeenAt.get(key) }),
  }));
  const hits = faults.flatMap(({ id, name, failure, missed }) => (missed === undefined ? { id, name, failure } : []));
  // An entry of its own, so that the crowd is repeated for these harms too.
  const recordLater = async (now: CrowdLook): Promise<void> =>
    recorder.add({ is: 'crowded', purpose, customers: [], trials, inDoubt, harms: await harmsOf(now), faults: hits });
  const later = { judgeNow, onDoubled: purpose === 'group' ? undefined : recordLater };
  if (trials.length > 0 && isWell) unserved.addCrowd(entriesOf(recorder.log, 'crowded').length, purpose, look, later);
  recorder.add({ is: 'crowded', purpose, customers, trials, inDoubt, harms, faults: hits });
}

/** An attempt that a crowd has made for this trial. Returns its number. */
export function recordAttempt(
  { recorder }: Lane,
  trial: string,
  seen: Observation,
  observed: Pick<Fact<'observed'>, 'beganMs' | 'suspects'> & Partial<Fact<'observed'>>,
  faults: readonly string[] = [],
): number {
  const attempt = entriesOf(recorder.log, 'attempted').length + 1;
  recorder.add({ is: 'attempted', attempt, purpose: 'crowd', trial, seen: storeObservation(seen), faults });
  recorder.add({ ...observed, is: 'observed', attempt, trial, retries: false });
  return attempt;
}

export function recordTry({ recorder }: Lane, trial: string, ms: number, missed?: string): void {
  const facts = { retries: false, isDisturbed: false, mayRetry: false, isAged: false };
  recorder.add({ is: 'tried', trial, ms, ...facts, ...defined({ missed }) });
}

type Cause = Pick<Trial, 'name' | 'journey' | 'failures'>;

/** For faults that were no trial of the plan. */
export function recordAsMade({ recorder }: Lane, cause: Cause): void {
  const planned = entriesOf(recorder.log, 'planned').flatMap(({ trials }) => trials);
  const trial = { ...cause, status: 'made', isRequired: false, endings: [], tries: 1, reached: 1 } as const;
  if (!planned.some((one) => one.trial.name === cause.name)) recorder.add({ is: 'planned', trials: [{ trial }] });
}

/** Makes it an ending, of its own trial or of this one. */
export function recordHarm(lane: Lane, { ending, example }: Harm, cause?: Omit<Cause, 'journey'>): void {
  const name = cause?.name ?? ending.trial;
  if (cause !== undefined) recordAsMade(lane, { ...cause, journey: ending.journey });
  const observed = { beganMs: ending.foundAfterMs, suspects: [], isFinal: true, example } as const;
  recordAttempt(lane, name, loadObservation(ending), { ...observed, ending: { ...ending, trial: name } });
}

/** A failure at no seam of a journey. */
export const unplaced = (failure: string, inWords: string, to = ''): PlacedFailure => ({
  failure,
  inWords,
  seam: { from: '', to, request: '' },
});

/** No fault is to blame for it, so a person must judge it, unless it is a second refund. */
export async function recordWithoutFaults(lane: Lane, harm: Harm, hasRecurred = false): Promise<void> {
  const { oracle } = await lane.instances.open();
  const { ending } = harm;
  const seen = loadObservation(ending);
  const { finding } = oracle.assess({ ...seen, crowd: { ...seen.crowd, withoutFaults: deviationsIn(ending) } });
  const excused = { ...ending, ...(finding && judgementIn(finding)), summary: ending.summary };
  const earlier = standingIn(lane.recorder.log).some((one) => sortOf(one.ending) === sortOf(excused));
  const isAgain = refundsTwice(finding) && (hasRecurred || earlier || (ending.customers ?? 0) > 1);
  const proof = isAgain ? cameAgain : { isConfirmed: excused.ruling?.is === 'rejected' };
  recordHarm(lane, { ...harm, ending: { ...excused, ...proof } }, noFaultOf(ending.journey));
}

export const cameAgain = { isConfirmed: true, confirmedBy: 'it came again without any fault' } as const;

export const noFaultOf = (journey: string): Omit<Cause, 'journey'> => ({
  name: `${journey}: no fault`,
  failures: [unplaced('none', 'no fault is injected')],
});
