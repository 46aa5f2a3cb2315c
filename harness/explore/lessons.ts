/**
 * What an exploration has learned, for its further lanes and for the run that repeats one of its trials. It has
 * requests with their headers, so it lies in `data/`, which CI doesn't upload.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { deserialize, serialize } from 'node:v8';
import { digestOf, type ExploreSettings, isWholeName, type Lessons, type Recalled } from '../baseline/index.ts';
import { runFiles } from '../run/index.ts';
import type { LessonStore } from '../scheduler/index.ts';
import { commandFor } from './repeat.ts';

const earlierRunsMax = 20;
const pollMs = 200;

/** `shaping`: what else learning depends on. */
export function lessonStoreOf(
  settings: ExploreSettings,
  directory: string,
  shaping: unknown,
  signal: AbortSignal,
): LessonStore {
  const { options, done } = settings;
  const key = keyOf(settings, shaping);
  async function ofFirstLane(claims: string): Promise<Recalled | undefined> {
    const first = path.dirname(claims);
    // The first lane stops this one if it can't learn.
    while (!existsSync(path.join(first, runFiles.lessons))) await sleep(pollMs, undefined, { signal });
    const lessons = keptIn(first)?.lessons;
    return lessons && { lessons, isSpare: options.lane?.isSpare === true };
  }
  function ofEarlierRun(): Recalled | undefined {
    const repeatsTrials = options.only.length > 0 && options.only.every(isWholeName);
    // Lessons have the marks of the change that they were learned for.
    if ((!repeatsTrials && done.length === 0) || options.changed !== undefined) return undefined;
    const runs = path.dirname(directory);
    const names = readdirSync(runs, { withFileTypes: true }).flatMap((one) => (one.isDirectory() ? one.name : []));
    for (const name of names.sort().slice(-earlierRunsMax).reverse()) {
      const from = path.join(runs, name);
      const kept = keptIn(from);
      // A journey that was dropped may work now.
      if (kept?.key === key) return kept.lessons.doubts.length === 0 ? { lessons: kept.lessons, from } : undefined;
    }
    return undefined;
  }
  return {
    find: async () => (options.claims === undefined ? ofEarlierRun() : ofFirstLane(options.claims)),
    keep(lessons) {
      const file = path.join(directory, runFiles.lessons);
      mkdirSync(path.dirname(file), { recursive: true });
      // A lane must not read half of it.
      writeFileSync(`${file}.new`, serialize({ key, lessons }), { mode: 0o600 });
      renameSync(`${file}.new`, file);
    },
  };
}

/** Their form is private to one build of the harness. */
function keyOf({ config, options }: ExploreSettings, shaping: unknown): string {
  // The package is bundled, and has no file of this module.
  const ctimeMs = statSync(new URL('../cli/main.js', import.meta.url), { throwIfNoEntry: false })?.ctimeMs;
  const accepted = existsSync(options.acceptFile) ? readFileSync(options.acceptFile, 'utf8') : '';
  return digestOf(JSON.stringify([ctimeMs, commandFor(config, options, ''), accepted, shaping]));
}

function keptIn(directory: string): { readonly key: string; readonly lessons: Lessons } | undefined {
  try {
    return deserialize(readFileSync(path.join(directory, runFiles.lessons))) as { key: string; lessons: Lessons };
  } catch {
    // There are none, or another version of Node.js has written them.
    return undefined;
  }
}
