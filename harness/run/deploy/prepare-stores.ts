/** Runs the command that fills the fresh stores of a compose file, such as its migrations. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { ComposeProject } from '../../../core/contracts/project.ts';
import { withDeadline } from '../../../core/util/deadline.ts';
import { errorExcerpt } from '../../../core/util/error-excerpt.ts';
import { InfrastructureError } from '../../../core/util/infrastructure-error.ts';
import { isAnswered, portsOfStores } from '../../../core/util/ports.ts';
import { isInside, runIdVariable } from '../../../drivers/index.ts';
import { readVariables, type TargetNode } from '../../targets/index.ts';
import type { DeployOptions } from './options.ts';
import type { AwaitReady } from './site.ts';

type Preparation = NonNullable<ComposeProject['prepare']>;

/** It isn't among the logs of the nodes, because those are judged. */
const logFile = 'prepare.log';
const longestMs = 600_000;
const storeUrl = /^(?:postgres|mysql|mariadb|mongodb|redis|amqp)[\w+]*:\/\/(?:[^/]*@)?([\w.-]+)/;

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
  const preparation = target.project?.prepare;
  if (preparation === undefined) return start(nodes);
  if (!isInside(process.env)) await refuseOtherStores(preparation, options);
  const roles = new Set(preparation.stores);
  for (const { dependsOn } of lives.values())
    for (const [role, condition] of dependsOn) if (condition === 'service_completed_successfully') roles.add(role);
  for (const role of roles) for (const needed of lives.get(role)?.dependsOn.keys() ?? []) roles.add(needed);
  const [first, others] = [nodes.filter(({ role }) => roles.has(role)), nodes.filter(({ role }) => !roles.has(role))];
  if (first.length > 0) await start(first);
  await awaitReady(first);
  await run(preparation, options);
  if (others.length > 0) await start(others);
}

/** Outside a network namespace, a migration could reach a database that isn't the run's. */
async function refuseOtherStores({ directory }: Preparation, { target, lives }: DeployOptions): Promise<void> {
  const refuse = (what: string, advice: string): never => {
    throw new InfrastructureError('deploy', `--prepare could change data that are not the run's: ${what}`, advice);
  };
  const published = [...(target.project?.hostsOf?.({}).values() ?? [])].flatMap((host) => host.published);
  for (const port of [...portsOfStores].filter((one) => !published.some((own) => own.port === one)))
    if ((await isAnswered(port, '127.0.0.1')) || (await isAnswered(port, '::1')))
      refuse(`a server listens on localhost:${port}`, 'stop it, or make the preparation a service of the compose file');
  const variables = { ...readVariables(path.join(directory, '.env'), { outer: process.env }), ...process.env };
  for (const [name, value = ''] of Object.entries(variables)) {
    const [, host = 'localhost'] = storeUrl.exec(value) ?? [];
    if (!['localhost', '127.0.0.1', ...lives.keys()].includes(host))
      refuse(`${name} names the host ${host}`, 'set it to the published port of localhost');
  }
}

/** It sees files and Unix sockets as the nodes do, and the published ports as a customer's command does. */
async function run({ command, directory }: Preparation, options: DeployOptions): Promise<void> {
  const { driver, runDirectory, runId, secrets, note } = options;
  note('preparing the stores');
  secrets.learn({ prepare: command });
  const file = path.join(runDirectory, logFile);
  const output = openSync(file, 'a');
  const PATH = [path.join(directory, 'node_modules', '.bin'), process.env['PATH']].join(path.delimiter);
  const enter = ('prepare' in driver && driver.addresses?.enterView) || [];
  // Entering the view forgets the working directory.
  const [program = 'sh', ...words] = [...enter, 'sh', '-c', `cd "$0" || exit; ${command}`, directory];
  const child = spawn(program, words, {
    env: { ...process.env, PATH, [runIdVariable]: runId },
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
    `it reaches a store only at a port that the compose file publishes; its output is in ${file}${lines.join('')}`,
  );
}
