/** A provider that runs as a service of the compose file, and that the accept file declares as outside. */
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { explored } from './test-support/explored.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';

const withKey = (key: string) =>
  explored({
    target: path.join(import.meta.dirname, 'provider/target.ts'),
    acceptFile: path.join(import.meta.dirname, 'provider/accepted.yaml'),
    targetOption: `KEY=${key}`,
    only: ['lost-response api>bank', 'error api>bank'],
  });

describe.runIf(hasOwnNetworksAnd())('a service under `outside`', () => {
  it('is charged twice by a retry with a fresh key', async () => {
    expect(await withKey('fresh')).toMatchObject({
      verdict: 'invalid',
      summary: expect.stringContaining('bank/charges is there twice'),
    });
  });

  it('is charged once by a retry with the same key', async () => {
    const { verdict, summary } = await withKey('steady');
    expect(verdict, summary).toBe('valid');
  });
});
