/** One verdict for a run and other parts of its plan. Only that run has a timeline and graphs. */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { type Checker, composeVerdict } from '../../../../checkers/index.ts';
import { alarmsAmong } from '../../../../checkers/signals/index.ts';
import { allPassed, storms } from '../../../../checkers/storms/index.ts';
import type { Coverage, CoverageEntry } from '../../../../core/evidence/coverage.ts';
import type { EffectsEvidence } from '../../../../core/evidence/effects.ts';
import type { RunEvidence } from '../../../../core/evidence/index.ts';
import type { PartHistory } from '../../../../core/evidence/run.ts';
import type { CheckResult, RunVerdict } from '../../../../core/history/index.ts';
import type { Secrets } from '../../../../core/secrets/index.ts';
import type { SchedulePlan } from '../../../../nemesis/index.ts';
import type { ResolvedConfig } from '../../../config/index.ts';
import { checkLimits, mindingMistakes, runFiles } from '../../../runs/index.ts';
import { addToJournal, entriesOf, explorationOf, type Fact, type Log } from '../../../trials/index.ts';
import { effectsIn, idOfStorm, type NamedFaults, storedViolationsIn, type Violation } from '../findings/index.ts';
import { withFiguresOfWhole } from './figures.ts';
import { logOfPart, type Part } from './part.ts';

export interface Base {
  /** Its journal and its schedule get those of the parts. */
  readonly directory: string;
  readonly config: Pick<ResolvedConfig, 'isExploration'>;
  readonly evidence: RunEvidence;
  readonly verdict: RunVerdict;
  /** Those that the run asks. */
  readonly checkers: readonly Checker[];
  readonly secrets: Secrets;
}

export interface Joined extends Pick<Base, 'evidence' | 'verdict'> {
  /** What the checkers of the parts have found. The endings have none of those yet. */
  readonly violations: readonly Violation[];
  readonly remarks: readonly string[];
  /** The one of them that says how many parts there were. */
  readonly inParts: string;
}

/** They judge the whole from its journal and its coverage. Any other has judged each part by itself. */
const ofWhole = ['effects', 'endings', 'efficacy', 'recovery'];

/** `whole`: all such parts should be here now, and have made the trials of `choice`. `gaps`: why not, as clauses. */
export async function join(
  base: Base,
  parts: readonly Part[],
  whole: NonNullable<CoverageEntry['elsewhere']>,
  { choice, gaps }: Omit<Fact<'joined'>, 'is'>,
): Promise<Joined> {
  const { directory, evidence: own, secrets } = base;
  addToJournal(base, [...parts.flatMap(entriesOfPart), { is: 'joined', atMs: 0, choice, gaps }]);
  if (own.effects) joinSchedules(path.join(directory, runFiles.schedule), parts);
  // From the file, so that names have the same masks in all parts.
  const log = await logOfPart(directory);
  const histories = [...(own.parts ?? []), ...parts.flatMap((part) => historiesOf(part, own))];
  const evidence = {
    ...own,
    ...(histories.length > 0 && { parts: histories }),
    ...(own.effects ? { effects: joinedEffects(own.effects, parts, log) } : { exploration: explorationOf(log) }),
    ...(own.coverage && { coverage: joinedCoverage(secrets.shown(own.coverage), parts, whole) }),
  };
  const earlier = entriesOf(log, 'began').flatMap(({ proofs = [] }) => proofs.map(({ results = {} }) => results));
  const inParts = `the plan was made in ${parts.length + 1} ${whole}s; the graphs are those of the first`;
  const ofStorms = [base.verdict.checkers, ...parts.map(({ verdict }) => verdict?.checkers), ...earlier].flatMap(
    (results) => results?.[storms.name] ?? [],
  );
  return {
    evidence,
    verdict: await joinedVerdict({ ...base, evidence }, parts.map(resultsOf), earlier, ofStorms),
    violations: parts.flatMap(({ effects }) => (effects?.judged ? storedViolationsIn(effects.judged) : [])),
    inParts,
    remarks: [...(own.effects && parts.length > 0 ? [inParts] : []), ...explorationOf(log).notices],
  };
}

/** Samples are too many to keep, so only their alarms are. Those of a shard's lanes are known already. */
function historiesOf({ name, histories = [], signals = [] }: Part, first: RunEvidence): readonly PartHistory[] {
  return histories.map((one) =>
    one.part === name && signals.length > 0 ? { ...one, alarms: alarmsAmong(signals, first) } : one,
  );
}

function joinedEffects(own: EffectsEvidence, parts: readonly Part[], log: Log): EffectsEvidence {
  const ofParts = parts.flatMap(({ effects }) => effects ?? []);
  const compared = [...new Set([own, ...ofParts].flatMap((one) => one.compared))];
  return {
    ...own,
    ...effectsIn(log),
    compared,
    summed: own.summed.filter((table) => !compared.includes(table)),
    recording: { faults: [...(own.recording as NamedFaults).faults, ...parts.flatMap((part) => part.named)] },
    ...(ofParts.some(({ isAfterMistake }) => isAfterMistake) && { isAfterMistake: true as const }),
  };
}

function joinSchedules(file: string, parts: readonly Part[]): void {
  const own = JSON.parse(readFileSync(file, 'utf8')) as SchedulePlan;
  const listed = new Set(own.faults.map(({ trial }) => trial));
  const more = parts.flatMap(({ schedule }) => schedule).filter(({ trial }) => trial && !listed.has(trial));
  const faults = [...new Map(more.map((one) => [one.trial, one])).values(), ...own.faults];
  writeFileSync(file, `${JSON.stringify({ ...own, faults }, undefined, 2)}\n`);
}

