/**
 * Reads a finished run without its operations, requests and signals. That takes milliseconds, and is enough for a list.
 */
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { z } from 'zod';
import type { FaultRecord } from '../../../core/evidence/index.ts';
import { noEvidence } from '../../../core/evidence/run.ts';
import type { RunVerdict } from '../../../core/history/index.ts';
import type { ReportInput, RunSummary } from '../../../reports/index.ts';
import { settingsIn } from '../migrations/index.ts';
import { runFiles } from './files.ts';

const counts = z.looseObject({ ok: z.number(), fail: z.number(), info: z.number() });
/** What a list needs. */
const header = z.looseObject({
  summary: z.looseObject({
    name: z.string(),
    startedAtIso: z.string(),
    durationMs: z.number(),
    seed: z.number(),
    workload: z.string(),
    nemeses: z.array(z.string()),
    replayCommand: z.string(),
    exitCode: z.number(),
    remarks: z.array(z.string()),
    thresholds: z.array(z.looseObject({})),
    stats: z.looseObject({ ops: z.record(z.string(), counts), opsPerSecond: z.number() }),
  }),
});
const verdict = z.looseObject({
  verdict: z.enum(['valid', 'invalid', 'unknown']),
  summary: z.string(),
  checkers: z.record(
    z.string(),
    z.looseObject({
      verdict: z.enum(['valid', 'invalid', 'unknown']),
      summary: z.string(),
      evidence: z.array(z.unknown()),
    }),
  ),
});
const faults = z.array(
  z.looseObject({ nemesis: z.string(), targets: z.array(z.string()), proofs: z.array(z.looseObject({})) }),
);

/** Throws with the name of the file and its mistake. */
export async function readRunOutline(directory: string): Promise<ReportInput> {
  const read = async <Data>(name: string, schema: z.ZodType<Data>): Promise<Data> => {
    const text = await readFile(path.join(directory, name), 'utf8').catch(() => undefined);
    if (text === undefined) throw new Error(`${name} is missing`);
    let value: unknown;
    try {
      value = JSON.parse(text);
    } catch {
      throw new Error(`${name} is cut off or damaged`);
    }
    const { data, error } = schema.safeParse(value);
    const issue = error?.issues[0];
    if (data === undefined) throw new Error(`${name} has no valid ${issue?.path.join('.') ?? 'content'}`);
    return data;
  };
  const settings = z.preprocess((stored) => settingsIn(stored, directory), header);
  // One after the other, so that the reason is always that of the first file.
  const { summary } = await read(runFiles.run, settings);
  const found = await read(runFiles.verdict, verdict);
  const records = await read(runFiles.faults, faults);
  const { workload, nemeses } = summary;
  return {
    run: { ...(summary as unknown as RunSummary), runDirectory: directory },
    verdict: found as unknown as RunVerdict,
    evidence: { ...noEvidence, faults: records as unknown as readonly FaultRecord[], workload, nemeses },
  };
}
