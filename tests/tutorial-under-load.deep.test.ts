/** The second tutorial, as its page has it: commands, output and fixes. */
import path from 'node:path';
import { expect, it } from 'vitest';
import { followTutorial } from './manual/tutorial.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { copyOfPayouts } from './test-support/payouts.ts';
import { runExpecting } from './test-support/whole-run.ts';

it.runIf(hasOwnNetworksAnd('psql', 'curl'))(
  'each fault finds its bug, and passes after its fix',
  { timeout: 900_000 },
  async () => {
    const directory = copyOfPayouts();
    const setUp: string[] = [];
    const codes = await followTutorial(
      directory,
      (line, code) => runExpecting(code === 0 ? 'valid' : 'invalid', directory, line),
      async (line) => setUp.push(line.trim()),
      path.resolve(import.meta.dirname, '../docs/get-started/under-load.md'),
    );
    // The copy stands for these, so nothing is downloaded.
    expect(setUp).toEqual(['npm install pg', 'cp node_modules/seamproof/examples/payouts/* .']);
    expect(codes).toEqual([1, 0, 1, 0, 1, 0]);
  },
);
