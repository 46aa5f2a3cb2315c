/**
 * Measures how fast the checker decides linearizability. It generates histories from a seed and writes them to files.
 * Each row of the table is measured in a separate process, so that the peak memory is that of the row alone. The table
 * shows medians beside their limits ("bar").
 *
 *     npm run bench:linearizable                               every row
 *     npm run bench:linearizable -- --rows unique            rows whose name contains this
 *     npm run bench:linearizable -- --keep histories/        keep the files, to compare with another checker
 *     npm run bench:linearizable -- --against ../other/dist/bench/linearizable.js    ratios to another build, which takes turns with this one
 *     npm run bench:linearizable -- --chart growth.svg       a chart of time and memory from a thousand operations to a million
 *     npm run bench:linearizable -- --file h.jsonl --model cas-register    measure an existing history
 *     npm run bench:linearizable -- --write h.jsonl --workload stack --operations 5000 --clients 20 --lost 0.01
 */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { growthChart, type Point } from './linearizable/chart.ts';
import { compare, comparisonHead, comparisonRow } from './linearizable/comparison.ts';
import { type HistoryShape, isWorkload, writeHistory } from './linearizable/histories.ts';
import { type Measurement, measure } from './linearizable/measure.ts';
import { growth, type Row, rows } from './linearizable/rows.ts';
import { head, rowOf } from './linearizable/table.ts';

const { values: options } = parseArgs({
  options: {
    rows: { type: 'string', default: '' },
    runs: { type: 'string', default: '3' },
    keep: { type: 'string' },
    against: { type: 'string' },
    rounds: { type: 'string', default: '3' },
    chart: { type: 'string' },
    file: { type: 'string', multiple: true },
    model: { type: 'string', default: 'cas-register' },
    write: { type: 'string' },
    workload: { type: 'string', default: 'cas-register' },
    operations: { type: 'string', default: '10000' },
    clients: { type: 'string', default: '10' },
    keys: { type: 'string', default: '1' },
    values: { type: 'string' },
    lost: { type: 'string', default: '0' },
    seed: { type: 'string', default: '1' },
    /** Adds a stale read after this fraction of the history, for example 0.9. */
    stale: { type: 'string' },
    /** Prints the result as compact JSON. The benchmark starts the process of each row with this option. */
    json: { type: 'boolean', default: false },
  },
});

if (options.file !== undefined) await measureFiles(options.file);
else if (options.write !== undefined) await writeHistory(options.write, requestedShape());
else if (options.chart !== undefined) await drawGrowth(options.chart);
else if (options.against !== undefined) await printComparison(options.against);
else await printTable();

async function measureFiles(files: readonly string[]): Promise<void> {
  const measurement = await measure({ files, model: options.model, runs: Number(options.runs) });
  process.stdout.write(options.json ? JSON.stringify(measurement) : `${JSON.stringify(measurement, undefined, 2)}\n`);
}

function requestedShape(): HistoryShape {
  const { workload, operations, clients, keys, values, lost, seed, stale } = options;
  if (!isWorkload(workload))
    throw new Error(`expected --workload cas-register, unique-register, fifo-queue or stack, got ${workload}`);
  return {
    workload,
    operations: Number(operations),
    clients: Number(clients),
    keys: Number(keys),
    seed: Number(seed),
    lost: Number(lost),
    ...(values === undefined ? {} : { values: Number(values) }),
    ...(stale === undefined ? {} : { staleReadAt: Number(stale) }),
  };
}

async function printTable(): Promise<void> {
  console.log(head());
  await inFolder(async (folder) => {
    for (const row of rows.filter(({ name }) => name.includes(options.rows)))
      console.log(rowOf(row, await measuredRow(row, folder)));
  });
}

async function printComparison(other: string): Promise<void> {
  console.log(comparisonHead);
  await inFolder(async (folder) => {
    for (const row of rows.filter(({ name }) => name.includes(options.rows))) {
      const compared = await withFiles(row, folder, (files) =>
        compare(
          () => measureInOwnProcess(row, files),
          () => measureInOwnProcess(row, files, other),
          Number(options.rounds),
        ),
      );
      if (compared !== undefined) console.log(comparisonRow(row.name, compared));
    }
  });
}

async function drawGrowth(file: string): Promise<void> {
  const points: Point[] = [];
  await inFolder(async (folder) => {
    for (const row of growth) {
      const measured = await measuredRow(row, folder);
      if (measured === undefined || !('shape' in row.source)) continue;
      const { processorMs, peakMegabytes, mostHeld } = measured;
      const { workload, operations } = row.source.shape;
      points.push({ workload, operations, processorMs, peakMegabytes, mostHeld });
      console.log(
        `${row.name}: ${processorMs.toFixed(1)} ms, ${peakMegabytes.toFixed(0)} MB, ${mostHeld} configurations held`,
      );
    }
  });
  writeFileSync(file, await growthChart(points));
}

async function inFolder(act: (folder: string) => Promise<void>): Promise<void> {
  const folder = options.keep ?? mkdtempSync(path.join(tmpdir(), 'seamproof-bench-'));
  mkdirSync(folder, { recursive: true });
  try {
    await act(folder);
  } finally {
    if (options.keep === undefined) rmSync(folder, { recursive: true, force: true });
  }
}

function measuredRow(row: Row, folder: string): Promise<Measurement | undefined> {
  return withFiles(row, folder, (files) => measureInOwnProcess(row, files));
}

/** `undefined`: the files of the row are not available. */
async function withFiles<T>(
  row: Row,
  folder: string,
  measureAll: (files: readonly string[]) => T,
): Promise<T | undefined> {
  const files = await filesOf(row, folder);
  if (files.length === 0) return undefined;
  const measured = measureAll(files);
  if (options.keep === undefined && 'shape' in row.source) for (const file of files) rmSync(file);
  return measured;
}

function measureInOwnProcess(row: Row, files: readonly string[], benchmark = process.argv[1] as string): Measurement {
  const args = [
    benchmark,
    ...files.flatMap((file) => ['--file', file]),
    '--model',
    row.model,
    '--runs',
    options.runs,
    '--json',
  ];
  return JSON.parse(
    execFileSync(process.execPath, ['--max-old-space-size=8192', ...args], { encoding: 'utf8', maxBuffer: 1e8 }),
  );
}

/** The files of a row: generated ones, or recorded ones if they are available. */
async function filesOf({ name, source }: Row, folder: string): Promise<string[]> {
  if ('corpus' in source) {
    const corpora = process.env['SEAMPROOF_CORPORA'] ?? path.resolve(import.meta.dirname, '../../../shared/corpora');
    const at = path.join(corpora, source.corpus);
    if (!existsSync(at)) return [];
    return readdirSync(at)
      .filter((file) => source.matching.test(file))
      .map((file) => path.join(at, file));
  }
  const file = path.join(folder, `${name.replaceAll(/[^a-z0-9]+/gi, '-')}.jsonl`);
  await writeHistory(file, source.shape);
  return [file];
}