/** Each part has planned for itself, so they may differ in what is due. The stricter one is right. */
const states: readonly CoverageEntry['state'][] = ['hit', 'not hit', 'does not apply', 'left out'];
const rankOf = ({ state, elsewhere }: CoverageEntry): number => states.indexOf(state) + Number(elsewhere !== undefined);

/**
 * Where a job begins and ends depends on timing, so shards may differ in its pauses. But one shard has all pauses of a
 * service, and its plan for them is as good as that of a single run.
 */
const pausedIn = ({ name, nemesis }: CoverageEntry): string | undefined =>
  nemesis === 'pause-leader' ? /: pause-leader ([^\s>]+)>/.exec(name)?.[1] : undefined;

function joinedCoverage(own: Coverage, parts: readonly Part[], whole: CoverageEntry['elsewhere']): Coverage {
  // A further lane has had no load, and so takes storms for impossible.
  const isOfLoad = ({ name, nemesis, state }: CoverageEntry): boolean =>
    name === nemesis && state === 'does not apply' && own.entries.some((one) => one.nemesis === nemesis);
  const others = parts.flatMap(({ entries }) => entries).filter((entry) => !isOfLoad(entry));
  const all = Map.groupBy([...own.entries, ...others], ({ name }) => name);
  const paused = new Set([...own.entries, ...others].filter(({ state }) => state === 'hit').map(pausedIn));
  const entries = [...all.values()].map((same): CoverageEntry => {
    const best = same.toSorted((a, b) => rankOf(a) - rankOf(b))[0] as CoverageEntry;
    const { elsewhere, ...entry } = best;
    const isOrphan = elsewhere === 'lane' || (elsewhere !== undefined && whole === 'shard');
    if (!isOrphan) return best;
    return elsewhere === 'shard' && pausedIn(best) !== undefined && paused.has(pausedIn(best))
      ? {
          ...entry,
          state: 'does not apply',
          why: 'the shard that pauses that service has seen its jobs take another course',
        }
      : { ...entry, state: 'not hit', why: `the ${elsewhere} that it belongs to did not run it` };
  });
  return { ...own, entries, faultsOfParts: [...(own.faultsOfParts ?? []), ...parts.flatMap(({ faults }) => faults)] };
}

/**
 * Once the known file or the accept file changes, `recovery` is asked again, and sees only the first part's history.
 */
function entriesOfPart(part: Part): Log {
  if ((resultsOf(part)['recovery']?.verdict ?? 'valid') === 'valid') return part.log;
  return [...part.log, { is: 'doubt', atMs: 0, text: 'another part of the plan has not seen its system recover' }];
}

type Results = RunVerdict['checkers'];

function resultsOf({ name: part, verdict, effects }: Part): Results {
  // An outage is judged with the whole, since a team may know of it.
  const hasOutage = effects?.findings.some(({ isOutage }) => isOutage);
  const own = Object.entries(verdict?.checkers ?? {}).filter(
    ([name]) => !ofWhole.includes(name) || (name === 'recovery' && !hasOutage),
  );
  return Object.fromEntries(
    own.map(([name, { violations: _, ...result }]) => {
      // Positions and times are those of another history.
      const evidence = result.evidence.map(({ operations, traffic, data = {}, ...rest }) =>
        name === storms.name && rest.kind === 'violation' ? { ...rest, data: { ending: idOfStorm(data) } } : rest,
      );
      const isGeneral = result.verdict === 'valid' && name !== 'signals';
      return [name, { ...result, evidence, summary: isGeneral ? result.summary : `In ${part}: ${result.summary}` }];
    }),
  );
}

const gravityOf = ({ verdict }: CheckResult): number => ['valid', 'unknown', 'invalid'].indexOf(verdict);

async function joinedVerdict(
  { evidence, verdict, checkers }: Base,
  ofParts: readonly Results[],
  earlier: readonly Results[],
  ofStorms: readonly CheckResult[],
): Promise<RunVerdict> {
  const mistakes = evidence.effects?.isAfterMistake
    ? [{ text: '', preventsValid: true, preventsInvalid: true as const }]
    : [];
  const again = checkers.filter(({ name }) => ofWhole.includes(name)).map((one) => mindingMistakes(one, mistakes));
  const results = { ...verdict.checkers, ...(await composeVerdict(evidence, again, checkLimits)).checkers };
  for (const [name, result] of [...ofParts, ...earlier].flatMap((one) => Object.entries(one))) {
    const own = results[name];
    // The signals of all parts are judged by the thresholds of the first.
    if (own === undefined || (name !== 'signals' && gravityOf(result) > gravityOf(own))) results[name] = result;
  }
  const shown = results[storms.name];
  const ofFirst = verdict.checkers[storms.name];
  if (shown?.verdict === 'valid' && ofStorms.length > 1) results[storms.name] = allPassed(shown, ofStorms);
  // The report draws its storm from what the first part has measured.
  else if (shown && ofFirst && shown !== ofFirst)
    results[storms.name] = { ...shown, evidence: [...shown.evidence, ...ofFirst.evidence] };
  const counted = await withFiguresOfWhole(results, [verdict.checkers, ...ofParts], evidence, checkers);
  const settled = Object.entries(counted).map(([name, result]): Checker => {
    const isOfRun = name === 'course' || checkers.find((one) => one.name === name)?.subject === 'run';
    return { name, question: result.question, ...(isOfRun && { subject: 'run' }), check: () => result };
  });
  const idle = Object.entries(verdict.notExercised ?? {}).filter(([name]) => !(name in results));
  return { ...(await composeVerdict(evidence, settled, checkLimits)), notExercised: Object.fromEntries(idle) };
}
