/** The real agent, against a process with threads in a cgroup of its own. */
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { hasProgram, impossible } from '../../tests/test-support/needs.ts';
import { Tracer, tracerCommand } from './tracer.ts';

const id = randomUUID();
const cgroup = `/sys/fs/cgroup/${existsSync('/sys/fs/cgroup/freezer') ? 'freezer/' : ''}${id}`;

function hasCgroup(): boolean {
  try {
    mkdirSync(cgroup);
    afterAll(() => rmdirSync(cgroup));
    return true;
  } catch {
    return impossible('tests of the tracer', 'they need the right to make a cgroup');
  }
}

async function start(silenceMs = 60_000, container = id) {
  const service = spawn(process.execPath, ['-e', 'process.stdin.pipe(process.stdout)']);
  const exited = once(service, 'exit');
  writeFileSync(`${cgroup}/cgroup.procs`, String(service.pid));
  const answers = () => service.stdin.write('.') && once(service.stdout, 'data');
  await answers();
  const [program = '', ...words] = tracerCommand(`containerd://${container}`, silenceMs);
  const agent = spawn(program, words);
  const tracer = new Tracer({
    write: (bytes) => void agent.stdin.write(bytes),
    close: () => void agent.stdin.destroy(),
    read: (data, ended) => void agent.stdout.on('data', data).on('end', () => ended('ended')),
  });
  onTestFinished(async () => {
    tracer.close();
    service.kill('SIGKILL');
    await exited;
  });
  const task = `/proc/${service.pid}/task`;
  const states = () => [
    ...new Set(readdirSync(task).map((one) => /\) (.)/.exec(readFileSync(`${task}/${one}/stat`, 'utf8'))?.[1])),
  ];
  return { tracer, exited, answers, states };
}

describe.skipIf(!hasProgram('perl') || !hasCgroup())('the tracer', () => {
  it('holds every thread, and lets them go', async () => {
    const { tracer, states, answers } = await start();
    expect([await tracer.ask('probe'), await tracer.ask('pause'), await tracer.ask('state')]).toEqual([
      'ok',
      'ok',
      'paused',
    ]);
    await expect.poll(states).toEqual(['t']);
    expect([await tracer.ask('resume'), await tracer.ask('state')]).toEqual(['ok', 'running']);
    await answers();
  });

  it('kills what it has paused', async () => {
    const { tracer, exited } = await start();
    await tracer.ask('pause');
    expect(await tracer.ask('kill')).toBe('ok');
    expect(await exited).toEqual([null, 'SIGKILL']);
  });

  it.each(['ends', 'is silent'])('undoes a pause when the harness %s', async (how) => {
    const { tracer, answers, states } = await start(how === 'ends' ? 600_000 : 2000);
    expect(await tracer.ask('pause')).toBe('ok');
    if (how === 'ends') tracer.close();
    await answers();
    expect(states()).not.toContain('t');
  });

  it('finds no process of another container', async () => {
    const { tracer } = await start(60_000, randomUUID());
    expect(await tracer.ask('probe')).toBe('it sees no process of the container');
  });

  it('refuses to run without the id of a container, which would mean all processes', () => {
    expect(() => tracerCommand('containerd://', 1000)).toThrow('no id');
  });
});
