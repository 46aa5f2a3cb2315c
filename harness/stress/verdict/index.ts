/**
 * Judges the recording that a load of version 0.5.0 has stored, for `--rejudge`, `--review` and `--record-known`. That
 * version put all faults on one system, and has recorded whom it blamed. Later runs have a journal instead.
 *
 * 1. `customers.ts` asks the oracle about each customer, and `sums.ts` about what has no owner.
 * 2. `confirm.ts` decides whether a fault is the cause of each harm.
 * 3. `trials.ts` gives that the form of an exploration, which findings, reports, review and known files work on.
 */
import { type EffectFinding, type EffectsEvidence, effectFindingOf } from '../../../core/evidence/effects.ts';
import { type Ending, type Exploration, questionsOf } from '../../../core/evidence/exploration.ts';
import { defined } from '../../../core/util/defined.ts';
import { leavingOut, parseLine, type Rulings, tablesOf } from '../../baseline/index.ts';
import { groupOf, questionsOnVariation } from '../../scheduler/index.ts';
import type { Assessed } from './assessed.ts';
import { confirm } from './confirm.ts';
import { assessCustomers } from './customers.ts';
import { assessOutages } from './outages.ts';
import type { LoadRecording } from './recording.ts';
import { Standards } from './standards.ts';
import { assessSums } from './sums.ts';
import { bestFirst, trialsAndEndings, withTakeoverApart } from './trials.ts';

export type { LoadRecording } from './recording.ts';

export interface JudgedLoad extends EffectsEvidence {
  readonly recording: LoadRecording;
  readonly judged: Exploration;
}

export function judgeLoad(recording: LoadRecording, rulings: Rulings, acceptFile: string): JudgedLoad {
  const { horizonMs, journeys, masks, notCompared, ignored, rejected, doubts, unowned } = recording;
  const strict = new Standards(recording, rulings);
  const controls = assessCustomers(
    { ...recording, customers: recording.customers.filter(({ blame }) => !blame) },
    strict,
  );
  const ofControls = controls.flatMap(({ ending }) => ending ?? []);
  const varying = questionsOnVariation(ofControls, (journey) => strict.baselineOf(journey, 'own'), rulings);
  const standards = new Standards(
    { ...recording, leftOut: [...recording.leftOut, ...varying.map(({ name }) => name)] },
    rulings,
  );
  const customers = assessCustomers(recording, standards);
  const sums = assessSums(recording, customers, standards);
  const all = confirm(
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
  return {
    ...effectFindingOf(ending),
    summary: own.summary,
    ...defined({ customer: customer?.key, fault: blames.length === 1 ? blames[0]?.fault : undefined }),
    ...(uncured.has(customer?.key ?? '') && { isOutage: true }),
  };
}
