/** Finds out from the end of its output why a process has ended. */

import { digestOf } from '../../../checkers/effects/index.ts';
import type { Crash } from '../../../core/evidence/exploration.ts';
import { errorLine, lastError } from '../../../core/util/last-error.ts';

const framesMax = 3;
const lineLengthMax = 200;
/** Of JavaScript and the JVM, Go, and Ruby. */
const frameBelow = /^\s+(?:at |\/\S+\.go:\d|from \S+:\d)/;
const toPackage = /[^\s("]*\/(?:node_modules|site-packages)\//;
const frameAbove = /^\s+File "/;

/** The last error with its innermost frames, or else the last lines. */
export function stackIn(lines: readonly string[]): readonly string[] {
  const at = lines.findLastIndex((line) => errorLine.test(line));
  const below = lines.slice(at + 1).filter((line) => frameBelow.test(line));
  // Python prints the innermost frame last, and then the error.
  const frames =
    below.length > 0
      ? below
      : lines
          .slice(0, at)
          .filter((line) => frameAbove.test(line) && !line.includes('/sitecustomize.py"'))
          .reverse();
  const shown = at === -1 ? lines.slice(-framesMax) : [lines[at] ?? '', ...frames.slice(0, framesMax)];
  return shown.map((line) => line.trim().replace(toPackage, '').slice(0, lineLengthMax));
}

/** The last error, or else the last line. */
export const errorIn = (lines: readonly string[]): string | undefined =>
  (lastError(lines) ?? lines.at(-1))?.trim().slice(0, lineLengthMax);

export function hasStack(text: string): boolean {
  const lines = text.split('\n');
  return (
    lines.some((line) => errorLine.test(line)) && lines.some((line) => frameBelow.test(line) || frameAbove.test(line))
  );
}

/** Crashes with the same error in the same place have the same id. */
export function crashOf(role: string, exit: string, output: readonly string[] = []): Crash {
  const stack = stackIn(output);
  return { id: digestOf([role, ...stack.slice(0, 2)].join('\n').replace(/\d+/g, '')), role, exit, stack };
}
