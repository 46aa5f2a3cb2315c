/** Harm that no store shows. The trials begin in a group, which must not clear them. */
import { describe, expect, it } from 'vitest';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { patient, projectOf } from './support/project.ts';

describe.runIf(hasOwnNetworksAnd('psql'))('a trial of `harness test`', patient, () => {
  it.each([
    ['reads back', 'read', 'off', 2, /GET \/orders\/:id.*items/],
    ["has the script's own check", 'check', 'off', 2, /test failed/],
    ['reads back what --read-back names', 'named', 'off', 2, /GET \/counts\/:id.*items/],
    ['passes the repair in a group', 'read', 'on', 0, /VALID/],
  ])('%s', async (_, MODE, FIX, expected, text) => {
    const project = await projectOf('seen-from-outside');
    const more = [
      '--nemesis',
      'lost-response:to=db',
      '--lanes',
      '1',
      '--time',
      '1',
      ...(MODE === 'named' ? ['--read-back', '/counts/$SEAMPROOF_ID'] : []),
    ];
    const { code, stdout } = await project.test({
      command: 'sh journey.sh',
      horizon: '1s',
      options: { MODE, FIX },
      more,
    });
    expect(stdout.replace(/\s+/g, ' ')).toMatch(text);
    expect(code, stdout).toBe(expected);
  });
});
