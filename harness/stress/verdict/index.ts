/**
 * Judges the recording of a run under load with the explorer's oracle. It is pure, so a run calls it at each look, and
 * `harness test --rejudge` once the accept file has changed.
 *
 * 1. `customers.ts` asks the oracle about each customer, and `sums.ts` about what has no owner.
 * 2. `confirm.ts` decides whether a fault is the cause of each harm.
 * 3. `trials.ts` gives that the form of an exploration, which findings, reports, review and known files work on.
 */
import type { EffectFinding, EffectsEvidence } from '../../../core/evidence/effects.ts';
import { type Ending, type Exploration, questionsOf, wouldBeInvalid } from '../../../core/evidence/exploration.ts';
import { defined } from '../../../core/util/defined.ts';
import { leavingOut, parseLine, type Rulings, tablesOf } from '../../baseline/index.ts';
import type { Assessed } from './assessed.ts';
import { confirm, type Experiment } from './confirm.ts';
import { assessCustomers } from './customers.ts';
import { assessOutages, unwellAmong } from './outages.ts';
import { groupOf, type LoadRecording } from './recording.ts';
import { Standards } from './standards.ts';
import { assessSums } from './sums.ts';
import { bestFirst, trialsAndEndings, withTakeoverApart } from './trials.ts';
import { questionsOnVariation } from './variation.ts';

export * from './recording.ts';
export { unplaced } from './trials.ts';

export interface JudgedLoad extends EffectsEvidence {
  readonly recording: LoadRecording;
  readonly judged: Exploration;
}

/** What a run that is under way needs besides. */
export interface SoFar {
  readonly experiments: readonly Experiment[];
  /** The customers who were not served, or lack some of their work. */
  readonly unwell: ReadonlySet<string>;
}

/** Spares the looks of one run from judging the same sighting again. */
export type Memo = Map<string, Standards>;

export function judgeLoad(recording: LoadRecording, rulings: Rulings, acceptFile: string): JudgedLoad {
  const { experiments: _, unwell: __, ...judged } = judgeSoFar(recording, rulings, acceptFile);
  return judged;
}

export function judgeSoFar(
  recording: LoadRecording,
  rulings: Rulings,
  acceptFile: string,
  memo: Memo = new Map(),
): JudgedLoad & SoFar {
  const { horizonMs, journeys, masks, notCompared, ignored, rejected, doubts, unowned } = recording;
  const standardsWithout = (leftOut: readonly string[]): Standards => {
    const known = memo.get(leftOut.join()) ?? new Standards({ ...recording, leftOut }, rulings);
    memo.set(leftOut.join(), known);
    return known;
  };
  const strict = standardsWithout(recording.leftOut);
  const controls = recording.customers.filter(({ blame }) => blame === undefined);
  const varying = questionsOnVariation(assessCustomers({ ...recording, customers: controls }, strict), strict, rulings);
  const standards = standardsWithout([...recording.leftOut, ...varying.map(({ name }) => name)]);
  const customers = assessCustomers(recording, standards);
  const sums = assessSums(recording, customers, standards);
  const { assessed: all, experiments } = confirm(
    [
      ...customers,
      ...sums.assessed,
      ...assessCrashes(recording, standards, rulings),
      ...assessOutages(recording, standards),
      ...assessOverwrites(recording, standards),
      ...assessOrphans(recording, standards),
    ].map((one) => withTakeoverApart(one, recording)),
    recording,
  );
  const uncured = new Set(recording.outages.flatMap(({ cure, victims }) => (cure ? [] : victims)));
  const judged: Exploration = {
    ...{ horizonMs, journeys, masks, notCompared, ignored, rejected, doubts, acceptFile },
    ...trialsAndEndings(all, recording),
    isUnderLoad: true,
    questions: [...recording.questions, ...sums.questions, ...varying].filter(({ name }) => !rulings.isIgnored(name)),
    crashes: [...new Map(recording.crashes.map(({ crash }) => [crash.id, crash])).values()],
    failures: [],
    notices: [],
    trialsMs: 0,
  };
  const endings = new Map(judged.endings.map((ending) => [ending.id, ending]));
  const usual = leavingOut(
    journeys.flatMap(({ name }) => standards.baselineOf(name, 'whole').done).filter(({ kind }) => kind !== 'cache'),
    standards.isLeftOut,
  );
  return {
    horizonMs,
    customers: recording.customers.map(({ key, journey, from, to, outcome, lastWriteAt }) => ({
      ...{ key, journey, from, to, outcome },
      ...defined({ lastWriteAt }),
    })),
    findings: bestFirst(
      all.filter(({ ending }) => ending),
      recording,
    ).flatMap((one) => entryOf(one, endings.get(one.ending?.id ?? ''), uncured)),
    compared: tablesOf(usual.filter((one) => !unowned.includes(groupOf(one)))),
    summed: tablesOf(usual.filter((one) => unowned.includes(groupOf(one)))),
    doubts: [...doubts, ...questionsOf(judged).map(({ text }) => text)],
    recording,
    judged,
    experiments,
    unwell: unwellAmong(all, recording),
  };
}

