/** Runs the command that fills the fresh stores of a compose file, such as its migrations. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdirSync, openSync } from 'node:fs';
import path from 'node:path';
import { InfrastructureError } from '../../../core/util/infrastructure-error.ts';
import { isStoreRole, type TargetNode } from '../../targets/index.ts';
import { errorInLog } from './logs.ts';
import type { DeployOptions } from './options.ts';
import type { AwaitReady } from './site.ts';

/** No service can have this name. */
const logName = '(prepare)';

/**
 * Calls `start` with the stores and with the jobs that services wait for, then runs the command, and then calls it with
 * the other nodes. So no service meets a database without its tables.
 */
export async function startAroundPreparation(
  options: DeployOptions,
  nodes: readonly TargetNode[],
  awaitReady: AwaitReady,
  start: (some: readonly TargetNode[]) => Promise<void>,
): Promise<void> {
  const { target, lives } = options;
  if (target.project?.prepare === undefined) return start(nodes);
  const roles = new Set(nodes.map(({ role }) => role).filter((role) => isStoreRole(target, role)));
  for (const { dependsOn } of lives.values())
    for (const [role, condition] of dependsOn) if (condition === 'service_completed_successfully') roles.add(role);
  for (const role of roles) for (const needed of lives.get(role)?.dependsOn.keys() ?? []) roles.add(needed);
  const [first, others] = [nodes.filter(({ role }) => roles.has(role)), nodes.filter(({ role }) => !roles.has(role))];
  if (first.length > 0) await start(first);
  await awaitReady(first);
  await run(target.project.prepare, options);
  if (others.length > 0) await start(others);
}

/** Like a customer's command, it runs beside the harness, where the published ports answer. */
async function run(
  { command, directory }: { readonly command: string; readonly directory: string },
  { runDirectory, signal, note }: DeployOptions,
): Promise<void> {
  note('preparing the stores');
  const logs = path.join(runDirectory, 'logs');
  mkdirSync(logs, { recursive: true });
  const output = openSync(path.join(logs, `${logName}.log`), 'a');
  const PATH = [path.join(directory, 'node_modules', '.bin'), process.env['PATH']].join(path.delimiter);
  const child = spawn('sh', ['-c', command], {
    cwd: directory,
    env: { ...process.env, PATH },
    stdio: ['ignore', output, output],
    detached: true,
  });
  closeSync(output);
  const endGroup = (): void => void (child.pid !== undefined && process.kill(-child.pid, 'SIGKILL'));
  const [code, bySignal] = await once(child, 'exit', { signal }).catch((error: unknown) => {
    if (child.exitCode === null) endGroup();
    throw error;
  });
  if (code === 0) return;
  const lines = errorInLog(runDirectory, logName).map((line) => `\n  ${line}`);
  throw new InfrastructureError(
    'deploy',
    `the preparation of the stores ended with ${code ?? bySignal}`,
    `it reaches a store only at a port that the compose file publishes${lines.length === 0 ? '' : `; the last lines:${lines.join('')}`}`,
  );
}
