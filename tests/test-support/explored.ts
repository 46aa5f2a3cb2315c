import { readFileSync } from 'node:fs';
import path from 'node:path';
import { type ExploreOptions, explore } from 'seamproof';
import type { Exploration } from '../../core/evidence/exploration.ts';
import { temporaryDirectory } from './whole-run.ts';

/** Explores in a temporary folder. */
export async function explored(options: ExploreOptions): Promise<Exploration & { verdict: string; summary: string }> {
  const directory = temporaryDirectory();
  try {
    const { verdict, summary, runDirectory } = await explore({ runsDirectory: directory.path, ...options });
    return { ...JSON.parse(readFileSync(path.join(runDirectory, 'exploration.json'), 'utf8')), verdict, summary };
  } finally {
    directory.remove();
  }
}
