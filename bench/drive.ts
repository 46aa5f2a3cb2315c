/**
 * Measures how many operations a second the harness drives against a store that responds at once, with all evidence
 * written to files: history, traffic and connections. More operations are due than it can begin. The store is a small
 * program in C.
 *
 * Try it: npm run bench:drive
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { createRecorder, type Operation } from '../core/history/index.ts';
import { openJsonLines } from '../core/history/jsonl.ts';
import { createClient } from '../harness/workloads/client/http1/index.ts';
import { runClients } from '../harness/workloads/client/index.ts';
import { createRandom } from '../harness/workloads/generator/index.ts';
import { uniqueRegisters } from '../harness/workloads/kinds/registers.ts';
import { createProxyPlane } from '../proxy/index.ts';
import { http1 } from '../proxy/protocols/http1/index.ts';
import { tcp } from '../proxy/protocols/tcp/index.ts';

const rounds = 5;
const timeMs = 3_000;
const duePerSecond = 30_000;
const concurrency = 50;

const requests = {
  read: ({ key }: { key?: string }) => ({ method: 'GET', path: `/registers/${key}` }),
  write: ({ key, value }: { key?: string; value: unknown }) => ({
    method: 'PUT',
    path: `/registers/${key}`,
    body: value,
  }),
  cas: ({ key, value }: { key?: string; value: unknown }) => ({
    method: 'POST',
    path: `/registers/${key}`,
    body: value,
  }),
};

interface Figures {
  readonly perSecond: number;
  /** Time that the harness was on a CPU, for each operation. It depends less on what else the machine does. */
  readonly cpuUs: number;
}

const scratch = mkdtempSync(path.join(tmpdir(), 'seamproof-drive-'));
const program = path.join(scratch, 'store');
execFileSync('cc', ['-std=gnu23', '-O2', '-o', program, path.join(import.meta.dirname, '../../bench/drive/store.c')]);
const store = spawn(program, { stdio: ['ignore', 'pipe', 'inherit'] });
try {
  const [port] = (await once(createInterface(store.stdout), 'line')) as [string];
  const figures: Figures[] = [];
  for (let round = 0; round < rounds; round += 1) figures.push(await drive(Number(port), round));
  console.table(figures);
  const median = (name: keyof Figures): number =>
    figures.map((round) => round[name]).toSorted((a, b) => a - b)[Math.floor(rounds / 2)] ?? 0;
  console.log(`median: ${median('perSecond')} operations a second, ${median('cpuUs')} µs of CPU time for each`);
} finally {
  store.kill('SIGKILL');
  rmSync(scratch, { recursive: true });
}

async function drive(port: number, round: number): Promise<Figures> {
  const file = (name: string): string => path.join(scratch, `${round}-${name}.jsonl`);
  const startedAt = process.hrtime.bigint();
  const now = (): number => Number(process.hrtime.bigint() - startedAt);
  const traffic = openJsonLines(file('traffic'));
  const connections = openJsonLines(file('connections'));
  const links = createProxyPlane({
    protocol: tcp,
    known: [http1],
    now,
    onRecord: (record) => traffic.append(record),
    onConnection: (record) => connections.append(record),
  });
  const { url } = await links.openEdge({ from: 'client', to: 'store' }, { host: '127.0.0.1', port });
  const recorder = createRecorder({ path: file('history'), now });
  const beganAt = now();
  const before = process.cpuUsage();
  const stats = await runClients({
    ...uniqueRegisters.load({ seed: round, keySuffix: `${round}`, timeMs, rate: duePerSecond, concurrency }),
    client: createClient({
      endpoints: [{ node: 'store', url }],
      operations: uniqueRegisters.functions,
      requests,
      random: createRandom(round, 'homes'),
      connect: links.connect,
    }),
    recorder,
    now,
    signal: new AbortController().signal,
  });
  const seconds = (now() - beganAt) / 1e9;
  const { user, system } = process.cpuUsage(before);
  await links.close();
  await Promise.all([recorder.close(), traffic.close(), connections.close()]);
  mustBeComplete(stats.invoked, recorder.operations, file);
  return { perSecond: Math.round(stats.invoked / seconds), cpuUs: Math.round((user + system) / stats.invoked) };
}

/** A figure counts only if nothing is missing in the files. */
function mustBeComplete(invoked: number, operations: readonly Operation[], file: (name: string) => string): void {
  const lines = (name: string): number => readFileSync(file(name), 'latin1').split('\n').length - 1;
  const unknown = operations.filter(({ type }) => type === 'info').length;
  const found = { history: lines('history'), traffic: lines('traffic'), unknown };
  if (found.history !== 2 * invoked || found.traffic !== invoked || unknown > 0)
    throw new Error(`${invoked} operations left this evidence: ${JSON.stringify(found)}`);
}
