/**
 * Measures the command as whole processes: its start beside Node.js alone, and `harness check` beside Porcupine on each
 * generated row of `bench/linearizable.ts`. The programs take turns, and medians count. It needs Go and GNU time.
 *
 * Try it: npm run bench:command
 * Or the rows whose name contains a text: npm run bench:command -- 'stale read'
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { type HistoryShape, writeHistory } from './linearizable/histories.ts';
import { type Row, rows } from './linearizable/rows.ts';

const startRounds = 41;
const checkRounds = 3;
/** Porcupine's memory grows with the square of the operations on a key. */
const limits = { seconds: 30, kilobytes: 8_000_000 };

interface Outcome {
  readonly seconds: number;
  readonly megabytes: number;
  /** Absent if the process reached a limit. */
  readonly verdict: string | undefined;
}

const [wanted = ''] = process.argv.slice(2);
const harness = [process.execPath, path.join(import.meta.dirname, '../harness/cli/main.js')];
const scratch = mkdtempSync(path.join(tmpdir(), 'seamproof-command-'));
const history = path.join(scratch, 'history.jsonl');
const porcupine = path.join(scratch, 'porcupine');
try {
  if ('start'.includes(wanted)) await printStarts();
  execFileSync('go', ['build', '-o', porcupine], {
    cwd: path.join(import.meta.dirname, '../../bench/command/porcupine'),
  });
  console.log('| history | harness | Porcupine | ratio |\n|---|--:|--:|--:|');
  for (const row of rows.filter(({ name }) => name.includes(wanted))) {
    if ('shape' in row.source) await printCheck(row, row.source.shape);
  }
} finally {
  rmSync(scratch, { recursive: true, force: true });
}

async function printStarts(): Promise<void> {
  await writeHistory(history, { workload: 'cas-register', keys: 1, clients: 3, operations: 10, seed: 1 });
  const starts = [
    { name: 'node -e 0', command: [process.execPath, '-e', '0'] },
    { name: 'harness --version', command: [...harness, '--version'] },
    { name: 'harness test --help', command: [...harness, 'test', '--help'] },
    {
      name: 'completion in a shell',
      command: [...harness, '--get-yargs-completions', 'harness', 'test', '--nemesis', 'p'],
    },
    { name: 'harness check, ten operations', command: [...harness, 'check', history] },
  ].map((start) => ({ ...start, samples: [] as number[] }));
  for (let round = 0; round < startRounds; round++) {
    for (const { command, samples } of starts) {
      const startedAt = performance.now();
      execFileSync(command[0] as string, command.slice(1));
      samples.push(performance.now() - startedAt);
    }
  }
  const medians = starts.map(({ samples }) => median(samples, (ms) => ms));
  console.log('| command | ms | more than Node.js |\n|---|--:|--:|');
  for (const [at, ms] of medians.entries())
    console.log(`| ${starts[at]?.name} | ${ms.toFixed(0)} | ${(ms - (medians[0] as number)).toFixed(0)} |`);
  console.log();
}

async function printCheck({ name, model }: Row, shape: HistoryShape): Promise<void> {
  await writeHistory(history, shape);
  const own: Outcome[] = [];
  const peer: Outcome[] = [];
  for (let round = 0; round < checkRounds; round++) {
    own.push(run([...harness, 'check', history, '--model', model]));
    if (peer.every(({ verdict }) => verdict !== undefined)) peer.push(run([porcupine, model, history]));
  }
  const expected = shape.staleReadAt === undefined ? 'valid' : 'invalid';
  if (own.some(({ verdict }) => verdict !== expected) || peer.some(({ verdict = expected }) => verdict !== expected))
    throw new Error(`${name} is ${expected}, but the outcomes were ${JSON.stringify({ own, peer })}`);
  const [ours, theirs] = [median(own, ({ seconds }) => seconds), median(peer, ({ seconds }) => seconds)];
  const ratio = `${theirs.verdict === undefined ? 'under ' : ''}${(ours.seconds / theirs.seconds).toFixed(2)}`;
  console.log(`| ${name} | ${describe(ours)} | ${describe(theirs)} | ${ratio} |`);
}

function run(command: readonly string[]): Outcome {
  const memoryFile = path.join(scratch, 'memory');
  const limited = `ulimit -d ${limits.kilobytes}; exec /usr/bin/time -f %M -o "$0" timeout ${limits.seconds} "$@"`;
  const startedAt = performance.now();
  const { stdout } = spawnSync('sh', ['-c', limited, memoryFile, ...command], { encoding: 'utf8' });
  return {
    seconds: (performance.now() - startedAt) / 1_000,
    megabytes: Number(readFileSync(memoryFile, 'utf8').trim().split('\n').at(-1)) / 1_024,
    verdict: /^\W*(valid|invalid)\b/i.exec(stdout)?.[1]?.toLowerCase(),
  };
}

function describe({ seconds, megabytes, verdict }: Outcome): string {
  return `${verdict === undefined ? 'stopped: ' : ''}${seconds.toFixed(1)} s, ${megabytes.toFixed(0)} MB`;
}

function median<T>(samples: readonly T[], sizeOf: (sample: T) => number): T {
  return samples.toSorted((a, b) => sizeOf(a) - sizeOf(b))[samples.length >> 1] as T;
}
