import { describe, expect, it } from 'vitest';
import { deep } from './test-support/cases.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { runPaidSet } from './test-support/paid-set.ts';

describe.runIf(hasOwnNetworksAnd())('a stand-in under its outside name', () => {
  it('charges once although its responses are lost', async () => {
    expect(await runPaidSet('local')).toBe('valid');
  });

  if (deep) {
    it('accuses no system after a mistake of its own', async () => {
      expect(await runPaidSet('local', { KEYS: 'ignored', MISTAKE: 'yes' })).toBe('unknown');
    });

    it('charges twice if it ignores keys, also without a compose file', async () => {
      expect(await runPaidSet('local', { NODES: 'plain', KEYS: 'ignored' })).toBe('invalid');
    });
  }
});
