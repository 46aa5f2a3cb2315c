import { expect, it } from 'vitest';
import { unexplainedIn } from './crowds.ts';
import type { Log } from './log.ts';

it.each([
  ['that very ending', 'a', 0],
  ['another ending', 'b', 1],
])('explains half-done work in a storm only if a second try has completed it: %s', (_, completed, left) => {
  const ending = { id: 'a', kind: 'half done', journey: 'order', trial: 'order: retry-storm', with: [], without: [] };
  const log = [
    { is: 'crowded', purpose: 'storm', harms: [{ ending }], inDoubt: [] },
    { is: 'observed', attempt: 1, trial: 'order: lost-response api>db COMMIT', suspects: [], completed },
  ] as unknown as Log;
  expect(unexplainedIn(log, 0)).toHaveLength(left);
});
