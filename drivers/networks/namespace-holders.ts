/** Keeps a network for each node, also while the node is down. For nodes that are processes, a process that does nothing keeps it. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { InfrastructureError } from '../../core/util/infrastructure-error.ts';
import { runIdVariable } from '../process-table.ts';

export interface NetworkKeepers {
  /** Makes a network for a node. Resolves with the id of a process in it. `addresses`: those of all nodes, by name. */
  keep(node: string, addresses: ReadonlyMap<string, string>): Promise<number>;
  release(): void;
}

export function processKeepers(runId: string): NetworkKeepers {
  const keepers: number[] = [];
  return {
    async keep(node) {
      const keeper = await startKeeper(node, runId);
      keepers.push(keeper);
      return keeper;
    },
    release() {
      for (const keeper of keepers.splice(0)) {
        try {
          process.kill(keeper, 'SIGKILL');
        } catch {
          // It has ended already.
        }
      }
    },
  };
}

async function startKeeper(node: string, runId: string): Promise<number> {
  // Nodes have no rights, but the usual port of their system may be a low one, such as 80.
  const script = 'hostname "$1" && echo 0 > /proc/sys/net/ipv4/ip_unprivileged_port_start && echo ready && exec sleep infinity';
  const keeper = spawn('setpriv', ['--pdeathsig', 'KILL', '--', 'unshare', '--net', '--uts', 'sh', '-c', script, 'sh', node], {
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...process.env, [runIdVariable]: runId },
    detached: true,
  });
  let complaint = '';
  keeper.stderr.on('data', (text: Buffer) => {
    complaint += text.toString();
  });
  const ready = once(createInterface(keeper.stdout), 'line').then(() => true);
  const failed = new Promise<false>((resolve) => {
    keeper.on('error', (error) => {
      complaint += error.message;
      resolve(false);
    });
    keeper.on('exit', () => resolve(false));
  });
  if (!(await Promise.race([ready, failed])) || keeper.pid === undefined) {
    const advice = 'harness doctor, which says what nodes with networks of their own need; or --network shared';
    throw new InfrastructureError('deploy', `${node} got no network of its own: ${complaint.trim()}`, advice);
  }
  keeper.stdout.destroy();
  keeper.stderr.destroy();
  keeper.unref();
  return keeper.pid;
}
