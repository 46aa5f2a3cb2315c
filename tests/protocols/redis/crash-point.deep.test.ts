/** Kleppmann's paused lock holder, which a pause at a random time hardly ever meets. */
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { hasOwnNetworksAnd } from '../../test-support/own-networks.ts';
import { expectVerdicts } from '../../test-support/real-systems.ts';
import { hasRedis } from '../../test-support/redis.ts';
import { readTrafficOf, temporaryDirectory } from '../../test-support/whole-run.ts';

const target = path.join(import.meta.dirname, 'target.ts');
const fault = 'crash-point:does=pause:node=caller:when=after:kind=GET';

describe.skipIf(!hasRedis() || !hasOwnNetworksAnd())('a lock holder that is paused after its read', () => {
  it.each([
    ['unfenced', 'invalid'],
    ['fenced', 'valid'],
  ])('is %s and %s', async (mode, verdict) => {
    const directory = temporaryDirectory();
    onTestFinished(directory.remove);
    const flags = `--target ${target} --target-option mode=${mode} --workload unique-ids --rate 10 --time 6`;
    const expected = { verdict, 'unique-ids': verdict, efficacy: 'valid' };
    const run = await expectVerdicts(directory.path, `${flags} --nemesis ${fault}`, expected);
    const held = readTrafficOf(run.report().runDirectory).filter(({ faults }) => faults.includes('crash-point'));
    expect(new Set(held.map(({ name }) => name))).toEqual(new Set(['GET counter']));
  });
});
