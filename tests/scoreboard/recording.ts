/**
 * A recording is what an exploration or a load has seen, without its judgements, and with what is known to be right.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { parse } from 'yaml';
import { z } from 'zod';
import type { Verdict } from '../../core/history/index.ts';
import type { Log } from '../../harness/trials/verdict/index.ts';

export type Group = 'applications' | 'cases';

export interface Recording {
  readonly log: Log;
  /** The text of its accept file. */
  readonly accepted: string;
  /** Of a case: the verdicts that are right. */
  readonly right?: readonly Verdict[];
  /** A load's other checkers that were not `valid`. They need its traffic or logs, so a replay takes their word. */
  readonly unreplayed?: Readonly<Record<string, Verdict>>;
}

const label = z.strictObject({ is: z.enum(['real', 'by design', 'noise', 'wrong', 'UNLABELLED']), why: z.string() });

const labelsFile = z.strictObject({
  /** The project, its version and its licence. */
  source: z.string(),
  /** By the id of a finding, or the name of a question. */
  labels: z.record(z.string(), label),
});

export type Labels = z.infer<typeof labelsFile>['labels'];

const suffix = '.json.gz';
const folderOf = (group: Group): string => path.join(import.meta.dirname, 'recordings', group);

export const labelsFileOf = (name: string): string => path.join(folderOf('applications'), `${name}.yaml`);

export const readLabels = (name: string): Labels =>
  labelsFile.parse(parse(readFileSync(labelsFileOf(name), 'utf8'), { schema: 'failsafe' })).labels;

export const namesIn = (group: Group): readonly string[] =>
  readdirSync(folderOf(group))
    .flatMap((file) => (file.endsWith(suffix) ? file.slice(0, -suffix.length) : []))
    .sort();

export const readRecording = (group: Group, name: string): Recording =>
  JSON.parse(gunzipSync(readFileSync(path.join(folderOf(group), name + suffix))).toString());

export function writeRecording(group: Group, name: string, recording: Recording): void {
  writeFileSync(path.join(folderOf(group), name + suffix), gzipSync(JSON.stringify(recording), { level: 9 }));
}
