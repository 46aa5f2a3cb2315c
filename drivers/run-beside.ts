/** Runs a short command beside a node, as `docker exec` does in a container. Its output stays out of the node's log. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { CommandResult, NodeSpec } from '../core/contracts/driver.ts';
import { environmentOf } from './node-process.ts';
import { nodeVariable } from './process-table.ts';

const keptCharacters = 4096;

/** When the signal aborts, the command is killed. Nothing that it has started outlives it. */
export async function runBeside(spec: NodeSpec, runId: string, signal: AbortSignal): Promise<CommandResult> {
  signal.throwIfAborted();
  const [executable = '', ...words] = spec.argv;
  // The id of the run lets the guardian find it. With the name of the node, faults would take it for a part of that.
  const { [nodeVariable]: _, ...env } = environmentOf(spec, runId);
  const child = spawn(executable, words, { env, detached: true, stdio: ['ignore', 'pipe', 'pipe'] });
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text: string) => {
      output = (output + text).slice(-keptCharacters);
    });
  const killGroup = (): void => {
    try {
      if (child.pid !== undefined) process.kill(-child.pid, 'SIGKILL');
    } catch {
      // Nothing of it is left.
    }
  };
  child.once('exit', killGroup);
  try {
    await once(child, 'close', { signal });
  } catch (error) {
    if (child.exitCode === null && child.signalCode === null) killGroup();
    throw signal.aborted ? signal.reason : error;
  }
  return { exit: child.signalCode ?? String(child.exitCode), output };
}
