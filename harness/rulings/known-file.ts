/** Reads and writes `explore.known.yaml`. See docs/reference/accept-file.md#known-findings. */
import { writeFileSync } from 'node:fs';
import type { Document } from 'yaml';
import { z } from 'zod';
import type { Exploration } from '../../core/evidence/exploration.ts';
import { KnownEndings } from './known.ts';
import { entrySchema } from './known-entry.ts';
import { migratedEntry } from './known-migration.ts';
import { openYaml } from './yaml-file.ts';

const fileSchema = z.strictObject({
  endings: z.array(entrySchema.transform(migratedEntry)).nullish(),
  questions: z.record(z.string(), z.string().nullable()).nullish(),
});

/** It lies beside the accept file. */
export const knownFileOf = (acceptFile: string): string =>
  acceptFile.replace(/(?:\.accepted)?(?:\.ya?ml)?$/, '.known.yaml');

function open(file: string): { readonly document: Document; readonly known: KnownEndings } {
  const expected = 'YAML with `endings` and `questions`, as --record-known writes it';
  const { document, content } = openYaml(file, fileSchema, expected);
  return { document, known: new KnownEndings(file, content.endings ?? [], Object.keys(content.questions ?? {})) };
}

/** A file that doesn't exist has no entries. Throws a `UsageError` for one that can't be read. */
export const readKnown = (file: string): KnownEndings => open(file).known;

/** Adds what is new, and keeps all else with its comments. Returns how many endings and questions it has added. */
export function recordKnown(file: string, exploration: Exploration): number {
  const { document, known } = open(file);
  const { entries, questions } = known.lackFor(exploration);
  if (entries.length + questions.length === 0) return 0;
  if (entries.length > 0 && !document.get('endings')) document.set('endings', document.createNode([]));
  if (questions.length > 0 && !document.get('questions')) document.set('questions', document.createNode({}));
  for (const entry of entries) document.addIn(['endings'], document.createNode(entry));
  for (const name of questions) document.setIn(['questions', name], '');
  writeFileSync(file, document.toString({ lineWidth: 0 }));
  return entries.length + questions.length;
}
