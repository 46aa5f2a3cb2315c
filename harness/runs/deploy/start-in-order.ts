/** Prepares and starts nodes, each after those that it needs. */

import { once } from 'node:events';
import { InfrastructureError } from '../../../core/util/infrastructure-error.ts';
import type { NodeSpec, RunDriver } from '../../../drivers/index.ts';
import type { DeploymentOptions, ServiceLife, StartCommand, Target, TargetNode } from '../../system/index.ts';
import { FailedStart, isStoreRole } from '../../system/index.ts';
import { startInWaves } from './added-replicas.ts';
import { missingServerOf } from './diagnosis.ts';
import { errorInLog } from './logs.ts';
import { nextStepFor } from './next-step.ts';
import type { DeployOptions } from './options.ts';
import type { AwaitReady, Stage } from './site.ts';

export interface Starting {
  readonly target: Target;
  readonly driver: RunDriver;
  readonly deployment: DeploymentOptions;
  readonly runDirectory: string;
  /** See `DeployOptions`. */
  readonly lives: ReadonlyMap<string, ServiceLife>;
  readonly signal?: AbortSignal;
}

export type SpecOf = (
  node: TargetNode,
  command: (placement: Parameters<Target['start']>[1]) => StartCommand | undefined,
) => NodeSpec | undefined;

/** All nodes at once; or each role after those that it waits for, if the target prepares its nodes. */
export async function startInOrder(
  options: Starting & DeployOptions,
  nodes: readonly TargetNode[],
  specOf: SpecOf,
  awaitReady: AwaitReady,
  isStarted: (node: string) => boolean = () => false,
): Promise<void> {
  const { target, driver, deployment } = options;
  if (target.prepare === undefined) {
    const specs = nodes.map(
      (node) => specOf(node, (placement) => target.start(node, placement, deployment)) as NodeSpec,
    );
    await startAll(specs, (spec) => driver.start(spec));
    return;
  }
  if (driver.run === undefined) {
    throw new InfrastructureError(
      'deploy',
      `the target ${target.name} has \`prepare\`, which the driver ${driver.name} can't do`,
      '--driver local or docker; or prepare the node in its start command',
    );
  }
  const waiting = nodes.filter(({ name }) => !isStarted(name));
  const begun: { readonly role: string; readonly nodes: readonly TargetNode[]; readonly done: Promise<void> }[] = [];
  // Services that wait for the same nodes share the probes, and the notes on that wait.
  const waits = new Map<string, Promise<void>>();
  const until = (some: readonly TargetNode[], stage: Stage): Promise<void> => {
    const key = `${stage} ${some.map(({ name }) => name)}`;
    const wait = waits.get(key) ?? awaitReady(some, stage);
    waits.set(key, wait);
    return wait;
  };
  const startRole = async (role: string, ofRole: readonly TargetNode[]): Promise<void> => {
    const earlier = begun.filter((one) => waitsFor(role, one.role, options));
    await allEnded(earlier.map((one) => one.done.then(() => until(one.nodes, 'started'))));
    await until(neededBy(ofRole, nodes, options), 'ready');
    await startAll(ofRole, (node) => startNode(node, options, specOf));
  };
  await startInWaves(options, waiting, awaitReady, async (wave) => {
    for (const [role, ofRole] of Map.groupBy(wave, (node) => node.role))
      begun.push({ role, nodes: ofRole, done: startRole(role, ofRole) });
    await allEnded(begun.map(({ done }) => done));
  });
}

/**
 * Only a compose file says what its services need. They wait for stores in any case, because a fresh one is slower to
 * start than the one that the team knows.
 */
function waitsFor(role: string, earlier: string, { target, lives }: Starting): boolean {
  const life = lives.get(role);
  if (life === undefined || target.project?.application?.roles.includes(role)) return true;
  return life.dependsOn.has(earlier) || (isStoreRole(target, earlier) && !isStoreRole(target, role));
}

/** Rejects with the first error, but only once all have ended. */
async function allEnded(all: readonly Promise<void>[]): Promise<void> {
  await Promise.allSettled(all);
  await Promise.all(all);
}

/** Those of `among` that must be healthy or have ended before `nodes` start. */
export const neededBy = (
  nodes: readonly TargetNode[],
  among: readonly TargetNode[],
  { lives }: Pick<Starting, 'lives'>,
): readonly TargetNode[] =>
  among.filter((other) =>
    nodes.some(({ role }) => (lives.get(role)?.dependsOn.get(other.role) ?? 'service_started') !== 'service_started'),
  );

/** Prepares one node, if its target says how, and starts it. */
export async function startNode(
  node: TargetNode,
  { target, driver, deployment, runDirectory, signal }: Starting,
  specOf: SpecOf,
): Promise<void> {
  const preparation = specOf(node, (placement) => target.prepare?.(node, placement, deployment));
  try {
    const ending = target.project?.application && signal;
    ending?.throwIfAborted();
    if (preparation !== undefined) await untilAborted(driver.run?.(preparation), ending);
  } catch (cause) {
    const lines = errorInLog(runDirectory, node.name).map((line) => `\n  ${line}`);
    if (!(cause instanceof InfrastructureError)) throw cause;
    const found = await missingServerOf({ driver, target }, node);
    if (found === undefined && lines.length === 0) throw cause;
    const step = found?.advice ?? nextStepFor(node.role, target.project?.application ? lines.join('') : '', false);
    const advice = [step, cause.advice, lines.length > 0 && `the last lines:${lines.join('')}`]
      .filter(Boolean)
      .join('; ');
    const message = found === undefined ? cause.message : `${cause.message}; ${found.reason}`;
    throw new FailedStart(message, advice, found?.correction ?? {}, { cause });
  }
  await driver.start(specOf(node, (placement) => target.start(node, placement, deployment)) as NodeSpec);
}

/** A preparation may be a build of minutes. The driver ends it with the run. */
async function untilAborted(work: Promise<void> | undefined, signal: AbortSignal | undefined): Promise<void> {
  if (signal === undefined) return work;
  const over = new AbortController();
  await Promise.race([work, once(signal, 'abort', { signal: over.signal })]).finally(() => over.abort());
  signal.throwIfAborted();
}

/**
 * After a failure, waits for the other attempts before it rejects. So no node can start after the run has stopped all
 * others.
 */
export async function startAll<Item>(items: readonly Item[], start: (item: Item) => Promise<void>): Promise<void> {
  const attempts = await Promise.allSettled(items.map(start));
  const reasons = attempts.flatMap((attempt): readonly unknown[] =>
    attempt.status === 'rejected' ? [attempt.reason] : [],
  );
  if (reasons.length === 0) return;
  // Usually all nodes fail for the same reason, so the message contains each reason once.
  const messages = [
    ...new Set(reasons.map((reason) => (reason instanceof Error ? reason.message : String(reason)))),
  ].join('; ');
  const advice = reasons.find((reason) => reason instanceof InfrastructureError)?.advice;
  throw new InfrastructureError('deploy', `the target did not deploy: ${messages}`, advice, { cause: reasons[0] });
}
