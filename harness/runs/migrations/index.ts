/**
 * The door through which stored runs come in. It gives them today's format, and leaves their files as they are. The
 * other files of this folder each turn a part of format 1 into format 2, and no other code knows of format 1.
 */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { EffectsEvidence } from '../../../core/evidence/effects.ts';
import type { Exploration } from '../../../core/evidence/exploration.ts';
import { runFiles } from '../stored/files.ts';
import { migratedExploration } from './explorations.ts';
import { formatOf } from './format.ts';
import { migratedLog } from './logs.ts';
import { headIn, withOptions } from './options.ts';
import { migratedEvidence, migratedRequest, migratedSettings } from './runs.ts';

const ofFormat1 = {
  settings: (stored: unknown, directory: string) => withOptions(migratedSettings(stored), headIn(directory)),
  evidence: migratedEvidence,
  request: migratedRequest,
  exploration: migratedExploration,
  log: migratedLog,
};
type Migration = typeof ofFormat1;

const same = <One>(one: One): One => one;
const none: Migration = { settings: same, evidence: same, request: same, exploration: same, log: same };

export const migrationOf = (stored: unknown, directory: string): Migration =>
  formatOf(stored, directory) === 1 ? ofFormat1 : none;

/** `run.json` or `begun.json`, still to be validated. */
export const settingsIn = (stored: unknown, directory: string): unknown =>
  migrationOf(stored, directory).settings(stored, directory);

/** The settings of a run that may never have finished. `undefined`: none has begun there. */
export function firstSettingsIn(directory: string): unknown {
  const file = [runFiles.begun, runFiles.run].map((name) => path.join(directory, name)).find((one) => existsSync(one));
  const stored: unknown = file === undefined ? headIn(directory) : JSON.parse(readFileSync(file, 'utf8'));
  return stored && settingsIn(stored, directory);
}

/** The real settings in `data/`, which have no format of their own. */
export const keptSettingsIn = <Settings extends object>(kept: Settings): Settings =>
  withOptions(kept, 'options' in kept ? kept : undefined) as Settings;

/** `undefined`: the run has none. */
export function readExploration(directory: string): Exploration | undefined {
  const [stored, migration] = readPart<Exploration>(directory, runFiles.exploration);
  return stored && migration.exploration(stored);
}

/** `undefined`: the run has none. Format 1 has the same content. */
export const readEffects = (directory: string): EffectsEvidence | undefined =>
  readPart<EffectsEvidence>(directory, runFiles.effects)[0];

function readPart<Part>(directory: string, name: string): readonly [Part | undefined, Migration] {
  const file = path.join(directory, name);
  if (!existsSync(file)) return [undefined, none];
  const { schemaVersion, ...part } = JSON.parse(readFileSync(file, 'utf8')) as { readonly schemaVersion?: unknown };
  return [part as Part, migrationOf({ schemaVersion }, directory)];
}

/** The entries among the lines of a journal. */
export function logIn<Entry extends object>(directory: string, lines: readonly object[]): readonly Entry[] {
  const [head, ...rest] = lines;
  const hasHead = head !== undefined && !('is' in head);
  return (hasHead ? migrationOf(head, directory).log(rest, () => readExploration(directory)) : lines) as Entry[];
}