function assessCrashes(
  { crashes, journeys }: LoadRecording,
  standards: Standards,
  { forbidsCrashes }: Rulings,
): readonly Assessed[] {
  return journeys.slice(0, 1).flatMap(({ name: journey }) =>
    crashes.map(({ crash: { id, role }, isForGood, fault }): Assessed => {
      const { finding } = standards.assessUsual(
        journey,
        isForGood ? { died: [role] } : { crashed: forbidsCrashes ? [role] : [] },
      );
      return { journey, blames: [{ fault, is: 'exposed' }], ending: finding, suspects: [], crash: id };
    }),
  );
}

/** These are facts of a pause, whether or not its requests have named a customer. */
function assessOverwrites({ faults, journeys }: LoadRecording, standards: Standards): readonly Assessed[] {
  return faults.flatMap(({ id, journey = journeys[0]?.name, overwritten: all = [] }): Assessed | [] => {
    const overwritten = all.filter((name) => !standards.isLeftOut(name));
    if (journey === undefined || overwritten.length === 0) return [];
    const { finding } = standards.assessUsual(journey, { overwritten });
    return { journey, blames: [{ fault: id, is: 'hit' }], ending: finding, suspects: [] };
  });
}

/** As if one customer had that row besides its own. */
function assessOrphans({ orphans = [], faults }: LoadRecording, standards: Standards): readonly Assessed[] {
  return orphans.map(({ journey, kind, usual }): Assessed => {
    const row = { ...parseLine(usual), kind };
    const { finding, suspects } = standards.assessUsual(journey, {
      effects: [...standards.baselineOf(journey, 'whole').done, ...leavingOut([row], standards.isLeftOut)],
      crowd: { ownerless: [row.table] },
    });
    return { journey, blames: faults.map(({ id }) => ({ fault: id, is: 'exposed' })), ending: finding, suspects };
  });
}

/** Its entry among the `findings` of `effects.json`, unless it is accepted. */
function entryOf(
  { customer, blames, ending: own }: Assessed,
  ending: Ending | undefined,
  uncured: ReadonlySet<string>,
): EffectFinding | [] {
  if (own === undefined || ending === undefined || ending.ruling?.is === 'accepted') return [];
  const { id, kind, harmed, fix, ruling, excuses, acceptance } = ending;
  return {
    ending: id,
    kind,
    summary: own.summary,
    ...defined({ table: harmed?.table, column: harmed?.column, customer: customer?.key, fix, acceptance }),
    ...defined({ fault: blames.length === 1 ? blames[0]?.fault : undefined }),
    ...(ruling ? { isRejected: true } : defined({ excuse: excuses?.[0]?.because })),
    ...(wouldBeInvalid(ending) && !ending.isConfirmed && { excuse: 'no repeat of its fault has confirmed that' }),
    ...((kind === 'stuck' || uncured.has(customer?.key ?? '')) && { isOutage: true }),
  };
}
