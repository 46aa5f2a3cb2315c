import { expect, it } from 'vitest';
import type { Shrunk } from '../commands/test/index.ts';
import { describeShrunk } from './shrink-words.ts';

it('shows a fault of a plan by its seam, and any other by its options', () => {
  const size = { faults: 2, timeMs: 5000, ratePerSecond: 5 };
  const tally = { failures: 1, runs: 1 };
  const shrunk = { from: size, to: size, original: tally, reproduction: tally, runs: 2, tookMs: 9000 } as Shrunk;
  const timed = { id: 'lost-response-1', nemesis: 'lost-response', atMs: 0, options: { count: 3 } };
  const planned = { ...timed, id: 'lost-response-2', trial: 'order: lost-response api>db INSERT orders' };
  const text = describeShrunk(shrunk, [timed, planned], { isCutShort: false, directory: 'runs/a' });
  expect(text).toContain('lost-response-1  count=3\n');
  expect(text).toContain(`lost-response-2  ${planned.trial}\n`);
});
