/** What an earlier stage of a Dockerfile builds, the user must build on this machine. The harness only says how. */
import { globSync, statSync } from 'node:fs';
import path from 'node:path';
import { quoted } from '../../config/index.ts';
import { behind, folderOf, isFile, isWithin } from './copies.ts';
import type { Copy, Stage } from './dockerfile.ts';

/** For a program that a stage builds outside its sources, as in /out. */
export const folderOfPrograms = 'bin';

/** The other commands of a stage set its image up, which nobody should repeat on their own machine. */
const ofBuild =
  /^(?:\w+=\S* +)*(?:\.\/)?(?:mvnw? .*\b(?:package|install|verify)|gradlew? .*(?:build|assemble|Jar)|(?:go|cargo) build|(?:npm|pnpm|yarn)(?: run)? build)\b/;

/** The command for the working directory. `undefined`: the stage has none that is known to give this file here. */
export function buildOf(copy: Copy, context: string, isProgram: boolean): string | undefined {
  const { from, source } = copy;
  if (typeof from !== 'object') return undefined;
  const name = path.posix.basename(source);
  const scripts = from.runs.map((script) => script.split(/&&|;/).map((part) => part.trim().replace(/\s+/g, ' ')));
  // One stage may build the programs of several services.
  const builds = scripts.filter((parts) => parts.some((part) => ofBuild.test(part)));
  const parts = builds.findLast((one) => one.some((part) => part.split(/[ /]/).includes(name))) ?? builds.at(-1) ?? [];
  const folder = folderOf(from, context);
  if (parts.length === 0 || folder === undefined) return undefined;
  const command = parts.filter((part) => ofBuild.test(part) || /^cd [^/]/.test(part)).join(' && ');
  const hasPlace = behind(copy, source, context).length > 0;
  if (!hasPlace && !(isProgram && / -o[ =]\//.test(command))) return undefined;
  const local = command.replace(/(?<= -o[ =])\/\S*/g, (output) =>
    hasPlace && isWithin(output, from.workdir)
      ? quoted(path.join(folder, output.slice(from.workdir.length)))
      : quoted(path.join(context, folderOfPrograms, output.endsWith('/') ? '/' : path.posix.basename(output))),
  );
  const way = path.relative('.', folder);
  return way === '' && !local.startsWith('cd ') ? local : `(${way === '' ? '' : `cd ${quoted(way)} && `}${local})`;
}

/** A checkout or a copy of the project writes its files in any order. */
const slackMs = 10_000;

/**
 * A source that has changed since the jar or program among `files` was built, so that an image would differ from it. A
 * reproducible build dates its jar back, so only `ctime` tells its age.
 */
export function newerSourceOf(files: readonly string[], { copies }: Stage, context: string): string | undefined {
  const built = files.find(
    (file) => isWithin(file, context) && /^(?:.*\.jar|[^.]+)$/.test(path.basename(file)) && isFile(file),
  );
  if (built === undefined || !copies.some(({ from }) => typeof from === 'object')) return undefined;
  const builtAtMs = statSync(built).ctimeMs + slackMs;
  const sources = built.endsWith('.jar')
    ? ['**/src/main/**/*.*', '**/{pom.xml,build.gradle,build.gradle.kts}']
    : ['**/*.{go,rs}', '**/{go.mod,Cargo.toml}'];
  return globSync(sources, { cwd: context, exclude: ['**/{node_modules,target,build,runs}', '**/*_test.go'] })
    .map((name) => path.join(context, name))
    .find((file) => isFile(file) && statSync(file).mtimeMs > builtAtMs);
}
