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
  /** The words that enter a mount namespace. The holder's own follows that one, and passes nothing back. */
  readonly enterMounts: readonly string[];
}

export function processHolders(runId: string): NamespaceHolders {
  const holders: number[] = [];
  return {
    async hold(node, _addresses, { hostname, enterMounts }) {
      const unshare = [...enterMounts, 'unshare', '--net', '--uts', '--mount', '--propagation', 'slave'];
      // Nodes have no capabilities, but the usual port of their system may be a low one, such as 80.
      const script = 'cd "$1"; hostname "$2"; echo 0 > /proc/sys/net/ipv4/ip_unprivileged_port_start';
      const holder = await startHolder(node, runId, unshare, [script, process.cwd(), hostname]);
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

/** `unshare`: the words that make the namespaces. The script runs in them first. Resolves with the process id. */
export async function startHolder(
  owner: string,
  runId: string,
  unshare: readonly string[],
  [script, ...given]: readonly string[] = [':'],
): Promise<number> {
  const holder = spawn(
    'setpriv',
    [
      '--pdeathsig',
      'KILL',
      '--',
      ...unshare,
      'sh',
      '-ec',
      `${script}; echo ready; exec sleep infinity`,
      'sh',
      ...given,
    ],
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
    throw new InfrastructureError('deploy', `${owner} got no network of its own: ${complaint.trim()}`, advice);
  }
  holder.stdout.destroy();
  holder.stderr.destroy();
  holder.unref();
  return holder.pid;
}
