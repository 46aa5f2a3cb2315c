/**
 * What relays cost: the echo server and its load in two of ten services, started by compose alone and by the harness.
 */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { requireCompose } from '../../drivers/docker/compose/command.ts';
import { ComposeDriver } from '../../drivers/docker/compose/driver.ts';
import { connectEngine } from '../../drivers/docker/engine.ts';
import { runScript } from '../../drivers/docker/exec.ts';
import { ensureRelayImage } from '../../drivers/docker/image.ts';
import { nameOf } from '../../drivers/docker/labels.ts';
import { openJournal } from '../../drivers/index.ts';
import { bytes } from '../../proxy/bytes/protocol.ts';
import { createProxyPlane } from '../../proxy/index.ts';
import { type Figures, measureInTurns, medianOf, roundSeconds, type Table } from './rounds.ts';
import type { Stage } from './stage.ts';

const port = 7000;
const nodes = ['echo', 'load', ...Array.from({ length: 8 }, (_, index) => `idle${index}`)];

const rows = [
  ['relay: one request after the other, median', 'ask', 1, 100, 'p50Us', 'µs'],
  ['relay: fifty connections, small requests', 'ask', 50, 100, 'perSecond', '/s'],
  ['relay: one connection, 64 kB messages', 'stream', 1, 65_536, 'megabytesPerSecond', 'MB/s'],
] as const;

export async function measureRelay(stage: Stage, isWanted: (row: string) => boolean): Promise<Table> {
  const wanted = rows.filter(([name]) => isWanted(name));
  if (wanted.length === 0) return {};
  const engine = await Promise.all([connectEngine(), requireCompose()]).then(
    ([found]) => found,
    (error: unknown) => void console.warn(`Skipped relays: ${String(error)}`),
  );
  if (engine === undefined) return {};
  const directory = stage.directory();
  const program = path.join(directory, 'load');
  execFileSync('cc', [
    '-std=gnu23',
    '-O2',
    '-static',
    '-pthread',
    '-o',
    program,
    path.join(import.meta.dirname, 'load.c'),
  ]);
  const image = await ensureRelayImage(engine, { note: console.warn });
  const service = { image, volumes: [`${program}:/load:ro`], stop_signal: 'SIGKILL' };
  const echo = { ...service, command: ['/load', 'serve', `${port}`], environment: { LOAD_HOST: '0.0.0.0' } };
  const file = path.join(directory, 'compose.yaml');
  writeFileSync(
    file,
    JSON.stringify({ services: { ...Object.fromEntries(nodes.map((node) => [node, service])), echo } }),
  );

  const projects = [await timed(() => startPlain(stage, file)), await timed(() => startRelayed(stage, file))];
  // A way's port stands for its project.
  const ways = new Map(['compose', 'relayed'].map((name, index) => [name, { port: index }]));
  const table: Table = {
    'relay: start of ten services': Object.fromEntries(
      [...ways].map(([way, { port: index }]) => [way, `${projects[index]?.seconds} s`]),
    ),
  };
  for (const [name, mode, connections, length, figure, unit] of wanted) {
    const script = `LOAD_HOST=$(getent hosts echo | cut -d' ' -f1) /load ${mode} ${port} ${connections} ${roundSeconds} ${length}`;
    const rounds = await measureInTurns(ways, async ({ port: index }) => {
      const load = engine.docker.getContainer(`${projects[index]?.name}-load-1`);
      return JSON.parse(await runScript(load, script)) as Figures;
    });
    table[name] = Object.fromEntries([...ways.keys()].map((way) => [way, medianOf(rounds, way, figure, unit)]));
  }
  await stage.close();
  return table;
}

/** `start` resolves with the name of its project. */
async function timed(start: () => string | Promise<string>): Promise<{ name: string; seconds: string }> {
  const from = performance.now();
  const name = await start();
  return { name, seconds: ((performance.now() - from) / 1000).toFixed(1) };
}

function startPlain(stage: Stage, file: string): string {
  const name = `seamproof-bench-${process.pid}`;
  const compose = (...words: readonly string[]): unknown =>
    execFileSync('docker', ['compose', '--project-name', name, '--file', file, ...words], { stdio: 'ignore' });
  stage.defer(() => compose('down'));
  compose('up', '--detach');
  return name;
}

async function startRelayed(stage: Stage, file: string): Promise<string> {
  const runDirectory = stage.directory();
  const journal = openJournal(runDirectory);
  const project = {
    files: [file],
    profiles: [],
    invocation: { directory: path.dirname(file), variables: { COMPOSE_FILE: file } },
    without: [],
    outside: [],
    mountAsIs: [],
    variablesOf: () => ({}),
  };
  const driver = new ComposeDriver({
    project,
    runDirectory,
    runsDirectory: runDirectory,
    journal,
    note: console.warn,
    base: undefined,
  });
  const plane = createProxyPlane({ protocol: bytes, now: () => performance.now() * 1e6, onRecord: () => undefined });
  stage.defer(() => driver.dispose().then(() => plane.close()));
  const { signal } = new AbortController();
  await driver.createProject({
    nodes,
    variables: {},
    signal,
    arrive: ({ from = 'client', to, callee, caller }) => plane.link({ from, to }, callee).admit(caller),
  });
  await driver.up(signal, 120_000);
  return nameOf(journal.runId, 'project');
}
