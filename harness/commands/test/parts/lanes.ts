/** Ends the journal of a run that has been judged, and joins its lanes and the run that it continues. */
import type { RunEvidence } from '../../../../core/evidence/index.ts';
import { judgedIn } from '../../../../core/evidence/run.ts';
import { checkersOf, type Judgement, type Run } from '../../../runs/index.ts';
import { addToJournal, type Fact, type Log, type OtherLane, readJournal, seenFrom } from '../../../trials/index.ts';
import { type Joined, join } from './join.ts';
import type { Part } from './part.ts';

/** What these object to is in the journal, trial by trial. */
const byTrial = ['effects', 'recovery', 'storms'];

/** `undefined`: the run has made all its trials itself. */
export async function joinLanes(
  run: Run,
  evidence: RunEvidence,
  { verdict, thresholds }: Judgement,
  lanes: readonly Part[],
  choice: Fact<'joined'>['choice'],
): Promise<Joined | undefined> {
  const { directory, config, secrets, remarks, clock } = run;
  const { effects, coverage } = evidence;
  if (judgedIn(evidence) === undefined) return undefined;
  const isSpoilt =
    thresholds.some(({ crossed }) => crossed) ||
    remarks.all.some(({ preventsValid, kind }) => preventsValid && kind !== 'stopped') ||
    Object.entries(verdict.checkers).some(([name, one]) => one.verdict === 'invalid' && !byTrial.includes(name));
  if (effects) addToJournal(run, [{ is: 'ended', atMs: clock.now() / 1e6, ...(isSpoilt && { isSpoilt }) }]);
  if (lanes.length === 0 && coverage?.faultsOfParts === undefined) return undefined;
  const base = { directory, config, evidence, verdict, checkers: checkersOf(run), secrets };
  const joined = await join(base, lanes, 'lane', { choice, gaps: [] });
  run.seen.statsOfLanes = lanes.flatMap(({ stats }) => stats ?? []);
  for (const text of joined.remarks)
    remarks.add({ text, preventsValid: false, ...(text === joined.inParts && { isAside: true }) });
  return joined;
}

/** While the lanes are under way. */
export async function logSoFar(
  first: Log,
  lanes: readonly OtherLane[],
  choice: Fact<'joined'>['choice'],
): Promise<Log> {
  // One may be writing a line.
  const logOf = async ({ run, beganAfterMs }: OtherLane): Promise<Log> =>
    seenFrom(first, await readJournal(run).catch(() => []), beganAfterMs);
  const others = (await Promise.all(lanes.map(logOf))).filter((log) => log.some(({ is }) => is === 'planned'));
  return others.length === 0 ? first : [...first, ...others.flat(), { is: 'joined', atMs: 0, choice, gaps: [] }];
}
