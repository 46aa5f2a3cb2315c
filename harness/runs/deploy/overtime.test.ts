import { expect, it } from 'vitest';
import { untilIdle } from './overtime.ts';

it.each([
  ['idle', 30_000, 0, false],
  ['at work for 55 s', 70_000, 55_000, false],
  ['in a crash loop', 30_000, 55_000, true],
])('gives up on a node that is %s after %i ms', async (_, expectedMs, worksMs, keepsEnding) => {
  let nowMs = 0;
  const options = {
    driver: { isComputing: async () => nowMs < worksMs },
    plane: { onTraffic: () => () => undefined },
    ends: { countOf: () => (keepsEnding ? nowMs / 1000 : 0) },
    runDirectory: import.meta.dirname,
    async sleep(ms: number) {
      nowMs += ms;
    },
  } as unknown as Parameters<typeof untilIdle>[0];
  await untilIdle(options, () => ['api'], 30_000, new AbortController().signal);
  expect(nowMs).toBe(expectedMs);
});
