/**
 * A run stores the paths of the project's files relative to the directory in which the command was given. So it can be
 * replayed and judged in another checkout, for example when it is the artifact of a CI job.
 */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { defined } from '../../../core/util/defined.ts';
import { isTargetFile, type ResolvedConfig } from '../../config/index.ts';

/** What `run.json` and `begun.json` have of the configuration. */
export interface StoredConfig {
  readonly config: ResolvedConfig;
  /** Where the command was given, seen from the run's directory. */
  readonly workingDirectory: string;
}

export function storedConfig(config: ResolvedConfig, runDirectory: string, here = process.cwd()): StoredConfig {
  return { config: withRelativePaths(config, here), workingDirectory: path.relative(runDirectory, here) };
}

/** A path outside the project stays absolute, because its file doesn't move with the project. */
export function withRelativePaths(config: ResolvedConfig, here = process.cwd()): ResolvedConfig {
  const root = projectOf(here);
  const relative = (file: string): string => {
    if (!path.isAbsolute(file) || leadsUp(path.relative(root, file))) return file;
    const way = path.relative(here, file);
    return leadsUp(way) ? way : `./${way}`;
  };
  const { target, use, schedule, acceptFile, invariants, runsDirectory, ssh } = config;
  const ifGiven = (file: string | undefined): string | undefined => (file === undefined ? undefined : relative(file));
  return {
    ...config,
    target: relative(target),
    runsDirectory: relative(runsDirectory),
    ...defined({
      use: use?.map(relative),
      acceptFile: ifGiven(acceptFile),
      invariants: ifGiven(invariants),
      schedule: ifGiven(schedule),
      ssh: ssh && { ...ssh, ...defined({ key: ifGiven(ssh.key), knownHosts: ifGiven(ssh.knownHosts) }) },
    }),
  };
}

/**
 * Finds the target's file and those of `--use`: in the project that the run still lies in, else from the working
 * directory or one above it in the project. All come from one place, so that two checkouts are never mixed.
 */
export function locatedConfig(
  { config, workingDirectory }: StoredConfig,
  runDirectory: string,
  here = process.cwd(),
): ResolvedConfig {
  const { target, use } = config;
  const files = [...(isTargetFile(target) ? [target] : []), ...(use ?? [])].filter((file) => !path.isAbsolute(file));
  const above = upwardsFrom(here);
  const places = [path.resolve(runDirectory, workingDirectory), ...above.slice(0, above.indexOf(projectOf(here)) + 1)];
  const base = places.find((place) => files.every((file) => existsSync(path.resolve(place, file)))) ?? here;
  return {
    ...config,
    target: isTargetFile(target) ? path.resolve(base, target) : target,
    ...defined({ use: use?.map((file) => path.resolve(base, file)) }),
  };
}

/** The repository, else the package, else the directory itself. */
function projectOf(directory: string): string {
  const nearest = (name: string): string | undefined =>
    upwardsFrom(directory).find((one) => existsSync(path.join(one, name)));
  return nearest('.git') ?? nearest('package.json') ?? directory;
}

function upwardsFrom(directory: string): readonly string[] {
  const parent = path.dirname(directory);
  return parent === directory ? [directory] : [directory, ...upwardsFrom(parent)];
}

function leadsUp(way: string): boolean {
  return way.split(path.sep)[0] === '..';
}
