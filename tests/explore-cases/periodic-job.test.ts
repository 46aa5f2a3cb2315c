/** A clean-up that works for no customer, and so is at no seam of a journey. */
import { describe, expect, it } from 'vitest';
import { deep } from '../test-support/cases.ts';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { projectOf } from './support/project.ts';

const flags = { command: 'sh journey.sh', horizon: '1s', only: ['job-error'], failFast: true } as const;

describe.runIf(hasOwnNetworksAnd('psql'))('a periodic job that meets an error of its database', () => {
  it('ends its server, and the finding says how to repeat that', async () => {
    const { code, stdout } = await (await projectOf('periodic-job')).test({ ...flags, more: ['--verbose'] });
    const text = stdout.replace(/\s+/g, ' ');
    expect(text).toMatch(/api exits when its periodic DELETE sessions fails once.*Confirmed/);
    expect(text).toMatch(/--only 'journey: job-error api>db DELETE sessions/);
    expect(code).toBe(1);
  });

  if (deep)
    it('is valid once it catches that error', async () => {
      const { code, stdout } = await (await projectOf('periodic-job')).test({ ...flags, options: { FIX: 'on' } });
      expect([code, stdout]).toEqual([0, expect.stringContaining('1 of 1 trial')]);
    });
});
