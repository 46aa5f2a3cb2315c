/**
 * Starts a node's process. It has its own session and process group, and it writes its output straight into the node's
 * log.
 */
import { closeSync, mkdirSync, openSync } from 'node:fs';
import path from 'node:path';
import type { NodeSpec } from '../core/contracts/driver.ts';
import type { Journal } from './journal.ts';
import { lowerPriority } from './priority.ts';
import { ProcessGroup } from './process-group.ts';
import { nodeVariable, type ProcessTable, runIdVariable } from './process-table.ts';

export interface NodeProcess {
  readonly pid: number;
  readonly group: ProcessGroup;
  /** Resolves with the exit code or signal name once the group's first process has exited. Never rejects. */
  readonly exited: Promise<string>;
}

/** execa accepts any file descriptor, as node:child_process does, but its types allow only the lowest ones. */
type AnyDescriptor = 3;

/** Throws when the process can't be started. The journal has a `starting` entry by then in any case. */
export async function startNodeProcess(
  node: NodeSpec,
  runDirectory: string,
  journal: Journal,
  table: ProcessTable,
): Promise<NodeProcess> {
  const [executable, ...args] = node.argv;
  if (executable === undefined)
    throw new Error(`Cannot start ${node.name}: its argv is empty; the first element must be an executable.`);
  const { execa } = await import('execa');
  const logFile = path.join(runDirectory, 'logs', `${node.name}.log`);
  mkdirSync(path.dirname(logFile), { recursive: true });
  // The node itself holds the file open. So its output needs no work by the harness, and reaches the log even when the
  // harness has died.
  const log = openSync(logFile, 'a') as AnyDescriptor;
  try {
    journal.append({ entry: 'starting', node: node.name });
    const child = execa(executable, args, {
      detached: true,
      cleanup: false,
      reject: false,
      buffer: false,
      stdin: 'ignore',
      stdout: log,
      stderr: log,
      extendEnv: false,
      env: environmentOf(node, journal.runId),
    });
    const { pid } = child;
    if (pid === undefined) {
      const { message } = (await child) as { readonly message?: string };
      throw new Error(`Cannot start ${node.name}: ${message ?? executable}`);
    }
    // Without a start time, the process has exited already.
    const startTime = (await table.view(pid))?.startTime ?? '';
    journal.append({ entry: 'started', node: node.name, pid, startTime });
    void lowerPriority(pid);
    const exited = child.then(({ signal, exitCode }) => signal ?? String(exitCode ?? 'unknown'));
    return { pid, group: new ProcessGroup(table, { pid, startTime, runId: journal.runId, node: node.name }), exited };
  } finally {
    closeSync(log);
  }
}

/**
 * The harness's own environment without NODE_OPTIONS, which may name a debugger's port that two processes can't share.
 */
export function environmentOf(node: NodeSpec, runId: string): Record<string, string> {
  const inherited = Object.entries(process.env).filter(
    (pair): pair is [string, string] => pair[0] !== 'NODE_OPTIONS' && pair[1] !== undefined,
  );
  return { ...Object.fromEntries(inherited), ...node.env, [runIdVariable]: runId, [nodeVariable]: node.name };
}
