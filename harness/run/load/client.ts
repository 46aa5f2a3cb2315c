/**
 * Opens the client that performs the operations of the run: the target's own, in a thread, or else the one of the
 * harness.
 */
import path from 'node:path';
import { withDeadline } from '../../../core/util/deadline.ts';
import { InfrastructureError } from '../../../core/util/infrastructure-error.ts';
import { messageOf } from '../../../core/util/message-of.ts';
import { callsFor, placesOf, startThreadClient, type ThreadClient, type WorkloadClient } from '../../client/index.ts';
import { createRandom } from '../../generator/index.ts';
import { optionValuesOf, requestsFor } from '../../targets/index.ts';
import type { Deployment } from '../deploy/index.ts';
import type { Run } from '../run.ts';
import { runFiles } from '../stored/files.ts';

const onceTimeoutMs = 60_000;

/** `purpose` gives the client its own random choices. */
export async function openClient(
  run: Run,
  deployment: Deployment,
  purpose: string,
): Promise<WorkloadClient | ThreadClient> {
  const { config, registry, target, workload, links, observer, directory } = run;
  const random = createRandom(config.seed, `workload/${workload.name}/${purpose}`);
  const endpoints = deployment.clientUrls;
  if (target.file === undefined || callsFor(target, workload) === undefined)
    return registry.createClient({
      endpoints,
      operations: workload.functions,
      requests: requestsFor(target, workload.name),
      random,
      connect: links.connect,
    });
  const logFile = path.join(directory, runFiles.clientLog);
  const nodes = placesOf(deployment.nodes, deployment.addresses, endpoints);
  const options = optionValuesOf(target, config.targetOptions);
  return startThreadClient({
    file: target.file,
    workload,
    endpoints,
    nodes,
    options,
    random,
    logFile,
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

/**
 * Runs the target's `setup` or `teardown`, if its operations are functions. Rejects with an `InfrastructureError` that
 * names it.
 */
export async function runOnce(
  does: 'setup' | 'teardown',
  client: WorkloadClient | ThreadClient,
  { target, signal }: Run,
): Promise<void> {
  if (!('once' in client)) return;
  try {
    await withDeadline(does === 'setup' ? signal : new AbortController().signal, onceTimeoutMs, (deadline) =>
      client.once(does, deadline),
    );
  } catch (error) {
    throw new InfrastructureError('deploy', `\`${does}\` of ${target.name} failed: ${messageOf(error)}`, undefined, {
      cause: error,
    });
  }
}
