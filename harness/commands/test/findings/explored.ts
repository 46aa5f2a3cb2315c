/** An exploration has no load, so its journal is all its evidence. */
import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import type { Exploration } from '../../../../core/evidence/exploration.ts';
import { noEvidence, type RunEvidence } from '../../../../core/evidence/run.ts';
import { messageOf } from '../../../../core/util/message-of.ts';
import { msOf } from '../../../../core/util/nanoseconds.ts';
import { runReporters } from '../../../../reports/index.ts';
import { usualAcceptFile } from '../../../rulings/index.ts';
import {
  judge,
  maskedResults,
  type Run,
  type RunIo,
  runFiles,
  summarize,
  takeRemarks,
  versioned,
} from '../../../runs/index.ts';
import { addToJournal, explorationOf, type Fact, type Log, readJournal } from '../../../trials/index.ts';
import { marked } from './known.ts';

const evidenceOf = ({ config }: Run, exploration: Exploration): RunEvidence => ({
  ...noEvidence,
  workload: config.workload,
  exploration,
});

interface Stopped {
  readonly isByUser: boolean;
  readonly howToGoOn: string;
}

function factsOf({ isByUser, howToGoOn }: Stopped, { reason }: AbortSignal): readonly Fact[] {
  return [{ is: 'doubt', text: `${isByUser ? 'it was stopped' : messageOf(reason)}${howToGoOn}` }];
}

/** Adds the remarks that are left. `stopped`: the run has ended before its last check. */
export async function endJournal(run: Run, ended: Omit<Fact<'ended'>, 'is'>, stopped?: Stopped): Promise<RunEvidence> {
  const { directory, config, clock, remarks } = run;
  const earlier = await readJournal(directory);
  // It may have been stopped while its system started.
  const settings = { horizonMs: 0, acceptFile: config.acceptFile ?? usualAcceptFile };
  const facts: readonly Fact[] = [
    ...(earlier.length === 0 ? [{ is: 'began', settings, held: [] } as const] : []),
    ...takeRemarks(remarks).map(({ text, preventsValid }): Fact => ({ is: preventsValid ? 'doubt' : 'notice', text })),
    ...(stopped ? factsOf(stopped, run.signal) : []),
    { is: 'ended', ...ended },
  ];
  const entries = facts.map((fact) => ({ ...fact, atMs: msOf(clock.now()) }));
  addToJournal(run, entries);
  const exploration = explorationOf([...earlier, ...entries]);
  for (const text of exploration.notices) remarks.add({ text, preventsValid: false });
  return evidenceOf(run, exploration);
}

/** For people and `--since`. The run doesn't count as finished. */
export async function publishSoFar(run: Run, log: Log, { colour, stdout, stderr }: RunIo): Promise<void> {
  const { config, registry, directory: runDirectory, secrets } = run;
  const found = explorationOf(log);
  const doubt = `it is under way, or was killed; then continue with: npx harness explore --resume ${runDirectory}`;
  const exploration = marked({ ...found, doubts: [doubt, ...found.doubts], needs: [] }, secrets);
  const evidence = evidenceOf(run, exploration);
  const judgement = await judge(run, evidence);
  const input = maskedResults({ verdict: judgement.verdict, evidence, run: summarize(run, judgement) }, secrets);
  await writeFile(path.join(runDirectory, runFiles.exploration), `${JSON.stringify(versioned(exploration))}\n`);
  const pages = config.reporters.filter((name) => name === 'html' || name === 'markdown');
  await runReporters(registry.reporters, pages, input, { runDirectory, colour, stdout, stderr });
}
