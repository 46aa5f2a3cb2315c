import { expect, it } from 'vitest';
import { hasCompose, labelledThings } from './test-support/engine.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { runPaidSet } from './test-support/paid-set.ts';

it.runIf(hasCompose() && hasOwnNetworksAnd()).each(['compose', 'plain'])(
  'containers of a %s target reach a stand-in under its outside name',
  async (NODES) => {
    expect(await runPaidSet('docker', { NODES })).toBe('valid');
    expect(labelledThings()).toEqual([]);
  },
);
