/**
 * Finds the sender of a held request in thread dumps. It is the thread that waits in a library which the project's code
 * has called, didn't while the system was idle, and does so again for a second customer.
 */
import path from 'node:path';
import type { Runtime } from '../../../core/contracts/stacks.ts';
import { type DumpedFrame, type DumpedStack, isOfConcurrency, waitingIn } from './dumps.ts';
import type { Frame } from './frames.ts';
import type { ProjectFiles } from './project-files.ts';
import { commonStartOf } from './stacks.ts';

export interface Waiter {
  /** Its innermost frame in the project's packages, and all of those. */
  readonly place: string;
  readonly places: string;
  /** None if that innermost frame has no certain line. */
  readonly frames: readonly Frame[];
}

const sources = /\.(?:java|kt|scala|groovy|go)$/;
/** The line that calls one of these is in a filter, a middleware or an aspect, which every request passes. */
const passesOn = /^(?:doFilter|proceed|ServeHTTP|RoundTrip)$/;

export const hasSourcesToDump = (project: ProjectFiles): boolean => project.all.some((file) => sources.test(file));

export function waitersIn(dump: string, runtime: Runtime, project: ProjectFiles): readonly Waiter[] {
  return waitingIn(dump, runtime).flatMap((stack) => waiterOf(stack, project) ?? []);
}

function waiterOf(stack: DumpedStack, project: ProjectFiles): Waiter | undefined {
  const own = stack.flatMap((frame, at) => {
    const callee = stack[at - 1]?.name ?? '';
    const files = frame.line > 0 && !passesOn.test(callee) ? filesOf(frame, project) : [];
    return files.length > 0
      ? { at, place: `${frame.packageName} ${frame.file}:${frame.line}`, frame, callee, files }
      : [];
  });
  const [first] = own;
  if (first === undefined || stack.slice(0, first.at).every(isOfConcurrency)) return undefined;
  const frames = own.map(({ frame, callee, files }) => sourceOf(frame, callee, files, project));
  return {
    place: first.place,
    places: own.map(({ place }) => place).join('\n'),
    frames: frames[0] === undefined ? [] : frames.filter((frame) => frame !== undefined),
  };
}

/** A name alone may be that of a library's file, so the package must be the same too. */
function filesOf({ file, packageName }: DumpedFrame, project: ProjectFiles): readonly string[] {
  return project.named(path.posix.basename(file)).filter((one) => packageOf(one, project) === packageName);
}

/** As a dump names it: by its declaration on the JVM, and in Go by its import path unless it is `main`. */
function packageOf(file: string, project: ProjectFiles): string | undefined {
  const declared = /^\s*package\s+([^\s;]+)/m.exec(project.read(file)?.replace(/\/\*.*?\*\//gs, '') ?? '')?.[1] ?? '';
  if (!file.endsWith('.go') || declared === 'main') return declared;
  const folders = file.split('/').slice(0, -1);
  for (let depth = folders.length; depth >= 0; depth -= 1) {
    const module = /^module\s+"?([^\s"]+)/m.exec(project.read([...folders.slice(0, depth), 'go.mod'].join('/')) ?? '');
    if (module !== null) return [module[1], ...folders.slice(depth)].join('/');
  }
  return undefined;
}

/**
 * The line must name what it calls. Otherwise the file has changed since the build, is another module's, or the line
 * only calls a function that it was given.
 */
function sourceOf(
  { file: built, line, name }: DumpedFrame,
  callee: string,
  files: readonly string[],
  project: ProjectFiles,
): Frame | undefined {
  // Kotlin adds `$default` and the like.
  const called = callee.split('$')[0];
  const wordsAt = (file: string): readonly string[] =>
    project
      .read(file)
      ?.split('\n')
      [line - 1]?.match(/[\p{L}\d_]+/gu) ?? [];
  const fitting = files.filter((file) => wordsAt(file).some((word) => word === called));
  // Each command of a Go module has a `main.go`.
  const folderOf = (file: string): string => path.posix.basename(path.posix.dirname(file));
  const [file, other] = fitting.length > 1 ? fitting.filter((one) => folderOf(one) === folderOf(built)) : fitting;
  if (file === undefined || other !== undefined) return undefined;
  return {
    file,
    line,
    name: name.replace(/^lambda\$|\$.*/g, ''),
    isLibrary: false,
    text: async () => project.read(file),
  };
}

/** Those that are new since the dumps of the idle system. */
export const besides = (idle: readonly Waiter[], waiters: readonly Waiter[]): readonly Waiter[] =>
  waiters.filter(({ places }) => !idle.some((one) => one.places === places));

/** `looks`: the waiters of each dump for one request. A poller that one dump has caught is not in the next. */
export function senderIn(looks: readonly (readonly Waiter[])[]): readonly Frame[] {
  const steady = looks.flat().filter(({ place }) => looks.every((look) => look.some((one) => one.place === place)));
  return new Set(steady.map(({ place }) => place)).size === 1 ? commonStartOf(steady.map(({ frames }) => frames)) : [];
}
