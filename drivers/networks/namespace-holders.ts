/**
 * Holds a network namespace for each node, also while the node is down. For nodes that are processes, the holder is a
 * process that does nothing, like the pause container of a Kubernetes pod.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { InfrastructureError } from '../../core/util/infrastructure-error.ts';
import { runIdVariable } from '../process-table.ts';

export interface NamespaceHolders {
  /**
   * Makes a network namespace for a node. Resolves with the id of a process in it. `addresses`: those of all nodes, by
   * name.
   */
  hold(node: string, addresses: ReadonlyMap<string, string>, settings: HolderSettings): Promise<number>;
  release(): void;
}

interface HolderSettings {
  readonly hostname: string;
  /** It also holds a mount namespace, which follows that of the harness and passes nothing back. */
  readonly ownMounts: boolean;
}

export function processHolders(runId: string): NamespaceHolders {
  const holders: number[] = [];
  return {
    async hold(node, _addresses, settings) {
      const holder = await startHolder(node, runId, settings);
      holders.push(holder);
      return holder;
    },
    release() {
      for (const holder of holders.splice(0)) {
        try {
          process.kill(holder, 'SIGKILL');
        } catch {
          // It has ended already.
        }
      }
    },
  };
}

async function startHolder(node: string, runId: string, { hostname, ownMounts }: HolderSettings): Promise<number> {
  // Nodes have no capabilities, but the usual port of their system may be a low one, such as 80.
  const script =
    'hostname "$1" && echo 0 > /proc/sys/net/ipv4/ip_unprivileged_port_start && echo ready && exec sleep infinity';
  const mounts = ownMounts ? ['--mount', '--propagation', 'slave'] : [];
  const holder = spawn(
    'setpriv',
    ['--pdeathsig', 'KILL', '--', 'unshare', '--net', '--uts', ...mounts, 'sh', '-c', script, 'sh', hostname],
    {
      stdio: ['ignore', 'pipe', 'pipe'],
      env: { ...process.env, [runIdVariable]: runId },
      detached: true,
    },
  );
  let complaint = '';
  holder.stderr.on('data', (text: Buffer) => {
    complaint += text.toString();
  });
  const ready = once(createInterface(holder.stdout), 'line').then(() => true);
  const failed = new Promise<false>((resolve) => {
    holder.on('error', (error) => {
      complaint += error.message;
      resolve(false);
    });
    holder.on('exit', () => resolve(false));
  });
  if (!(await Promise.race([ready, failed])) || holder.pid === undefined) {
    const advice = 'harness doctor, which says what nodes with networks of their own need; or --network shared';
    throw new InfrastructureError('deploy', `${node} got no network of its own: ${complaint.trim()}`, advice);
  }
  holder.stdout.destroy();
  holder.stderr.destroy();
  holder.unref();
  return holder.pid;
}
