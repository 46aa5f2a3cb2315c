/** Runs the command that fills the fresh stores of a compose file, such as its migrations. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { ComposeProject } from '../../../core/contracts/project.ts';
import { withDeadline } from '../../../core/util/deadline.ts';
import { errorExcerpt } from '../../../core/util/error-excerpt.ts';
import { InfrastructureError } from '../../../core/util/infrastructure-error.ts';
import type { TargetNode } from '../../system/index.ts';
import type { Isolation } from './isolation.ts';
import type { DeployOptions } from './options.ts';
import type { AwaitReady } from './site.ts';
import { type CalleeAt, openStorePorts } from './store-ports.ts';

type Preparation = NonNullable<ComposeProject['prepare']>;

/** It isn't among the logs of the nodes, because those are judged. */
const logFile = 'prepare.log';
const longestMs = 600_000;

/**
 * Calls `start` with the stores and with the jobs that services wait for, then runs the command, and then calls it with
 * the other nodes. So no service meets a database without its tables.
 */
export async function startAroundPreparation(
  options: DeployOptions,
  nodes: readonly TargetNode[],
  awaitReady: AwaitReady,
  calleeAt: CalleeAt,
  start: (some: readonly TargetNode[]) => Promise<void>,
): Promise<void> {
  const { target, lives } = options;
  const preparation = target.project?.prepare;
  if (preparation === undefined) return start(nodes);
  const roles = new Set(preparation.stores);
  for (const { dependsOn } of lives.values())
    for (const [role, condition] of dependsOn) if (condition === 'service_completed_successfully') roles.add(role);
  for (const role of roles) for (const needed of lives.get(role)?.dependsOn.keys() ?? []) roles.add(needed);
  const [first, others] = [nodes.filter(({ role }) => roles.has(role)), nodes.filter(({ role }) => !roles.has(role))];
  if (first.length > 0) await start(first);
  await awaitReady(first);
  const isolation = await options.isolate();
  const stores = first.filter(({ role }) => preparation.stores.includes(role));
  const closePorts = await openStorePorts(options, stores, calleeAt, isolation.enter);
  await run(preparation, options, isolation).finally(closePorts);
  if (others.length > 0) await start(others);
}

async function run({ command, directory }: Preparation, options: DeployOptions, isolation: Isolation): Promise<void> {
  const { runDirectory, secrets, note } = options;
  note('preparing the stores');
  secrets.learn({ prepare: command });
  const file = path.join(runDirectory, logFile);
  const output = openSync(file, 'a');
  const PATH = [path.join(directory, 'node_modules', '.bin'), process.env['PATH']].join(path.delimiter);
  // Entering the view forgets the working directory.
  const [program = 'sh', ...words] = [...isolation.enter, 'sh', '-c', `cd "$0" || exit; ${command}`, directory];
  const child = spawn(program, words, {
    env: { ...process.env, PATH, ...isolation.variables },
    stdio: ['ignore', output, output],
    detached: true,
  });
  closeSync(output);
  const how = await withDeadline(options.signal, longestMs, (signal) => once(child, 'exit', { signal })).then(
    ([code, bySignal]) => (code === 0 ? undefined : `ended with ${code ?? bySignal}`),
    () => `did not end within ${longestMs / 60_000} minutes`,
  );
  try {
    if (child.pid !== undefined) process.kill(-child.pid, 'SIGKILL');
  } catch {
    // It has left no process behind.
  }
  options.signal.throwIfAborted();
  if (how === undefined) return;
  const lines = errorExcerpt(readFileSync(file, 'utf8'), 5).map((line) => `\n  ${line}`);
  throw new InfrastructureError(
    'deploy',
    `the preparation of the stores ${how}`,
    `it reaches only the run's stores, at localhost or by their names; its output is in ${file}${lines.join('')}`,
  );
}
