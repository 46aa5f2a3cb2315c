/** Traces a path of an image back through `COPY`, and through earlier stages, to the files of the project. */
import { existsSync, globSync, statSync } from 'node:fs';
import path from 'node:path';
import type { Copy, Stage } from './dockerfile.ts';

export const isWithin = (inside: string, folder: string): boolean =>
  `${inside}/`.startsWith(path.posix.join(folder, '/'));
export const isFile = (file: string): boolean => existsSync(file) && statSync(file).isFile();
export const isFolder = (file: string): boolean => existsSync(file) && statSync(file).isDirectory();

/** Maven and Gradle leave other jars beside the one that runs. */
export const isSideJar = (name: string): boolean => /^original-|-(?:plain|sources|javadoc|tests)\.jar$/.test(name);

/** The latest that puts this very file there. A bare `*` says nothing about which files there are. */
export const copyOf = (inside: string, { copies }: Stage): Copy | undefined =>
  copies.findLast(({ source, target }) => {
    if (!target.endsWith('/')) return inside === target;
    const name = path.posix.basename(source);
    return /\w/.test(name) && isWithin(inside, target) && matches(name, path.posix.relative(target, inside));
  });

/** Where a path of the stage may come from, by the latest `COPY` first. */
export function sourcesOf(inside: string, { copies }: Stage, context: string): readonly string[] {
  return copies.toReversed().flatMap((copy) => {
    if (!isWithin(inside, copy.target)) return [];
    const { source, target } = copy;
    const rest = path.posix.relative(target, inside);
    const isItself = target.endsWith('/') && matches(path.posix.basename(source), rest);
    const files = isItself ? behind(copy, path.posix.join(path.posix.dirname(source), rest), context) : [];
    const others = behind(copy, path.posix.join(source, rest), context);
    const onto = rest === '' && !target.endsWith('/') && source.includes('*') ? others.flatMap(newestFirst) : [];
    // A folder's contents are copied, and not the folder. A file that is copied into a folder is not that folder.
    const isWrong = (one: string): boolean => rest === '' && target.endsWith('/') && isFile(one);
    return [...files.filter(isFile), ...onto, ...others.filter((one) => !isWrong(one))];
  });
}

/** A build in an image begins empty, but one on this machine leaves the jars of earlier versions. */
function newestFirst(pattern: string): readonly string[] {
  const cwd = path.dirname(pattern);
  return globSync(path.basename(pattern), { cwd })
    .flatMap((name) => (isSideJar(name) ? [] : path.join(cwd, name)))
    .filter(isFile)
    .toSorted((a, b) => statSync(b).ctimeMs - statSync(a).ctimeMs);
}

/** Where a path of the stage or context that it copies from may be on this machine. */
export function behind({ from }: Copy, source: string, context: string): readonly string[] {
  const absolute = path.posix.resolve('/', source);
  if (from === 'context') return [path.resolve(context, `.${absolute}`)];
  if (from === 'outside') return [];
  // What `RUN` has made in the stage's working directory, the same build makes beside the sources here.
  const folder = from.runs.length > 0 && isWithin(absolute, from.workdir) ? folderOf(from, context) : undefined;
  const built = folder === undefined ? [] : [path.resolve(folder, path.posix.relative(from.workdir, absolute))];
  return [...new Set([...sourcesOf(absolute, from, context), ...built])];
}

/** The folder of the project that stands for the working directory of a stage. */
export function folderOf(stage: Stage, context: string): string | undefined {
  const own = { ...stage, copies: stage.copies.filter(({ from }) => from === 'context') };
  const whole = sourcesOf(own.workdir, own, context).filter(isFolder);
  const folders = [...whole, ...parentsOfCopies(own.workdir, own, context)];
  return folders.includes(context) ? context : folders[0];
}

/** After `COPY api/main.py .` or `COPY api/src src`, the folder `api` is the nearest thing to the working directory. */
export function parentsOfCopies(workdir: string, { copies }: Stage, context: string): readonly string[] {
  return copies.toReversed().flatMap((copy) => {
    const { source, target } = copy;
    if (![path.posix.resolve(target), path.posix.dirname(target)].includes(workdir) || workdir === '/') return [];
    const sources = behind(copy, source, context);
    const isWhole = path.posix.resolve(target) === workdir && sources.some(isFolder);
    return isWhole ? [] : sources.map((one) => path.dirname(one)).filter(isFolder);
  });
}

const matches = (pattern: string, name: string): boolean =>
  new RegExp(
    `^${pattern.replace(/[^\w*]/g, (sign) => (sign === '?' ? '.' : `\\${sign}`)).replaceAll('*', '[^/]*')}$`,
  ).test(name);
