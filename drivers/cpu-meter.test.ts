import { execFileSync, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { availableParallelism } from 'node:os';
import { describe, expect, it, onTestFinished } from 'vitest';
import { followProcesses, startCpuMeter } from './cpu-meter.ts';
import { runIdVariable, statFieldsOf } from './process-table.ts';

const spin = 'while [ $SECONDS -lt 60 ]; do :; done';

describe.runIf(process.platform === 'linux')('the CPU meter', () => {
  const untilUsed = (pid: number) => expect.poll(() => Number(statFieldsOf(pid)?.[11])).toBeGreaterThan(20);

  it("counts a node's daemon for its own run, and against any other", async () => {
    const runId = randomUUID();
    const [own, other] = [runId, randomUUID()].map((id) =>
      startCpuMeter(followProcesses({ runId: id, inContainers: false })),
    );
    const env = { ...process.env, [runIdVariable]: runId };
    const pid = Number(execFileSync('bash', ['-c', `(${spin}) >/dev/null 2>&1 & echo $!`], { env }));
    onTestFinished(() => void process.kill(pid));
    await untilUsed(pid);
    expect(own?.().others).toBeLessThan(other?.().others ?? 0);
  });

  it("tells its own nodes from those of another lane, and from the machine's", async () => {
    const runId = randomUUID();
    const children = [runId, randomUUID()].map((id) =>
      spawn('sh', ['-c', 'echo; read -r _'], { env: { ...process.env, [runIdVariable]: id } }),
    );
    onTestFinished(() => {
      for (const child of children) child.kill();
    });
    // `spawn` may return before the kernel shows the new program's environment.
    await Promise.all(children.map(({ stdout }) => once(stdout, 'data')));
    const found = followProcesses({ runId, inContainers: false })();
    expect([...children, { pid: 1 }].map(({ pid = 0 }) => found.get(pid))).toEqual([
      'own',
      'of another lane',
      'foreign',
    ]);
  });

  it('sees children wait that have too few CPUs', async () => {
    const children = Array.from({ length: 2 * availableParallelism() }, () => spawn('bash', ['-c', spin]));
    onTestFinished(() => {
      for (const child of children) child.kill();
    });
    const measure = startCpuMeter(followProcesses({ runId: randomUUID(), inContainers: false }));
    await expect.poll(() => measure().waited, { interval: 200 }).toBeGreaterThan(0.4);
  });
});
