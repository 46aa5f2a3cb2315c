/** The tutorial, as its page has it: files, commands, output and fix. */
import { afterAll, expect, it } from 'vitest';
import { followTutorial } from './manual/tutorial.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { runExpecting, temporaryDirectory } from './test-support/whole-run.ts';

const directory = temporaryDirectory();
afterAll(() => directory.remove());

it.runIf(hasOwnNetworksAnd())('the tutorial finds the bug, and passes after its fix', async () => {
  const codes = await followTutorial(directory.path, (line, code) =>
    runExpecting(code === 0 ? 'valid' : 'invalid', directory.path, line),
  );
  expect(codes).toEqual([0, 1, 0]);
});
