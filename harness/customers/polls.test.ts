import { spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { LatePoller } from './polls.ts';

const read = (pid: number | string, file: string): string => readFileSync(`/proc/${pid}/${file}`, 'utf8');

async function waitingIn(program: string) {
  const { pid = 0 } = spawn('sh', ['-c', `${program}; true`], { detached: true, stdio: 'ignore' });
  const poller = new LatePoller(pid);
  onTestFinished(() => {
    poller.end();
    process.kill(-pid, 'SIGKILL');
  });
  const child = (): string => read(pid, `task/${pid}/children`).trim();
  await expect.poll(() => child() && read(child(), 'comm').trim()).toBe(program.split(' ')[0]);
  poller.slowDown(0);
  return { poller, isStopped: () => /\) T /.test(read(child(), 'stat')) };
}

describe.runIf(existsSync(`/proc/self/task/${process.pid}/children`))('late customers', () => {
  it('sleep longer once they are many, and are never stopped in a request', async () => {
    const few: Awaited<ReturnType<typeof waitingIn>>[] = [];
    for (let count = 0; count < 6; count += 1) few.push(await waitingIn('sleep 60'));
    const [asking, sleeping] = [await waitingIn('tail -f /dev/null'), await waitingIn('sleep 60')];
    await expect.poll(sleeping.isStopped).toBe(true);
    expect([...few, asking].some(({ isStopped }) => isStopped())).toBe(false);
    sleeping.poller.slowDown(3000);
    await expect.poll(sleeping.isStopped).toBe(false);
  });

  it('sleep longer even alone while they poll in vain', async () => {
    const { poller, isStopped } = await waitingIn('sleep 60');
    poller.slowDown(0, true);
    await expect.poll(isStopped).toBe(true);
  });
});
