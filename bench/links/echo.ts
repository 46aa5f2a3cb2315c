/**
 * Throughput, requests and new connections against an echo server: directly, through a proxy that passes bytes, through
 * one that names requests, and through Toxiproxy. Load and server are a small program in C.
 */
import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { freePorts } from '../../core/util/ports.ts';
import {
  type Figures,
  measureInTurns,
  medianOf,
  type Rounds,
  ratioToToxiproxy,
  roundSeconds,
  type Table,
} from './rounds.ts';
import type { Stage } from './stage.ts';

/** The name, the load (its mode, connections and bytes), and what is shown of it. */
const rows = [
  ['echo: one connection, 64 kB messages', ['stream', 1, 65_536], 'megabytesPerSecond', 'MB/s'],
  ['echo: a hundred connections, 64 kB messages', ['stream', 100, 65_536], 'megabytesPerSecond', 'MB/s'],
  ['echo: one request after the other, median', ['ask', 1, 100], 'p50Us', 'µs'],
  ['echo: one request after the other, 99 %', ['ask', 1, 100], 'p99Us', 'µs'],
  ['echo: a hundred connections, small requests', ['ask', 100, 100], 'perSecond', '/s'],
  ['echo: a hundred connections, small requests: CPU time', ['ask', 100, 100], 'cpuUs', 'µs'],
  ['echo: new connections', ['connect', 4, 100], 'perSecond', '/s'],
] as const;

export async function measureEcho(stage: Stage, isWanted: (row: string) => boolean): Promise<Table> {
  const table: Table = {};
  const wanted = rows.filter(([name]) => isWanted(name));
  if (wanted.length === 0) return table;
  const program = path.join(stage.directory(), 'load');
  execFileSync('cc', ['-std=gnu23', '-O2', '-pthread', '-o', program, path.join(import.meta.dirname, 'load.c')]);
  const [echoPort = 0] = await freePorts(1);
  await stage.start(program, ['serve', echoPort]).nextLine();
  const ways = await stage.waysTo(echoPort, { bytes: 'bytes', requests: 'redis' });
  /** Rows with the same load are figures of the same rounds. */
  const measured = new Map<string, Rounds>();
  for (const [name, load, figure, unit] of wanted) {
    const [mode, connections, bytes] = load;
    const rounds =
      measured.get(load.join()) ??
      (await measureInTurns(ways, ({ port }) => {
        const given = [mode, port, connections, roundSeconds, bytes].map(String);
        return JSON.parse(execFileSync(program, given, { encoding: 'utf8' })) as Figures;
      }));
    measured.set(load.join(), rounds);
    table[name] = {
      ...Object.fromEntries([...ways.keys()].map((way) => [way, medianOf(rounds, way, figure, unit)])),
      'bytes ÷ Toxiproxy': ratioToToxiproxy(rounds, 'bytes', figure),
      'requests ÷ Toxiproxy': ratioToToxiproxy(rounds, 'requests', figure),
    };
  }
  await stage.close();
  return table;
}
