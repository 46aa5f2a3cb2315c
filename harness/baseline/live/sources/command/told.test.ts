import { expect, it } from 'vitest';
import type { Run } from '../../../../run/index.ts';
import { inWords } from './told.ts';

const run = { secrets: { shown: (lines: readonly string[]) => lines } } as unknown as Run;
const after = (...lastLines: string[]): string =>
  inWords({ isSuccess: false, exit: '1', how: 'failed', lastLines }, run);

it("quotes Jest's assertion, and not its totals", () => {
  expect(after('expect(received).toBe(expected)', 'Expected: 201', 'Received: 500', 'Tests: 1', 'Time: 7 s')).toContain(
    'Expected: 201 ⏎ Received: 500")',
  );
});

it('quotes the last lines of any other command', () => {
  expect(after('a', 'b', 'c', 'd', 'at main')).toBe('failed ("b ⏎ c ⏎ d")');
});
