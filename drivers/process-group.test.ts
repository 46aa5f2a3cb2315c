import { spawn } from 'node:child_process';
import { expect, it, onTestFinished } from 'vitest';
import { ProcessGroup } from './process-group.ts';

it('counts a dying process without an environment, but not a stranger who has got its id', async () => {
  // The kernel must know the group.
  const child = spawn('sleep', ['60'], { detached: true });
  onTestFinished(() => void child.kill());
  const pid = child.pid as number;
  const orphan = { pid: pid + 1, group: pid, state: 'running', startTime: 'early', belongsTo: () => true };
  const table = { view: async () => undefined, all: async () => [orphan] };
  const group = new ProcessGroup(table as never, { pid, startTime: '', runId: 'run' });
  await group.ofGroup();
  orphan.belongsTo = () => false;
  expect(await group.ofGroup()).toEqual([orphan]);
  orphan.startTime = 'late';
  expect(await group.ofGroup()).toEqual([]);
});
