import { expect, it } from 'vitest';
import { readUserFile } from './user-file.ts';

it('refuses a file that tells no size and never ends', () => {
  expect(() => readUserFile('/dev/zero', 'startup')).toThrow(/has at least \d+ KiB, and the limit is 128 KiB/);
});
