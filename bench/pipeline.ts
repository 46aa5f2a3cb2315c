/**
 * Measures the reference pipeline in whole runs without faults: how many orders a second it carries out at most, and
 * how many requests an order takes at the default rate. Other builds, given by their `dist/harness/cli/main.js`, are
 * measured in turns with this one.
 *
 * Try it: npm run bench:pipeline [-- --rounds 1 --time 120 --load full]
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { parseArgs } from 'node:util';
import type { TrafficRecord } from '../core/evidence/index.ts';
import type { Operation } from '../core/history/index.ts';

/**
 * The beginning of the load is not counted: the nodes still compile their code, and write each SKU for the first time.
 */
const warmUpSeconds = 5;
const loads = {
  'default rate': ['--rate', '30'],
  // More operations are due than the clients can begin. Some wait for the end of their order, so unfinished orders
  // can't pile up.
  'full load': ['--rate', '500', '--concurrency', '20'],
} as const;

interface Figures {
  readonly ordersPerSecond: number;
  readonly requestsPerOrder: number;
}

const { values, positionals } = parseArgs({
  options: {
    rounds: { type: 'string', default: '3' },
    time: { type: 'string', default: '20' },
    load: { type: 'string', default: '' },
  },
  allowPositionals: true,
});
const rounds = Number(values.rounds);
if (!Number.isInteger(rounds) || rounds < 1)
  throw new Error(`--rounds is ${values.rounds}; expected a whole number from 1`);
const loadSeconds = Number(values.time);
if (!(loadSeconds > warmUpSeconds))
  throw new Error(`--time is ${values.time}; expected more than ${warmUpSeconds} seconds`);
const commands = [
  path.join(import.meta.dirname, '../harness/cli/main.js'),
  ...positionals.map((file) => path.resolve(file)),
];
const rows = Object.entries(loads)
  .filter(([load]) => load.startsWith(values.load))
  .flatMap(([load, flags]) => commands.map((command) => ({ load, flags, command, all: [] as Figures[] })));
if (rows.length === 0) throw new Error(`--load is ${values.load}; expected default or full`);

for (let round = 1; round <= rounds; round += 1) {
  for (const { command, flags, all } of rows) all.push(measure(command, [...flags, '--seed', String(round)]));
}
console.table(
  rows.map(({ command, load, all }) => ({
    build: path.relative('.', path.resolve(command, '../../..')),
    load,
    'orders a second': median(all.map(({ ordersPerSecond }) => ordersPerSecond)),
    'requests for each': median(all.map(({ requestsPerOrder }) => requestsPerOrder)),
  })),
);

function median(numbers: readonly number[]): number {
  return Number((numbers.toSorted((a, b) => a - b)[Math.floor(numbers.length / 2)] ?? 0).toFixed(1));
}

function measure(command: string, flags: readonly string[]): Figures {
  const runs = mkdtempSync(path.join(tmpdir(), 'seamproof-pipeline-'));
  try {
    const common = ['--time', String(loadSeconds), '--runs-directory', runs, '--reporter', 'list', '--quiet'];
    const { status, stdout, stderr } = spawnSync(process.execPath, [command, 'test', ...common, ...flags], {
      encoding: 'utf8',
    });
    if (status !== 0)
      throw new Error(`only a valid run counts, but this one exited with ${status}:\n${stdout}${stderr}`);
    const read = <Line>(name: string): readonly Line[] =>
      readFileSync(path.join(runs, 'latest', name), 'utf8')
        .trimEnd()
        .split('\n')
        .map((line) => JSON.parse(line) as Line);
    return figuresOf(read<Operation>('history.jsonl'), read<TrafficRecord>('traffic.jsonl'));
  } finally {
    rmSync(runs, { recursive: true });
  }
}

function figuresOf(history: readonly Operation[], traffic: readonly TrafficRecord[]): Figures {
  const beganAt = history[0]?.time ?? 0;
  const isCounted = (time: number): boolean =>
    time >= beganAt + warmUpSeconds * 1e9 && time < beganAt + loadSeconds * 1e9;
  // Customers repeat some orders under the same key. Only the first response counts.
  const placedAt = new Map<string | undefined, number>();
  for (const { f, type, key, time } of history)
    if (f === 'place-order' && type === 'ok' && !placedAt.has(key)) placedAt.set(key, time);
  const orders = [...placedAt.values()].filter(isCounted).length;
  const requests = traffic.filter(({ receivedAt }) => isCounted(receivedAt)).length;
  return { ordersPerSecond: orders / (loadSeconds - warmUpSeconds), requestsPerOrder: requests / orders };
}
