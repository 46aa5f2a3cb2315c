/**
 * Measures the proxies of links beside Toxiproxy: throughput, requests, and new connections, each directly, through a
 * proxy that passes bytes, through one that names requests, and through Toxiproxy. All are processes of their own. The
 * load is a small program in C.
 *
 * Try it: npm run bench:links
 * Or some of it: npm run bench:links -- 'small requests'
 */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { freePorts } from '../drivers/index.ts';

const rounds = 7;
const seconds = 1;
const toxiproxyVersion = '2.11.0';

interface Figures {
  readonly megabytesPerSecond?: number;
  readonly perSecond?: number;
  readonly p50Us?: number;
  readonly p99Us?: number;
  /** CPU time of the proxy for each request. */
  readonly cpuUs?: number;
}

/** The figures of each round, by the way from the load to the server. */
type Rounds = readonly ReadonlyMap<string, Figures>[];

const measurements = [
  {
    name: 'one connection, 64 kB messages',
    arguments: ['stream', 1, 65_536],
    figure: 'megabytesPerSecond',
    unit: 'MB/s',
  },
  {
    name: 'a hundred connections, 64 kB messages',
    arguments: ['stream', 100, 65_536],
    figure: 'megabytesPerSecond',
    unit: 'MB/s',
  },
  { name: 'one request after the other, median', arguments: ['ask', 1, 100], figure: 'p50Us', unit: 'µs' },
  { name: 'one request after the other, 99 %', arguments: ['ask', 1, 100], figure: 'p99Us', unit: 'µs' },
  { name: 'a hundred connections, small requests', arguments: ['ask', 100, 100], figure: 'perSecond', unit: '/s' },
  {
    name: 'a hundred connections, small requests: CPU time',
    arguments: ['ask', 100, 100],
    figure: 'cpuUs',
    unit: 'µs',
  },
  { name: 'new connections', arguments: ['connect', 4, 100], figure: 'perSecond', unit: '/s' },
] as const;

const scratch = mkdtempSync(path.join(tmpdir(), 'seamproof-links-'));
const load = path.join(scratch, 'load');
const children: ChildProcess[] = [];
/** The process that stands between load and server, by its port. */
const proxies = new Map<number, number>();
try {
  const source = path.join(import.meta.dirname, '../../bench/links/load.c');
  execFileSync('cc', ['-O2', '-pthread', '-o', load, source]);
  const [echoPort = 0, toxiproxyPort = 0, toxiproxyApi = 0] = await freePorts(3);
  await start(load, ['serve', String(echoPort)]);
  const proxy = path.join(import.meta.dirname, 'links/proxy.js');
  const ways = new Map([
    ['direct', echoPort],
    ['bytes', Number(await start(process.execPath, [proxy, 'tcp', String(echoPort)]))],
    ['requests', Number(await start(process.execPath, [proxy, 'redis', String(echoPort)]))],
  ]);
  const toxiproxy = findToxiproxy();
  if (toxiproxy === undefined) {
    console.log(`Toxiproxy is missing: go install github.com/Shopify/toxiproxy/v2/cmd/server@v${toxiproxyVersion}`);
  } else {
    await startToxiproxy(toxiproxy, toxiproxyApi, toxiproxyPort, echoPort);
    ways.set('Toxiproxy', toxiproxyPort);
  }
  const table: Record<string, Record<string, string>> = {};
  /** By the arguments of the load. Rows with the same load are figures of the same rounds. */
  const measured = new Map<string, Rounds>();
  for (const { name, arguments: given, figure, unit } of measurements.filter((one) =>
    one.name.includes(process.argv[2] ?? ''),
  )) {
    const all = measured.get(given.join()) ?? measureInTurns(ways, given);
    measured.set(given.join(), all);
    const valueIn = (round: Rounds[number], way: string): number => round.get(way)?.[figure] ?? Number.NaN;
    const medians = [...ways.keys()].map((way) => [way, median(all.map((round) => valueIn(round, way)))] as const);
    const ratio = (way: string): string =>
      ways.has('Toxiproxy')
        ? median(all.map((round) => valueIn(round, way) / valueIn(round, 'Toxiproxy'))).toFixed(2)
        : '';
    table[name] = {
      ...Object.fromEntries(
        medians.map(([way, value]) => [way, `${value >= 100 ? Math.round(value) : value.toFixed(1)} ${unit}`]),
      ),
      'bytes ÷ Toxiproxy': ratio('bytes'),
      'requests ÷ Toxiproxy': ratio('requests'),
    };
  }
  console.table(table);
} finally {
  for (const child of children) child.kill('SIGKILL');
  rmSync(scratch, { recursive: true });
}

/**
 * The speed of a machine changes from second to second. So rounds are short, and only figures of the same round are
 * compared.
 */
function measureInTurns(ways: ReadonlyMap<string, number>, given: readonly [string, number, number]): Rounds {
  return Array.from({ length: rounds }, () => new Map([...ways].map(([way, port]) => [way, measure(port, given)])));
}

function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? Number.NaN;
}

function measure(port: number, [mode, connections, bytes]: readonly [string, number, number]): Figures {
  const before = cpuUs(port);
  const figures = JSON.parse(
    execFileSync(load, [mode, port, connections, seconds, bytes].map(String), { encoding: 'utf8' }),
  ) as Figures;
  return { ...figures, cpuUs: (cpuUs(port) - before) / ((figures.perSecond ?? Number.NaN) * seconds) };
}

/**
 * How long the proxy at this port has computed so far, in its own code and in the system. Linux counts in hundredths of
 * a second.
 */
function cpuUs(port: number): number {
  const proxy = proxies.get(port);
  if (proxy === undefined) return 0;
  const [user = 0, system = 0] = readFileSync(`/proc/${proxy}/stat`, 'utf8')
    .replace(/^.*\) /, '')
    .split(' ')
    .slice(11, 13)
    .map(Number);
  return (user + system) * 10_000;
}

/** Resolves with the first line that the program prints. */
async function start(program: string, given: readonly string[]): Promise<string> {
  const child = spawn(program, given, { stdio: ['ignore', 'pipe', 'inherit'] });
  children.push(child);
  const [line] = (await once(createInterface(child.stdout), 'line')) as [string];
  if (program === process.execPath) proxies.set(Number(line), child.pid ?? 0);
  return line;
}

function findToxiproxy(): string | undefined {
  const goPath = process.env['GOPATH'] ?? path.join(homedir(), 'go');
  const places = [
    path.join(goPath, 'bin/server'),
    ...(process.env['PATH'] ?? '').split(path.delimiter).map((folder) => `${folder}/toxiproxy-server`),
  ];
  return places.find((place) => existsSync(place));
}

async function startToxiproxy(program: string, api: number, port: number, upstream: number): Promise<void> {
  const child = spawn(program, ['-host', '127.0.0.1', '-port', String(api)], { stdio: 'ignore' });
  children.push(child);
  proxies.set(port, child.pid ?? 0);
  const proxy = { name: 'echo', listen: `127.0.0.1:${port}`, upstream: `127.0.0.1:${upstream}`, enabled: true };
  for (;;) {
    const created = await fetch(`http://127.0.0.1:${api}/proxies`, {
      method: 'POST',
      body: JSON.stringify(proxy),
    }).catch(() => undefined);
    if (created?.ok === true) return;
    if (child.exitCode !== null) throw new Error(`Toxiproxy ended with ${child.exitCode}`);
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
}
