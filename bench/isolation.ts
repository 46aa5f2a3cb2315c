/**
 * Measures how long a history of transactions takes, from the file to the verdict: `npm run bench:isolation`. With
 * `--peer <program>` it also runs `adya check` on the same files, one after the other.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { type TransactionsShape, writeHistory } from './isolation/histories.ts';

const { values: options } = parseArgs({
  options: {
    /** The path of `adya`. */
    peer: { type: 'string' },
    runs: { type: 'string', default: '3' },
    /** Only rows whose name has this text. */
    rows: { type: 'string', default: '' },
  },
});

interface Row {
  readonly name: string;
  readonly shape: TransactionsShape;
  readonly barMs?: number;
  readonly barMegabytes?: number;
}

const usual = { model: 'list-append', clients: 20, activeKeys: 10, writesPerKey: 32 } as const;
const rows: readonly Row[] = [
  { name: '10,000 transactions', shape: { ...usual, transactions: 10_000 } },
  { name: '100,000 transactions', shape: { ...usual, transactions: 100_000 }, barMs: 1_500, barMegabytes: 300 },
  { name: '1,000,000 transactions', shape: { ...usual, transactions: 1_000_000 }, barMs: 10_000, barMegabytes: 1_500 },
  {
    name: '1,000,000 transactions, write skew at 90 %',
    shape: { ...usual, transactions: 1_000_000, writeSkewAt: 0.9 },
    barMs: 10_000,
    barMegabytes: 1_500,
  },
  // Every read returns the whole list, so the file grows with the square of its transactions.
  {
    name: '5,000 transactions on one key',
    shape: { ...usual, transactions: 5_000, activeKeys: 1, writesPerKey: 1_000_000 },
  },
  { name: '50,000 transactions on 100,000 keys', shape: { ...usual, transactions: 50_000, activeKeys: 100_000 } },
  { name: '100,000 transactions on registers', shape: { ...usual, model: 'rw-register', transactions: 100_000 } },
];

interface Measured {
  readonly verdict: string;
  readonly ms: number;
  readonly cpuMs: number;
  readonly megabytes: number;
}

const verdicts = ['valid', 'invalid', 'unknown'];
const folder = mkdtempSync(path.join(tmpdir(), 'bench-isolation-'));
const command = path.resolve(import.meta.dirname, '../harness/cli/main.js');

try {
  const columns = ['history', 'MB', 'verdict', 'seconds', 'on CPU', 'memory', 'bar met'];
  const ofPeer = options.peer === undefined ? [] : ['adya', 'seconds', 'on CPU', 'memory'];
  console.log(`| ${[...columns, ...ofPeer].join(' | ')} |\n|${'---|'.repeat(columns.length + ofPeer.length)}`);
  for (const row of rows.filter(({ name }) => name.includes(options.rows))) {
    const file = path.join(folder, 'history.jsonl');
    await writeHistory(file, row.shape);
    const own: Measured[] = [];
    const peer: Measured[] = [];
    for (let run = 0; run < Number(options.runs); run++) {
      own.push(measure(process.execPath, [command, 'check', file, '--quiet']));
      if (options.peer !== undefined) peer.push(measure(options.peer, ['check', '--model', row.shape.model, file]));
    }
    const middle = median(own);
    const { barMs = Number.POSITIVE_INFINITY, barMegabytes = Number.POSITIVE_INFINITY } = row;
    const isMet = middle.ms <= barMs && middle.megabytes <= barMegabytes;
    const bar = row.barMs === undefined ? '' : isMet ? 'yes' : 'NO';
    const cells = [row.name, (statSync(file).size / 1e6).toFixed(0), ...figures(middle), bar];
    console.log(`| ${[...cells, ...(peer.length === 0 ? [] : figures(median(peer)))].join(' | ')} |`);
  }
} finally {
  rmSync(folder, { recursive: true });
}

/** Runs a command alone and asks the system what it used. */
function measure(program: string, args: readonly string[]): Measured {
  const timed = path.join(folder, 'time');
  const began = performance.now();
  const { status } = spawnSync('/usr/bin/time', ['-f', '%U %S %M', '-o', timed, program, ...args], { stdio: 'ignore' });
  const ms = performance.now() - began;
  const used = spawnSync('tail', ['-n', '1', timed], { encoding: 'utf8' }).stdout.trim().split(' ').map(Number);
  const [user = 0, system = 0, kilobytes = 0] = used;
  return {
    verdict: verdicts[status ?? -1] ?? `exit code ${status}`,
    ms,
    cpuMs: (user + system) * 1000,
    megabytes: kilobytes / 1024,
  };
}

function median(measured: readonly Measured[]): Measured {
  return [...measured].sort((a, b) => a.ms - b.ms)[measured.length >> 1] as Measured;
}

function figures({ verdict, ms, cpuMs, megabytes }: Measured): readonly string[] {
  return [verdict, (ms / 1000).toFixed(1), (cpuMs / 1000).toFixed(1), `${megabytes.toFixed(0)} MB`];
}
