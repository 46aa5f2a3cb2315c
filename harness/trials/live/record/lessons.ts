/**
 * What a run has learned, for its further lanes and for a run that repeats or continues it. It has requests with their
 * headers, so it lies in `data/`, which CI doesn't upload.
 */
import { existsSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { digestOf } from '../../../../checkers/effects/index.ts';
import type { StandInCall } from '../../../../core/evidence/stand-ins.ts';
import type { CleanRun, Lessons, Recalled } from '../../../learn/index.ts';
import type { ExploreOptions } from '../../../plan/index.ts';
import { runFiles } from '../../../runs/index.ts';
import { awaitFile, postFile } from './mailbox.ts';

/** The single customers by whom a crowd is judged. */
export interface Singles {
  /** Of the copy on which they came. */
  readonly idPrefix: string;
  readonly calls: readonly StandInCall[];
  readonly runs: readonly (Pick<CleanRun, 'changes' | 'earlier' | 'path'> &
    Pick<CleanRun['visit'], 'ids' | 'steps'> & { readonly journey: string })[];
}

interface Kept {
  readonly lessons: Lessons;
  readonly singles?: Singles | undefined;
}

export interface LessonStore {
  /** Is the first lane still learning? A lane that was asked for says no, since an obstacle may yet stop it. */
  isAwaited?(): boolean;
  find(): Promise<(Recalled & Kept) | undefined>;
  keep(lessons: Lessons, singles?: Singles): void;
}

interface Learner {
  readonly options: Pick<ExploreOptions, 'acceptFile' | 'claims' | 'lane'>;
  readonly directory: string;
  /** All else that learning depends on. */
  readonly shaping: unknown;
  readonly signal: AbortSignal;
  /** The runs whose lessons would do, the best first. */
  earlier(): readonly string[];
}

export function lessonStoreOf({ options, directory, shaping, signal, earlier }: Learner): LessonStore {
  const key = keyOf(options.acceptFile, shaping);
  async function ofFirstLane(claims: string): ReturnType<LessonStore['find']> {
    const first = path.dirname(claims);
    await awaitFile(path.join(first, runFiles.lessons), signal);
    const kept = keptIn(first);
    return kept && { ...kept, isSpare: options.lane?.isSpare === true };
  }
  function ofEarlierRun(): (Recalled & Kept) | undefined {
    for (const from of earlier()) {
      const kept = keptIn(from);
      if (kept?.key !== key) continue;
      // A journey that was dropped may work now, and one that has repeated an effect may be fixed.
      const { doubts, journeys } = kept.lessons;
      return doubts.length > 0 || journeys.some(({ learned }) => learned.repeats) ? undefined : { ...kept, from };
    }
    return undefined;
  }
  return {
    isAwaited: () =>
      options.lane?.isSpare === true && !existsSync(path.join(options.claims ?? '', '..', runFiles.lessons)),
    find: async () => (options.claims === undefined ? ofEarlierRun() : ofFirstLane(options.claims)),
    keep: (lessons, singles) => postFile(path.join(directory, runFiles.lessons), serialize({ key, lessons, singles })),
  };
}

/** Their form is private to one build of the harness. */
function keyOf(acceptFile: string, shaping: unknown): string {
  // The package is bundled, and has no file of this module.
  const ctimeMs = statSync(new URL('../../../cli/main.js', import.meta.url), { throwIfNoEntry: false })?.ctimeMs;
  const accepted = existsSync(acceptFile) ? readFileSync(acceptFile, 'utf8') : '';
  return digestOf(JSON.stringify([ctimeMs, accepted, shaping]));
}

function keptIn(directory: string): (Kept & { readonly key: string }) | undefined {
  try {
    return deserialize(readFileSync(path.join(directory, runFiles.lessons))) as Kept & { key: string };
  } catch {
    // There are none, or another version of Node.js has written them.
    return undefined;
  }
}
