/**
 * Keeps what was masked in a run's settings, evidence and output, so that `replay`, `--resume` and `check` get the real
 * values. It lies in `data/`, which has the nodes' secrets anyway, and which CI doesn't upload.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { hasMask, type Secrets } from '../../../core/secrets/index.ts';
import { type ResolvedConfig, UsageError } from '../../config/index.ts';
import { keptSettingsIn } from '../migrations/index.ts';
import { secretsOf } from '../secrets.ts';
import { runFiles } from './files.ts';

function keep(file: string, value: unknown): void {
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, JSON.stringify(value), { mode: 0o600 });
}

const kept = (file: string): unknown => (existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined);

export function keepOriginals(directory: string, { originals }: Pick<Secrets, 'originals'>): void {
  if (originals.size > 0) keep(path.join(directory, runFiles.originals), [...originals]);
}

/** Empty if nothing was masked, or the run came without its `data/`. */
export function readOriginals(directory: string): readonly (readonly [string, string])[] {
  return (kept(path.join(directory, runFiles.originals)) ?? []) as [string, string][];
}

/** The run to which a file or folder belongs. `undefined`: none that masks its output. */
export function runOf(file: string): string | undefined {
  const place = path.resolve(file);
  if (existsSync(path.join(place, runFiles.unmasked))) return place;
  return path.dirname(place) === place ? undefined : runOf(path.dirname(place));
}

/** Where a program's output lies once it is masked. All are in one folder, as a full disk allows no new one. */
export function unmaskedPlaceOf(file: string): string | undefined {
  const run = runOf(file);
  return run && path.join(run, runFiles.unmasked, encodeURIComponent(path.relative(run, file)));
}

/** The file with what the program has really printed, as far as the run still has it. */
export function asPrinted(file: string): string {
  const original = unmaskedPlaceOf(file);
  return original !== undefined && existsSync(original) ? original : file;
}

interface Settings {
  readonly config: ResolvedConfig;
}

export function maskedSettings<Given extends Settings>(
  directory: string,
  settings: Given,
  secrets = secretsOf(settings.config),
): Given {
  const masked = secrets.shown(settings);
  const file = path.join(directory, runFiles.settings);
  // A run that is judged again has taken over the real ones.
  if (masked !== settings && !existsSync(file)) keep(file, settings);
  return masked;
}

function keptSettings(directory: string): Settings | undefined {
  const real = kept(path.join(directory, runFiles.settings)) as Settings | undefined;
  return real && keptSettingsIn(real);
}

/** For a run that is made of another, with these settings changed. */
export function carryOverSettings(from: string, to: string, change: (config: ResolvedConfig) => ResolvedConfig): void {
  const real = keptSettings(from);
  if (real !== undefined) keep(path.join(to, runFiles.settings), { ...real, config: change(real.config) });
}

/** For running again. Without `data/`, a masked option of the target is taken from the variable of its name. */
export function realSettings<Given extends Settings>(directory: string, stored: Given): Given {
  const real = keptSettings(directory);
  if (real !== undefined) return { ...stored, ...real };
  const options = Object.entries(stored.config.targetOptions).map(
    ([name, value]) => [name, hasMask(String(value)) ? (process.env[name] ?? value) : value] as const,
  );
  const settings = { ...stored, config: { ...stored.config, targetOptions: Object.fromEntries(options) } };
  if (!hasMask(JSON.stringify(settings.config))) return settings;
  const [missing] = options.find(([, value]) => hasMask(String(value))) ?? [];
  throw new UsageError({
    code: 'run-unreadable',
    happened: `the settings of the run in ${directory} have a secret, which is masked`,
    expected: `its ${runFiles.settings}, which CI doesn't upload`,
    advice:
      missing === undefined
        ? 'the command that its report shows, with the secret in place of ***'
        : `set the variable ${missing} to the value of that option`,
  });
}
