/** Judges a run: the verdict of the checkers, the thresholds, and the exit code that follows from both. */
import { type CheckLimits, composeVerdict, doubtOfBaseline } from '../../../checkers/index.ts';
import type { RunEvidence } from '../../../core/evidence/index.ts';
import type { RunVerdict, Verdict } from '../../../core/history/index.ts';
import { defined } from '../../../core/util/defined.ts';
import {
  exitCodeForVerdict,
  exitCodes,
  type JudgedThreshold,
  judgeThresholds,
  worstExitCode,
} from '../../config/index.ts';
import { courseChecker, mindingMistakes, type Remark } from '../remarks.ts';
import type { Run } from '../run.ts';
import { blameMachine } from './busy-machine.ts';

export interface Judgement {
  readonly verdict: RunVerdict;
  readonly thresholds: readonly JudgedThreshold[];
  readonly exitCode: number;
  /** The remark that names the machine as the likely cause, if the run went badly on a busy one. */
  readonly busyMachine?: string;
}

export const checkLimits: CheckLimits = { timeMs: 60_000, memoryBytes: 2 * 1024 ** 3 };

export const checkersOf = ({ config, registry }: Pick<Run, 'config' | 'registry'>): Run['registry']['checkers'] =>
  // All others read the history or the traffic of a load.
  registry.checkers.filter(({ name }) =>
    config.isExploration ? name === 'endings' : config.checkers?.includes(name) !== false,
  );

export async function judge(run: Run, evidence: RunEvidence): Promise<Judgement> {
  const { config, remarks, seen } = run;
  const [wanted, checkers] = [config.checkers, checkersOf(run)];
  const doubt = doubtOfBaseline(evidence);
  // A busy machine can cause this too. It takes nothing from rules that compare nothing, such as fencing.
  if (doubt !== undefined) remarks.add({ text: doubt, preventsValid: false });
  const minding = checkers.map((checker) => mindingMistakes(checker, remarks.all));
  // A node that has died after a fault is a finding, which a team can record as known.
  const judgedRoles = evidence.effects?.judged?.crashes?.map(({ role }) => role) ?? [];
  const isJudged = ({ kind, node }: Remark): boolean =>
    kind === 'node-died' &&
    wanted?.includes('effects') !== false &&
    evidence.nodes.some(({ name, role }) => name === node && judgedRoles.includes(role));
  // An exploration has its remarks in its journal.
  const course = evidence.exploration ? [] : [courseChecker(remarks.all.filter((remark) => !isJudged(remark)))];
  const verdict = await composeVerdict(evidence, [...minding, ...course], checkLimits);
  const thresholds = judgeThresholds(config.thresholds, evidence);
  const exitCode = exitCodeOf(verdict.verdict, config, thresholds, seen.leftovers);
  const wentBadly = verdict.verdict === 'unknown' || doubt !== undefined || thresholds.some(({ crossed }) => crossed);
  // No machine excuses a violation, and a run that was stopped has its reason.
  // Nor does it explain a difference in the stores.
  const hasOwnReason = (verdict.checkers['effects'] ?? verdict.checkers['endings'])?.verdict === 'unknown';
  const needsCause = wentBadly && !hasOwnReason && verdict.verdict !== 'invalid' && !run.signal.aborted;
  return { verdict, thresholds, exitCode, ...defined({ busyMachine: needsCause ? blameMachine(run) : undefined }) };
}

export const exitCodeOf = (
  verdict: Verdict,
  config: Run['config'],
  thresholds: readonly Pick<JudgedThreshold, 'crossed'>[],
  leftovers: readonly string[] = [],
): number =>
  worstExitCode([
    exitCodeForVerdict(verdict, config),
    ...(thresholds.some(({ crossed }) => crossed) ? [exitCodes.threshold.code] : []),
    ...(leftovers.length > 0 ? [exitCodes.leftovers.code] : []),
  ]);
