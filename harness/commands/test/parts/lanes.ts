/** Ends the journal of a run that has been judged, and joins its lanes and the run that it continues. */
import type { RunEvidence } from '../../../../core/evidence/index.ts';
import { checkersOf, type Judgement, type Run } from '../../../runs/index.ts';
import { openJournalOfLoad } from '../../../trials/index.ts';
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
): Promise<Joined | undefined> {
  const { directory, secrets, remarks, clock } = run;
  const { effects, coverage } = evidence;
  if (effects?.judged === undefined) return undefined;
  const isSpoilt =
    thresholds.some(({ crossed }) => crossed) ||
    remarks.all.some(({ preventsValid, kind }) => preventsValid && kind !== 'stopped') ||
    Object.entries(verdict.checkers).some(([name, one]) => one.verdict === 'invalid' && !byTrial.includes(name));
  openJournalOfLoad(directory, secrets)([{ is: 'ended', atMs: clock.now() / 1e6, ...(isSpoilt && { isSpoilt }) }]);
  if (lanes.length === 0 && coverage?.faultsOfParts === undefined) return undefined;
  const base = { directory, evidence: { ...evidence, effects }, verdict, checkers: checkersOf(run), secrets };
  const joined = await join(base, lanes, 'lane');
  for (const text of joined.remarks)
    remarks.add({ text, preventsValid: false, ...(text === joined.inParts && { isAside: true }) });
  return joined;
}
