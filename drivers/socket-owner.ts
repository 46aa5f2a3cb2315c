/** Finds out who has opened a connection on this machine, on Linux. */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import type { AcceptedConnection } from '../core/contracts/driver.ts';
import type { ProcessTable } from './process-table.ts';

/** The node that has opened this connection. `leaders`: the first process of each node. */
export async function findCaller(
  { remotePort = 0, localAddress = '', localPort = 0 }: AcceptedConnection,
  table: ProcessTable,
  leaders: ReadonlyMap<number, string>,
): Promise<string | undefined> {
  const inode = socketAt(remotePort, { address: localAddress, port: localPort });
  if (inode === undefined) return undefined;
  const views = new Map((await table.all()).map((view) => [view.pid, view]));
  /** Processes of a node are in its group, or were started by one that is. */
  const nodeOf = (pid: number): string | undefined => {
    const view = views.get(pid);
    return view === undefined ? undefined : (leaders.get(view.group) ?? nodeOf(view.parent));
  };
  const owner = [...views.keys()].find((pid) => nodeOf(pid) !== undefined && hasSocket(pid, inode));
  return owner === undefined ? undefined : nodeOf(owner);
}

/** The number of a socket on 127.0.0.0/8, by its own port and the address that it is connected to. */
function socketAt(port: number, connectedTo: { readonly address: string; readonly port: number }): string | undefined {
  const remote = `${littleEndian(connectedTo.address)}:${hex(connectedTo.port)}`;
  for (const line of readFileSync('/proc/net/tcp', 'latin1').split('\n')) {
    const [, local = '', other, , , , , , , inode] = line.trim().split(/\s+/);
    if (other === remote && local.endsWith(`:${hex(port)}`)) return inode;
  }
  return undefined;
}

/** Does this process have the socket open? */
function hasSocket(pid: number, inode: string): boolean {
  try {
    return readdirSync(`/proc/${pid}/fd`).some(
      (descriptor) => linkOf(`/proc/${pid}/fd/${descriptor}`) === `socket:[${inode}]`,
    );
  } catch {
    // The process has just ended.
    return false;
  }
}

function linkOf(file: string): string {
  try {
    return readlinkSync(file);
  } catch {
    return '';
  }
}

const hex = (port: number): string => port.toString(16).toUpperCase().padStart(4, '0');

function littleEndian(address: string): string {
  const bytes = address.split('.').map((byte) => Number(byte).toString(16).toUpperCase().padStart(2, '0'));
  return bytes.reverse().join('');
}
