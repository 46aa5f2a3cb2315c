/** Stores two lanes as a run would, and joins them. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { composeVerdict } from '../../../../../checkers/index.ts';
import type { RunEvidence } from '../../../../../core/evidence/index.ts';
import { checkersOfLane, firstLane, secondLane } from '../../../../../reports/test-support/lanes.ts';
import { smallInput, smallResult } from '../../../../../reports/test-support/small.ts';
import type { ReportInput } from '../../../../../reports/types.ts';
import { resolveForTest } from '../../../../config/test-support/index.ts';
import { checkLimits, runFiles, secretsOf, sumOfStats } from '../../../../runs/index.ts';
import { countOperations } from '../../../../runs/judge/summary.ts';
import { saveRun } from '../../../../runs/stored/saved-run.ts';
import { addToJournal } from '../../../../trials/index.ts';
import { plainShop } from '../../../../trials/live/test-support/blueprints.ts';
import { exploreSimulated, lostCharge } from '../../../../trials/live/test-support/index.ts';
import { effectsIn } from '../../findings/index.ts';
import { join } from '../join.ts';
import { readPart } from '../part.ts';

const config = resolveForTest();

/** With the files that `harness serve` needs. */
export async function storeRun(input: ReportInput, runDirectory: string): Promise<ReportInput> {
  mkdirSync(runDirectory, { recursive: true });
  for (const name of ['history', 'signals'] as const) {
    const lines = input.evidence[name].map((one) => `${JSON.stringify(one)}\n`);
    writeFileSync(path.join(runDirectory, runFiles[name]), lines.join(''));
  }
  writeFileSync(path.join(runDirectory, 'schedule.json'), '{ "faults": [] }');
  const report = { ...input, run: { ...input.run, runDirectory } };
  await saveRun({ config, report });
  return report;
}

export async function joinedLanes(): Promise<ReportInput> {
  const directory = mkdtempSync(path.join(tmpdir(), 'seamproof-lanes-'));
  const { log } = await exploreSimulated(plainShop, { only: [lostCharge] });
  const effects = { ...effectsIn(log), compared: ['orders'], summed: [], recording: { faults: [] } };
  const stored = async (lane: RunEvidence, folder: string): Promise<ReportInput> => {
    const evidence = { ...lane, effects };
    const own = await composeVerdict(evidence, checkersOfLane, checkLimits);
    const { run, verdict } = smallInput(
      { ...own.checkers, effects: smallResult(), storms: smallResult() },
      { run: { stats: countOperations(lane.history, 60e9, 0), remarks: ['not compared: carts'] } },
    );
    return storeRun({ run, verdict, evidence }, path.join(directory, folder));
  };
  try {
    const [first, second] = [await stored(firstLane(), '.'), await stored(secondLane(), 'lane-2')];
    const base = { ...first, directory, config: {}, checkers: checkersOfLane, secrets: secretsOf(config) };
    addToJournal(base, log);
    const part = await readPart(second.run.runDirectory, 'lane-2');
    const { evidence, verdict } = await join(base, [part], 'lane', { choice: { only: [], skip: [] }, gaps: [] });
    const stats = sumOfStats([first.run.stats, ...(part.stats ? [part.stats] : [])]);
    return { evidence, verdict, run: { ...first.run, stats } };
  } finally {
    rmSync(directory, { recursive: true });
  }
}
