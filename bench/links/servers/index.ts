/**
 * Writes a second to a real server of each protocol: directly, through a proxy that reads it, and through Toxiproxy.
 */
import { freePorts } from '../../../core/util/ports.ts';
import {
  type Figures,
  measureInTurns,
  medianOf,
  type Rounds,
  ratioToToxiproxy,
  roundSeconds,
  type Table,
} from '../rounds.ts';
import type { Stage, Way, Ways } from '../stage.ts';
import { kafka, nats, rabbitmq } from './brokers.ts';
import { mariadb, mongodb, postgres, redis } from './databases.ts';
import type { Connection, Server } from './server.ts';

interface Load {
  readonly name: string;
  readonly connections: number;
  /** On each connection. */
  readonly writesAtOnce: number;
}

const oneByOne: Load = { name: '16 connections', connections: 16, writesAtOnce: 1 };
const pipelined: Load = { name: 'pipeline of 64', connections: 1, writesAtOnce: 64 };

export async function measureServers(stage: Stage, isWanted: (row: string) => boolean): Promise<Table> {
  const table: Table = {};
  for (const server of [postgres, mariadb, mongodb, redis, rabbitmq, nats, kafka]) {
    const rowOf = (load: Load): string => `${server.name}, ${load.name}`;
    const loads = (server.pipelines ? [oneByOne, pipelined] : [oneByOne]).filter((load) => isWanted(rowOf(load)));
    if (loads.length === 0) continue;
    if (!server.isInstalled()) {
      table[server.name] = { direct: 'SKIPPED: not installed' };
      continue;
    }
    const [port = 0] = await freePorts(1);
    await server.start(port, stage);
    const ways = await stage.waysTo(port, { requests: server.protocol });
    for (const load of loads) {
      const rounds = await measureLoad(server, load, ways);
      table[rowOf(load)] = {
        ...Object.fromEntries([...ways.keys()].map((way) => [way, medianOf(rounds, way, 'perSecond', '/s')])),
        'requests ÷ Toxiproxy': ratioToToxiproxy(rounds, 'requests', 'perSecond'),
        'CPU time: requests': medianOf(rounds, 'requests', 'cpuUs', 'µs'),
        'CPU time: Toxiproxy': medianOf(rounds, 'Toxiproxy', 'cpuUs', 'µs'),
      };
    }
    await stage.close();
  }
  return table;
}

async function measureLoad(server: Server, { connections, writesAtOnce }: Load, ways: Ways): Promise<Rounds> {
  const open = new Map<Way, readonly Connection[]>();
  for (const way of ways.values())
    open.set(way, await Promise.all(Array.from({ length: connections }, () => server.connect(way.port))));
  const rounds = await measureInTurns(ways, (way) =>
    writeForOneRound(
      way,
      (open.get(way) ?? []).flatMap((connection) => Array.from({ length: writesAtOnce }, () => connection)),
    ),
  );
  await Promise.all([...open.values()].flat().map((connection) => connection.close()));
  return rounds;
}

/** A figure counts only if the proxy has understood every write. One that passes them unread would be faster. */
async function writeForOneRound(way: Way, writers: readonly Connection[]): Promise<Figures> {
  const appliedBefore = (await way.countApplied?.()) ?? 0;
  const beganAt = performance.now();
  let writes = 0;
  await Promise.all(
    writers.map(async (writer) => {
      while (performance.now() - beganAt < roundSeconds * 1000) await writer.write(++writes);
    }),
  );
  const seconds = (performance.now() - beganAt) / 1000;
  const applied = ((await way.countApplied?.()) ?? writes) - appliedBefore;
  if (applied !== writes) throw new Error(`The proxy has recorded ${applied} of ${writes} writes as applied.`);
  return { perSecond: writes / seconds };
}
