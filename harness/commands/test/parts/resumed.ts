/** `--resume`: the trials that an earlier run has passed. It may have been stopped, or killed. */
import { readdirSync } from 'node:fs';
import path from 'node:path';
import type { Rulings } from '../../../../checkers/effects/index.ts';
import type { Question, Trial } from '../../../../core/evidence/exploration.ts';
import { type ExploreOptions, isWholeName } from '../../../plan/index.ts';
import { type PreparedRun, readNodeLogs } from '../../../runs/index.ts';
import { entriesOf, type Log, lanesIn, type Proof, stillHeldIn } from '../../../trials/index.ts';
import { inPart } from '../findings/index.ts';
import { foldersOf, logOfPart } from './part.ts';

export interface Resumed {
  readonly done: readonly Trial[];
  readonly proofs: readonly Proof[];
  /** Those that its trials have raised, and that the trials which are left may not raise again. */
  readonly questions: readonly Question[];
  readonly isOfOtherCode: boolean;
}

interface Now {
  readonly rulings: Rulings;
  readonly acceptFile: string;
  readonly code: string | undefined;
}

export async function readResumed(
  directory: string,
  { target, config }: PreparedRun,
  { rulings, acceptFile, code }: Now,
): Promise<Resumed> {
  const own = await logOfPart(directory);
  const unjoined = own.some(({ is }) => is === 'joined') ? [] : foldersOf(directory, 'lane');
  const runs = [{ run: directory, log: own }];
  for (const lane of unjoined) {
    const run = path.join(directory, lane, 'latest');
    runs.push({ run, log: await logOfPart(run, lane) });
  }
  const planned = runs.filter((one) =>
    one.log.some((entry) => entry.is === 'planned' || (entry.is === 'began' && entry.held.length > 0)),
  );
  const log = planned.flatMap((one) => one.log);
  const isOfOtherCode = (entriesOf(own, 'began')[0]?.code ?? code) !== code;
  // No checker has read the output of a run that was killed, and no threshold its measures.
  const killed = planned.filter((one) => !one.log.some(({ is }) => is === 'ended'));
  let isClean = log.length > 0 && !isOfOtherCode && !entriesOf(log, 'ended').some(({ isSpoilt }) => isSpoilt);
  isClean &&= killed.length === 0 || config.thresholds.length === 0;
  for (const { run } of config.isExploration ? [] : killed)
    for (const copy of ['', ...foldersOf(run, 'copy')]) {
      const { output } = await readNodeLogs(path.join(run, copy), target);
      isClean &&= output.every(({ counts }) => Object.keys(counts).length === 0);
    }
  const proofs = new Map(
    lanesIn(log)
      .flatMap(proofsIn)
      .map((proof) => [proof.trial, proof]),
  );
  for (const { trial } of entriesOf(log, 'refuted')) proofs.delete(trial);
  // An exploration has no coverage that would need the proof of a fault.
  const isProven = ({ name }: Trial): boolean => config.isExploration ?? proofs.has(name);
  const done = isClean ? stillHeldIn(log, rulings, acceptFile).filter(isProven) : [];
  const asked = done.length === 0 ? [] : entriesOf(log, 'question').filter(({ name }) => !rulings.isIgnored(name));
  const questions = asked.map(({ name, text }) => ({ name, text }));
  return { done, proofs: [...proofs.values()], questions, isOfOtherCode };
}

function proofsIn(lane: Log): readonly Proof[] {
  const { part, proofs = [] } = entriesOf(lane, 'began')[0] ?? {};
  const name = part === undefined ? 'earlier' : inPart('earlier', part);
  return [...proofs, ...entriesOf(lane, 'proven')].map(({ trial, faults, results }) => ({
    trial,
    faults: faults.map((fault) => ({ ...fault, id: inPart(name, fault.id) })),
    ...(results && { results }),
  }));
}

const earlierRunsMax = 20;

/** The runs whose lessons may do for the run in `directory`, the best first. */
export function runsToLearnFrom(
  directory: string,
  { only, changed }: ExploreOptions,
  resumed?: string,
): readonly string[] {
  if (resumed !== undefined) return [resumed];
  // Lessons have the marks of the change that they were learned for.
  if (only.length === 0 || !only.every(isWholeName) || changed !== undefined) return [];
  const runs = path.dirname(directory);
  const names = readdirSync(runs, { withFileTypes: true }).flatMap((one) => (one.isDirectory() ? one.name : []));
  return names
    .sort()
    .slice(-earlierRunsMax)
    .reverse()
    .map((name) => path.join(runs, name));
}
