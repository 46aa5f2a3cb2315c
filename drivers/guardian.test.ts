import { existsSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { startGuardian } from './guardian.ts';
import { eventually, processOf, temporaryDirectory } from './test-support/index.ts';

const neverFails = (reason: Error): never => {
  throw reason;
};

describe('a guardian', () => {
  it('is gone when it was dismissed, also if it is stopped, and dismissing it twice does no harm', async () => {
    const proof = path.join(temporaryDirectory(), 'the command has run');
    const guardian = startGuardian(['touch', proof], neverFails);
    const pid = guardian.process?.pid;
    expect((await processOf(pid))?.group).toBe(pid);
    process.kill(pid ?? 0, 'SIGSTOP');
    await eventually(async () => (await processOf(pid))?.state === 'stopped', 'the stop');
    await guardian.dismiss();
    await guardian.dismiss();
    expect([await processOf(pid), existsSync(proof)]).toEqual([undefined, false]);
  });
});
