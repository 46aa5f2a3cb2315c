/** A part of a plan as its directory has it, with its name before the ids of its faults. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { Coverage } from '../../../../core/evidence/coverage.ts';
import { faultsOfWhole } from '../../../../core/evidence/coverage.ts';
import type { EffectsEvidence } from '../../../../core/evidence/effects.ts';
import type { FaultRecord, SignalSample } from '../../../../core/evidence/index.ts';
import type { PartHistory } from '../../../../core/evidence/run.ts';
import { type Operation, type RunVerdict, readHistory } from '../../../../core/history/index.ts';
import { defined } from '../../../../core/util/defined.ts';
import type { PlannedFault, SchedulePlan } from '../../../../nemesis/index.ts';
import type { RunSummary } from '../../../../reports/index.ts';
import { readEffects, readStoredSignals, runFiles } from '../../../runs/index.ts';
import { type Log, type OtherLane, readJournal, seenFrom } from '../../../trials/index.ts';
import { inPart, type NamedFaults } from '../findings/index.ts';

export interface Part {
  readonly name: string;
  /** Empty if it has ended before it had learned anything. */
  readonly log: Log;
  /** These two are absent if it has not finished. */
  readonly verdict: RunVerdict | undefined;
  readonly effects: EffectsEvidence | undefined;
  readonly entries: Coverage['entries'];
  readonly faults: readonly FaultRecord[];
  readonly named: NamedFaults['faults'];
  readonly schedule: readonly PlannedFault[];
  /** Its own, and those of its lanes. Like the next two, absent unless it has finished a load. */
  readonly histories?: readonly PartHistory[];
  readonly signals?: readonly SignalSample[];
  readonly stats?: RunSummary['stats'];
}

interface StoredRun {
  readonly summary: RunSummary;
  readonly evidence: Pick<PartHistory, 'windows'>;
}

/** Without what a customer has sent or got. */
const outcomeOf = ({ index, time, intended, process, type, f, error }: Operation): Operation => ({
  ...{ index, time, process, type, f, value: null },
  ...defined({ intended, error: error && { code: error.code, message: '' } }),
});

export async function logOfPart(directory: string, name?: string): Promise<Log> {
  const log = await readJournal(directory);
  if (name === undefined) return log;
  return log.map((one) => (one.is === 'began' ? { ...one, part: one.part ? inPart(name, one.part) : name } : one));
}

export async function readPart(directory: string, name: string): Promise<Part> {
  const isFinished = existsSync(path.join(directory, runFiles.run));
  const read = <Stored>(file: string): Stored | undefined =>
    isFinished && existsSync(path.join(directory, file))
      ? (JSON.parse(readFileSync(path.join(directory, file), 'utf8')) as Stored)
      : undefined;
  const renamed = <One extends { readonly id: string }>(one: One): One => ({ ...one, id: inPart(name, one.id) });
  const [coverage, effects] = [read<Coverage>(runFiles.coverage), readEffects(directory)];
  const faults = faultsOfWhole({ faults: read<readonly FaultRecord[]>(runFiles.faults) ?? [], coverage });
  const run = effects && read<StoredRun>(runFiles.run);
  const ofLoad = run && {
    stats: run.summary.stats,
    signals: await readStoredSignals(directory),
    histories: [
      {
        part: name,
        history: (await readHistory(path.join(directory, runFiles.history))).operations.map(outcomeOf),
        windows: run.evidence.windows,
      },
      ...(read<readonly PartHistory[]>(runFiles.parts) ?? []).map((one) => ({ ...one, part: inPart(name, one.part) })),
    ],
  };
  return {
    ...ofLoad,
    name,
    log: await logOfPart(directory, name),
    verdict: read(runFiles.verdict),
    effects,
    entries: (coverage?.entries ?? []).map((one) => ({ ...one, faults: one.faults.map((id) => inPart(name, id)) })),
    faults: faults.map(renamed),
    named: ((effects?.recording as NamedFaults | undefined)?.faults ?? []).map(renamed),
    schedule: (read<SchedulePlan>(runFiles.schedule)?.faults ?? []).map(renamed),
  };
}

/** `first`: the directory of the first lane. */
export async function readLane({ run, index, beganAfterMs }: OtherLane, first: string): Promise<Part> {
  const part = await readPart(run, `lane-${index}`);
  return { ...part, log: seenFrom(await readJournal(first), part.log, beganAfterMs) };
}

/** The folders in a run's directory that are named like `lane-2` or `copy-3`. */
export const foldersOf = (directory: string, kind: 'lane' | 'copy'): readonly string[] =>
  readdirSync(directory).filter((name) => new RegExp(`^${kind}-\\d+$`).test(name));
