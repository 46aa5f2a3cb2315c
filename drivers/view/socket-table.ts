/**
 * Finds the Unix sockets of this machine's servers without searching its disks. The kernel lists them for each network
 * namespace, under the name that the server gave to `bind`. For a server in a container, that is a path in the
 * container. Abstract sockets need no care: they belong to one network namespace.
 */
import { readlinkSync, statSync } from 'node:fs';
import path from 'node:path';
import { real } from '../../core/util/paths.ts';
import { insideVariable } from '../networks/enter.ts';
import { hasVariable, isOfAnyRun, procIds, readIfThere } from '../process-table.ts';
import { type Mount, parseMounts, translate } from './mount-table.ts';

export interface Listed {
  readonly inode: string;
  readonly name: string;
  /** It listens, or takes datagrams. */
  readonly serves: boolean;
}

export interface ServerSocket {
  readonly name: string;
  /** Where it may be, as real paths of the harness. */
  readonly paths: readonly string[];
  /** Its server has the machine's own network, so it is in no container. */
  readonly isOfMachine: boolean;
}

/** Parses `/proc/net/unix`. Leaves out sockets that are no files. */
export function parseSockets(table: string): readonly Listed[] {
  return [...table.matchAll(/^\w+: \w+ \w+ (\w+) (\w+) \w+ +(\d+) ([^@\n].*)$/gm)].map(
    ([, flags, type, inode = '', name = '']) => ({ inode, name, serves: flags === '00010000' || type === '0002' }),
  );
}

/** /proc never waits for a disk, and handing a read to another thread would cost more than the read. */
const read = (pid: number, file: string): string =>
  Buffer.from(readIfThere(`/proc/${pid}/${file}`) ?? '', 'latin1').toString();

/** Processes end at any time, and some files of other users are closed. */
function ifThere<Value>(ask: () => Value): Value | undefined {
  try {
    return ask();
  } catch {
    return undefined;
  }
}

/** Identifies a network namespace. Unlike `ns/net`, everybody may ask for it. */
const networkOf = (pid: number): number | undefined => ifThere(() => statSync(`/proc/${pid}/net/unix`).ino);

export const mountsOf = (pid: number): readonly Mount[] => parseMounts(read(pid, 'mountinfo'));

/** The paths of the sockets that were bound in the networks of these processes. */
export function socketsOf(pids: readonly number[]): ReadonlySet<string> {
  const ours = mountsOf(process.pid);
  return new Set(
    pids.flatMap((pid) => {
      const theirs = mountsOf(pid);
      return parseSockets(read(pid, 'net/unix')).flatMap(({ name }) => translate(real(name), theirs, ours));
    }),
  );
}

type FindServers = (own: readonly number[], isQuick?: boolean) => readonly ServerSocket[];

/**
 * Returns a function that lists the servers in all networks but those of the processes `own`. It is called often, so it
 * looks closely only at new processes and new sockets. A quick search leaves out the nodes of other runs: every lane
 * would read the tables of every other, which took half of the CPU time of a waiting harness.
 */
export function serverFinder(): FindServers {
  let networks = new Map<number, number | undefined>();
  let known = new Map<string, ServerSocket>();
  /** By the first process of a network. */
  let ofRuns = new Map<number, boolean>();
  return (own, isQuick = false) => {
    const pids = procIds().toSorted((a, b) => a - b);
    networks = new Map(pids.map((pid) => [pid, networks.get(pid) ?? networkOf(pid)]));
    const ofRun = own.map(networkOf);
    const groups = [...Map.groupBy(pids, (pid) => networks.get(pid))];
    ofRuns = new Map([...ofRuns].filter(([pid]) => networks.has(pid)));
    const found = new Map<string, ServerSocket>();
    for (const [index, [network, members]] of groups.entries()) {
      if (network === undefined || ofRun.includes(network)) continue;
      const [first = 0] = members;
      // A network that a run has made is held by a node with the id of that run, or by the harness of a lane.
      if (index > 0 && !ofRuns.has(first)) ofRuns.set(first, isOfAnyRun(first) || hasVariable(first, insideVariable));
      if (isQuick && ofRuns.get(first)) continue;
      let locate: Locate | undefined;
      for (const { inode, name, serves } of tableOf(network, members)) {
        if (!serves) continue;
        const key = `${inode} ${name}`;
        if (!known.has(key)) locate ??= locatorFor(members);
        found.set(key, known.get(key) ?? { name, paths: locate?.(name) ?? [], isOfMachine: index === 0 });
      }
    }
    known = found;
    return [...found.values()];
  };
}

/** A process may have ended since it was first seen, or have moved to another network. */
function tableOf(network: number, members: readonly number[]): readonly Listed[] {
  for (const pid of members) {
    const table = read(pid, 'net/unix');
    if (table !== '' && networkOf(pid) === network) return parseSockets(table);
  }
  return [];
}

type Locate = (name: string) => readonly string[];

/** The table doesn't say which process has a socket, so this tries the mounts and the working directory of each. */
function locatorFor(pids: readonly number[]): Locate {
  const [tables, directories] = [new Set<string>(), new Set([process.cwd()])];
  for (const pid of pids) {
    tables.add(read(pid, 'mountinfo'));
    directories.add(ifThere(() => readlinkSync(`/proc/${pid}/cwd`)) ?? '/');
  }
  const [ours, theirs] = [mountsOf(process.pid), [...tables].map(parseMounts)];
  return (name) => {
    const given = new Set([...directories].map((directory) => path.resolve(directory, name)));
    const files = [...new Set([...given].flatMap((file) => [file, real(file)]))];
    const elsewhere = theirs.flatMap((mounts) => files.flatMap((file) => translate(file, mounts, ours)));
    return [...new Set([...files, ...elsewhere])];
  };
}
