/**
 * Opens the client that performs the operations of the run: the target's functions run in a thread, and the harness
 * sends the requests for the rest.
 */
import path from 'node:path';
import { withDeadline } from '../../../core/util/deadline.ts';
import { InfrastructureError } from '../../../core/util/infrastructure-error.ts';
import { messageOf } from '../../../core/util/message-of.ts';
import { optionValuesOf, requestsFor } from '../../system/index.ts';
import {
  callsFor,
  createAffinity,
  createRandom,
  placesOf,
  startThreadClient,
  type ThreadClient,
  type ThreadClientOptions,
  type WorkloadClient,
} from '../../workloads/index.ts';
import type { Deployment } from '../deploy/index.ts';
import type { Run } from '../run.ts';
import { runFiles } from '../stored/files.ts';

const onceTimeoutMs = 60_000;

/** `purpose` gives the client its own random choices. `given` chooses the node for each process. */
export async function openClient(
  run: Run,
  deployment: Deployment,
  purpose: string,
  given?: ThreadClientOptions['affinity'],
): Promise<WorkloadClient | ThreadClient> {
  const { config, registry, target, workload, links } = run;
  const random = createRandom(config.seed, `workload/${workload.name}/${purpose}`);
  // A process stays with one node, whether its next operation is a function or a request.
  const affinity = given ?? createAffinity(deployment.clientUrls, random);
  const openHttp = (): WorkloadClient =>
    registry.createClient({
      endpoints: deployment.clientUrls,
      operations: workload.functions,
      requests: requestsFor(target, workload.name),
      random,
      connect: links.connect,
      affinity,
    });
  const calls = callsFor(target, workload);
  if (target.file === undefined || calls === undefined) return openHttp();
  const isFunction = (f: string): boolean => Object.hasOwn(calls.operations, f);
  const functions = Object.fromEntries(Object.entries(workload.functions).filter(([f]) => isFunction(f)));
  const thread = await startThread(run, deployment, {
    file: target.file,
    workload: { ...workload, functions },
    random,
    affinity,
  });
  if (Object.keys(workload.functions).every(isFunction)) return thread;
  const http = openHttp();
  return {
    pureFunctions: http.pureFunctions,
    invoke: (operation, signal) => (isFunction(operation.f) ? thread : http).invoke(operation, signal),
    once: (does, signal) => thread.once(does, signal),
    close: () => thread.close().finally(() => http.close()),
  };
}

export async function startThread(
  { config, target, observer, directory, registry }: Run,
  { nodes, addresses, clientUrls: endpoints, redirects }: Deployment,
  options: Pick<ThreadClientOptions, 'file' | 'workload' | 'random' | 'affinity' | 'journeys'>,
): Promise<ThreadClient> {
  return startThreadClient({
    ...options,
    packageModules: registry.packageModules,
    endpoints,
    nodes: placesOf(nodes, addresses, endpoints),
    redirects: await redirects(),
    options: optionValuesOf(target, config.targetOptions),
    logFile: path.join(directory, runFiles.clientLog),
    note: observer.note,
  }).catch((error: unknown) => {
    throw new InfrastructureError(
      'deploy',
      `the client of ${target.name} can't start: ${messageOf(error)}`,
      undefined,
      { cause: error },
    );
  });
}

/** Runs the target's `setup` or `teardown`. Rejects with an `InfrastructureError` that names it. */
export async function runOnce(
  does: 'setup' | 'teardown',
  client: WorkloadClient | ThreadClient,
  run: Run,
  deployment: Deployment,
): Promise<void> {
  const { config, target, workload, signal } = run;
  if ('once' in client) {
    try {
      await withDeadline(does === 'setup' ? signal : new AbortController().signal, onceTimeoutMs, (deadline) =>
        client.once(does, deadline),
      );
    } catch (error) {
      throw new InfrastructureError('deploy', `\`${does}\` of ${target.name} failed: ${messageOf(error)}`, undefined, {
        cause: error,
      });
    }
  } else if (target.file !== undefined && target[does] !== undefined) {
    // The operations are requests, so this function gets a thread that performs none.
    const thread = await startThread(run, deployment, {
      file: target.file,
      workload: { ...workload, functions: {} },
      random: createRandom(config.seed, does),
    });
    await runOnce(does, thread, run, deployment).finally(() => thread.close());
  }
}
