/** The first lane tells the others which jobs have a leader, so that they count takeovers as it does. */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import type { LedJob } from '../../../../core/evidence/signals.ts';
import type { Run } from '../../../runs/index.ts';
import { postFile } from '../../../trials/index.ts';

const fileIn = (claims: string): string => path.join(claims, '..', '.led-jobs');

/** `claims` is absent if there is only one lane. */
export function sharedLedJobs(claims: string | undefined, isFirstLane: boolean): NonNullable<Run['seen']['ledJobs']> {
  const file = claims && fileIn(claims);
  let known: readonly LedJob[] | undefined;
  return {
    get() {
      if (known === undefined && file && existsSync(file)) known = JSON.parse(readFileSync(file, 'utf8')) as LedJob[];
      return known;
    },
    set(jobs) {
      known = jobs;
      if (file && isFirstLane) postFile(file, JSON.stringify(jobs));
    },
  };
}

export const removeLedJobs = (claims: string): void => rmSync(fileIn(claims), { force: true });
