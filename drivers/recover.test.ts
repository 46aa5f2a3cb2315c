import { type ChildProcess, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { appendFileSync, existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, onTestFinished, test } from 'vitest';
import { hasProgram } from '../tests/test-support/needs.ts';
import { type DriverKind, recoverAll } from './index.ts';
import { type JournalEntry, openJournal, readJournal } from './journal.ts';
import { procTable, psTable, runIdVariable, systemProcessTable } from './process-table.ts';
import { recoverRun } from './recover.ts';
import {
  eventually,
  openRun,
  processOf,
  readLog,
  runsForever,
  scriptNode,
  temporaryDirectory,
} from './test-support/index.ts';

interface Doomed {
  readonly runId: string;
  readonly pids: Readonly<Record<'family' | 'paused' | 'stubborn', number>>;
  readonly child: number;
  readonly stray: number;
  readonly harness: ChildProcess;
}

/** Starts a harness as a separate process, with a running, a paused and a stubborn node. The test then kills it. */
async function startDoomedHarness(runDirectory: string): Promise<Doomed> {
  const fixture = fileURLToPath(new URL('test-support/doomed-harness.mjs', import.meta.url));
  const harness = spawn(process.execPath, [fixture, runDirectory], { stdio: ['ignore', 'pipe', 'inherit'] });
  onTestFinished(() => void harness.kill('SIGKILL'));
  let output = '';
  harness.stdout.on('data', (part: Buffer) => {
    output += part.toString();
  });
  await eventually(
    () =>
      output.includes('\n') &&
      readLog(runDirectory, 'family').includes('\n') &&
      readLog(runDirectory, 'stubborn').includes('ignoring SIGTERM'),
    'the doomed harness',
  );
  const doomed: Doomed = { ...JSON.parse(output), ...JSON.parse(readLog(runDirectory, 'family')), harness };
  // Ends the processes of the run even when the recovery under test fails to.
  onTestFinished(async () => {
    for (const view of await systemProcessTable().all())
      if (view.belongsTo(doomed.runId)) process.kill(view.pid, 'SIGKILL');
  });
  return doomed;
}

async function killHarness({ harness }: Doomed): Promise<void> {
  const exited = once(harness, 'exit');
  harness.kill('SIGKILL');
  await exited;
}

async function startProcess(env: NodeJS.ProcessEnv = {}, script = 'setInterval(() => {}, 1000)'): Promise<number> {
  const child = spawn(process.execPath, ['-e', script], {
    detached: true,
    stdio: 'ignore',
    env: { ...process.env, ...env },
  });
  onTestFinished(() => void child.kill('SIGKILL'));
  if (child.pid === undefined) throw new Error('the process did not start');
  // `spawn` returns a moment before the system shows the environment of the new program.
  const runId = env[runIdVariable];
  if (runId !== undefined)
    await eventually(async () => (await processOf(child.pid))?.belongsTo(runId) === true, 'its environment');
  return child.pid;
}

function writeJournal(runDirectory: string, entries: readonly JournalEntry[]): void {
  mkdirSync(runDirectory, { recursive: true });
  writeFileSync(
    path.join(runDirectory, 'journal.jsonl'),
    entries.map((entry) => `${JSON.stringify(entry)}\n`).join(''),
  );
}

const deadHarness = { pid: 1, startTime: 'long ago' };

describe('recovering a run whose harness was killed', () => {
  test('ends every process of the run, in any state, and finds nothing the second time', async () => {
    const runDirectory = temporaryDirectory();
    const doomed = await startDoomedHarness(runDirectory);
    const allPids = [...Object.values(doomed.pids), doomed.child, doomed.stray];
    expect(await recoverRun(runDirectory, { graceMs: 100 })).toMatchObject({ outcome: 'harness-alive', ended: [] });
    await killHarness(doomed);
    expect((await Promise.all(allPids.map(processOf))).map((view) => view?.state)).toEqual([
      'running',
      'stopped',
      'running',
      'running',
      'running',
    ]);
    const unrelated = await startProcess();

    const recovery = await recoverRun(runDirectory, { graceMs: 100 });
    expect(recovery).toMatchObject({ runDirectory, outcome: 'recovered', notOurs: [], left: [] });
    expect(recovery.ended.toSorted((a, b) => a.pid - b.pid)).toEqual(
      [...Object.entries(doomed.pids).map(([node, pid]) => ({ node, pid })), { pid: doomed.stray }].toSorted(
        (a, b) => a.pid - b.pid,
      ),
    );
    expect(await Promise.all(allPids.map(processOf))).toEqual(allPids.map(() => undefined));
    expect((await processOf(unrelated))?.state).toBe('running');
    expect(readJournal(runDirectory)?.at(-1)).toMatchObject({ entry: 'recovered' });
    expect(await recoverRun(runDirectory, { graceMs: 100 })).toMatchObject({
      outcome: 'nothing-left',
      ended: [],
      left: [],
    });
  });

  test('ends a process that was started just before the harness died, whose pid is not in the journal', async () => {
    const runDirectory = temporaryDirectory();
    const runId = randomUUID();
    const unrecorded = await startProcess({ [runIdVariable]: runId });
    writeJournal(runDirectory, [
      { entry: 'run', schemaVersion: 1, runId, ...deadHarness },
      { entry: 'starting', node: 'a' },
    ]);
    expect(await recoverRun(runDirectory, { graceMs: 100 })).toMatchObject({
      outcome: 'recovered',
      ended: [{ pid: unrecorded }],
    });
    expect(await processOf(unrecorded)).toBeUndefined();
  });

  test('asks a driver to undo what it made outside this machine, until nothing is left', async () => {
    const runDirectory = temporaryDirectory();
    writeJournal(runDirectory, [
      { entry: 'run', schemaVersion: 1, runId: randomUUID(), ...deadHarness },
      { entry: 'made', driver: 'cloud', thing: 'instance 1' },
      { entry: 'made', driver: 'cloud', thing: 'instance 2' },
    ]);
    const results = [
      { removed: ['instance 1'], left: ['instance 2: busy'] },
      { removed: ['instance 2'], left: [] },
    ];
    const requested: (readonly unknown[])[] = [];
    const cloud: DriverKind = {
      name: 'cloud',
      description: 'Somewhere else.',
      create: () => {
        throw new Error('nothing is started here');
      },
      recover: async (made) => {
        requested.push(made);
        return results[requested.length - 1] ?? { removed: [], left: [] };
      },
    };
    expect(await recoverRun(runDirectory, { kinds: [] })).toMatchObject({
      elsewhere: { left: [expect.stringContaining('cloud')] },
    });
    expect(await recoverRun(runDirectory, { kinds: [cloud] })).toMatchObject({
      outcome: 'recovered',
      elsewhere: results[0],
    });
    expect(await recoverRun(runDirectory, { kinds: [cloud] })).toMatchObject({
      outcome: 'recovered',
      elsewhere: results[1],
    });
    expect(await recoverRun(runDirectory, { kinds: [cloud] })).toMatchObject({ outcome: 'nothing-left' });
    expect(requested).toEqual([
      ['instance 1', 'instance 2'],
      ['instance 1', 'instance 2'],
    ]);
  });

  test('waits for a guardian that is at work, and does nothing again that this has done', async () => {
    const runDirectory = temporaryDirectory();
    const file = JSON.stringify(path.join(runDirectory, 'journal.jsonl'));
    // Once there is a journal, it writes that nothing is left, and ends.
    const guardian = await startProcess(
      {},
      `const { appendFileSync, existsSync } = require('node:fs');
      setInterval(() => {
        if (!existsSync(${file})) return;
        appendFileSync(${file}, '{"entry":"disposed"}\\n');
        process.exit();
      }, 10);`,
    );
    const startTime = (await processOf(guardian))?.startTime ?? '';
    writeJournal(runDirectory, [
      { entry: 'run', schemaVersion: 1, runId: randomUUID(), ...deadHarness, guardian: { pid: guardian, startTime } },
      { entry: 'made', driver: 'cloud', thing: 'instance 1' },
    ]);
    expect(await recoverRun(runDirectory)).toMatchObject({ outcome: 'nothing-left' });
  });

  test('never touches a process that has got the pid of one of the nodes', async () => {
    const runDirectory = temporaryDirectory();
    const reused = await startProcess();
    writeJournal(runDirectory, [
      { entry: 'run', schemaVersion: 1, runId: randomUUID(), ...deadHarness },
      { entry: 'started', node: 'a', pid: reused, startTime: `${(await processOf(reused))?.startTime}0` },
    ]);
    expect(await recoverRun(runDirectory, { graceMs: 100 })).toMatchObject({
      outcome: 'nothing-left',
      ended: [],
      notOurs: [],
      left: [],
    });
    expect((await processOf(reused))?.state).toBe('running');
  });

  test('never touches a process that does not carry the run id', async () => {
    const runDirectory = temporaryDirectory();
    const stranger = await startProcess({ [runIdVariable]: randomUUID() });
    const startTime = (await processOf(stranger))?.startTime ?? '';
    writeJournal(runDirectory, [
      { entry: 'run', schemaVersion: 1, runId: randomUUID(), ...deadHarness },
      { entry: 'started', node: 'a', pid: stranger, startTime },
    ]);
    expect(await recoverRun(runDirectory, { graceMs: 100 })).toMatchObject({
      outcome: 'nothing-left',
      notOurs: [{ node: 'a', pid: stranger }],
    });
    expect((await processOf(stranger))?.state).toBe('running');
  });

  test('reads a journal whose last line was cut short, and removes that line', async () => {
    const runDirectory = temporaryDirectory();
    const runId = randomUUID();
    const left = await startProcess({ [runIdVariable]: runId });
    writeJournal(runDirectory, [{ entry: 'run', schemaVersion: 1, runId, ...deadHarness }]);
    appendFileSync(path.join(runDirectory, 'journal.jsonl'), '{"entry":"star');
    expect(await recoverRun(runDirectory, { graceMs: 100 })).toMatchObject({
      outcome: 'recovered',
      ended: [{ pid: left }],
    });
    expect(readJournal(runDirectory)).toMatchObject([{ entry: 'run' }, { entry: 'recovered', pids: [left] }]);
  });

  test('reports the damaged line of a journal, and recovers what the other lines name', async () => {
    const runDirectory = temporaryDirectory();
    const runId = randomUUID();
    const left = await startProcess({ [runIdVariable]: runId });
    writeJournal(runDirectory, [{ entry: 'run', schemaVersion: 1, runId, ...deadHarness }]);
    appendFileSync(path.join(runDirectory, 'journal.jsonl'), '{"entry":"star\n');
    const recovery = await recoverRun(runDirectory, { graceMs: 100 });
    expect(recovery).toMatchObject({ outcome: 'unreadable', ended: [{ pid: left }] });
    expect(recovery.reason).toContain('journal.jsonl:2 is not a journal entry: {"entry":"star');
  });

  test('reports that there is no journal', async () => {
    expect(await recoverRun(temporaryDirectory())).toMatchObject({ outcome: 'no-journal' });
  });
});

test('recovering all runs recovers each once, leaves a run alone whose harness lives, and does not follow links', async () => {
  const runs = temporaryDirectory();
  const alive = openRun();
  await alive.driver.start(scriptNode('a', runsForever));
  const { pid } = await alive.driver.status('a');
  const runId = randomUUID();
  const left = await startProcess({ [runIdVariable]: runId });
  const abandoned = path.join(runs, 'smoke', '2026-01-01');
  writeJournal(abandoned, [{ entry: 'run', schemaVersion: 1, runId, ...deadHarness }]);
  const living = path.join(runs, 'smoke', '2026-01-02');
  writeJournal(living, readJournal(alive.runDirectory) ?? []);
  mkdirSync(path.join(runs, 'empty'));
  symlinkSync(abandoned, path.join(runs, 'latest'));
  const recoveries = await recoverAll(runs, { graceMs: 100 });
  expect(recoveries.map(({ runDirectory, outcome }) => [runDirectory, outcome]).toSorted()).toEqual([
    [abandoned, 'recovered'],
    [living, 'harness-alive'],
  ]);
  expect([await processOf(left), (await processOf(pid))?.state]).toEqual([undefined, 'running']);
});

test('recovers each part of a run wherever it lies, but believes no journal that a node may have written', async () => {
  const runs = temporaryDirectory();
  const parts = ['', 'control', 'lane-2/all/2/copy-2', 'lane-2/all/3/with-hooks/lane-3/all/4', 'copy-1-with-hooks'];
  const directoryOf = (part: string) => path.join(runs, 'data', '1', part);
  for (const part of [...parts, 'data/api', 'machines/api/tmp'])
    writeJournal(directoryOf(part), [{ entry: 'run', schemaVersion: 1, runId: randomUUID(), ...deadHarness }]);
  const recovered = (await recoverAll(runs)).map(({ runDirectory }) => runDirectory);
  expect(recovered.toSorted()).toEqual(parts.map(directoryOf).toSorted());
});

test('a run directory can have only one journal', () => {
  const runDirectory = temporaryDirectory();
  openJournal(runDirectory);
  expect(() => openJournal(runDirectory)).toThrow('belongs to another run');
});

const hasPs = hasProgram('ps', 'procps');

describe.each([
  ['/proc', procTable, existsSync('/proc/self')],
  ['ps', psTable, hasPs],
])('the process table from %s', (_, table, isThere) => {
  test.runIf(isThere)('shows the group, state and run of a process', async () => {
    const runId = randomUUID();
    const pid = await startProcess({ [runIdVariable]: runId });
    const view = await table.view(pid);
    expect(view).toMatchObject({ pid, group: pid, state: 'running' });
    expect((await table.view(pid))?.startTime).toBe(view?.startTime);
    expect([view?.belongsTo(runId), view?.belongsTo(randomUUID()), view?.belongsTo(runId.slice(0, -1))]).toEqual([
      true,
      false,
      false,
    ]);
    process.kill(pid, 'SIGSTOP');
    await eventually(async () => (await table.view(pid))?.state === 'stopped', 'the stop');
    expect((await table.all()).filter((it) => it.pid === pid)).toMatchObject([{ state: 'stopped' }]);
    process.kill(pid, 'SIGKILL');
    await eventually(async () => ((await table.view(pid))?.state ?? 'dead') === 'dead', 'the end');
  });
});

test.runIf(hasPs)('the harness goes on with its work while ps runs', async () => {
  let turns = 0;
  const counting = setInterval(() => {
    turns += 1;
  }, 1);
  onTestFinished(() => clearInterval(counting));
  await psTable.all();
  expect(turns).toBeGreaterThan(0);
});
