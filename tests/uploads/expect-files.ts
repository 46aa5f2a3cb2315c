/** What an exploration of `service.mjs` must find, whichever driver runs it. */
import path from 'node:path';
import type { ExploreOptions } from 'seamproof';
import { expect } from 'vitest';
import { explored } from '../test-support/explored.ts';

const target = path.join(import.meta.dirname, 'target.ts');

export async function expectLostFile(volume: string, options: ExploreOptions): Promise<void> {
  const { verdict, summary, endings } = await explored({
    target,
    targetOption: 'MISTAKE=answers-first',
    only: 'lost-request',
    failFast: true,
    ...options,
  });
  expect(verdict, summary).toBe('invalid');
  expect(endings).toMatchObject([{ kind: 'lost', without: [`${volume} path=uploads/*/*.txt size=10`] }]);
}

export async function expectValidRepair(volume: string, options: ExploreOptions): Promise<void> {
  const { verdict, summary, notCompared } = await explored({ target, ...options });
  expect(verdict, summary).toBe('valid');
  expect(notCompared?.map(({ name }) => name)).toEqual([`${volume}/cache`, `files in ${volume}`]);
}
