/**
 * Saves the smallest failing run in the directory of the original run. It is written again each time a smaller one is
 * found.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { Secrets } from '../../../../../core/secrets/index.ts';
import { writeSchedule } from '../../../../runs/index.ts';
import type { Candidate } from './candidate.ts';
import type { Tally } from './judge.ts';

export interface Shrunk {
  /** The checker that finds a violation in the original and in the smaller run. */
  readonly checker: string;
  readonly seed: number;
  readonly from: ShrunkSize;
  readonly to: ShrunkSize;
  /** How often the original failed when it was run again. */
  readonly original: Tally;
  /** How often the smallest run failed. */
  readonly reproduction: Tally;
  /** How many runs shrinking needed, and how long it took. */
  readonly runs: number;
  readonly tookMs: number;
  /** A shell command that repeats the smallest run. */
  readonly command: string;
}

interface ShrunkSize {
  readonly faults: number;
  readonly timeMs: number;
  readonly ratePerSecond: number;
}

export function shrunkDirectory(runDirectory: string): string {
  return path.join(runDirectory, 'shrink');
}

/** Writes `schedule.json`, from which another run can take its faults, and `shrink.json`. */
export function saveShrunk(runDirectory: string, best: Candidate, shrunk: Shrunk, secrets: Secrets): void {
  const directory = shrunkDirectory(runDirectory);
  mkdirSync(directory, { recursive: true });
  writeSchedule(path.join(directory, 'schedule.json'), { seed: shrunk.seed, plan: best.plan }, secrets);
  writeFileSync(
    path.join(directory, 'shrink.json'),
    `${JSON.stringify({ schemaVersion: 1, ...shrunk }, undefined, 2)}\n`,
  );
}
