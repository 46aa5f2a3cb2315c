/** Targets whose nodes are the pods of a namespace. */
import { z } from 'zod';
import type { FoundSystem } from '../../core/contracts/found.ts';
import { UsageError } from '../config/index.ts';
import { requireShape } from '../user-code/index.ts';
import type { TargetDefinition } from './definition.ts';
import type { Ports } from './ports.ts';
import { isReady } from './readiness.ts';
import type { ServiceLife } from './services.ts';
import type { DeploymentOptions, Target } from './target.ts';

/** Which workloads of the namespace become nodes. */
export interface KubernetesOptions {
  /** Workloads that are no nodes, such as a dashboard. They get no agents and no faults. */
  readonly without?: readonly string[];
}

const schema = z.strictObject({ without: z.array(z.string()).optional() });
const podsMax = 100;
const life: ServiceLife = {
  dependsOn: new Map(),
  restart: { afterSuccess: true, attemptsMax: Number.POSITIVE_INFINITY },
  healthCheck: undefined,
};

/**
 * The nodes of a target that runs only on Kubernetes. Each workload of the namespace is a role with its name. A target
 * that has `compose()` or `nodes` runs there as it is.
 */
export function kubernetes(
  options: KubernetesOptions = {},
): Required<Pick<TargetDefinition, 'cluster' | 'nodes' | 'start'>> {
  requireShape('kubernetes', schema, options, "kubernetes({ without: ['grafana'] })");
  const refuse = (): never => {
    throw new Error('its nodes are pods, so it needs --driver kubernetes --attach NAMESPACE');
  };
  return { cluster: { without: options.without ?? [] }, nodes: refuse, start: refuse };
}

/** What runs replaces what the target would start. Its ports, its signs of readiness and its names for nodes hold. */
export function asFound(target: Target, found: FoundSystem, options: DeploymentOptions): Target {
  const { project, cluster, ...rest } = target;
  const without = (cluster ?? project)?.without ?? [];
  const roles = found.roles.filter(({ role }) => !without.includes(role));
  const listed = listedNodes(target, options);
  const nodes = roles.flatMap(({ role, count }) => {
    const named = listed.filter((node) => node.role === role);
    if (named.length === count) return named;
    // `client` is what links call the harness's own clients.
    const isPlain = count === 1 && role !== 'client';
    return Array.from({ length: count }, (_, at) => ({ name: isPlain ? role : `${role}-${at + 1}`, role }));
  });
  const ports: Record<string, Ports> = {};
  for (const { role, ports: numbers } of roles) {
    const served = target.ports?.[role] ?? Object.fromEntries(numbers.map((port) => [`port-${port}`, { port }]));
    if (Object.keys(served).length > 0) ports[role] = served;
  }
  refuseMismatch(
    target,
    found,
    nodes.map(({ name }) => name),
    ports,
  );
  return {
    // A container that ends twice is down for 10 s, and then for twice as long each time.
    readyWithinMs: 120_000,
    ...rest,
    nodes: () => nodes,
    ports,
    services: () => ({
      lives: new Map(roles.map(({ role }) => [role, life])),
      settings: new Map(roles.map((one) => [one.role, one])),
      checkAsProcesses: () => [],
    }),
    // The line of a log that a pattern waits for was printed before the run.
    signOf: () => undefined,
    ready: async (node, url, signal) =>
      ports[node.role] === undefined ||
      ((await isReady(url, 'tcp', signal)) &&
        (target.signOf?.(node.role) === undefined || target.ready(node, url, signal))),
  };
}

/** A target that describes a cluster lists no nodes, and its `nodes` throws. */
function listedNodes(target: Target, options: DeploymentOptions): ReturnType<Target['nodes']> {
  return target.cluster === undefined ? target.nodes(options) : [];
}

/** A compose file may well have services that the chart lacks, so these are no mistake. */
export function rolesNotFound(target: Target, found: FoundSystem, options: DeploymentOptions): readonly string[] {
  const listed = listedNodes(target, options).map(({ role }) => role);
  return [...new Set(listed)].filter((name) => !found.roles.some(({ role }) => role === name));
}

function refuseMismatch(target: Target, { place, roles }: FoundSystem, nodes: readonly string[], ports: object): void {
  const { clientRole, replicaRole, cluster } = target;
  const names = roles.map(({ role }) => role);
  const refuse = (happened: string, expected: string): never => {
    throw new UsageError({ code: 'unknown-name', happened, expected });
  };
  const meant = [clientRole, replicaRole, ...(cluster ? [...cluster.without, ...Object.keys(target.ports ?? {})] : [])];
  const unknown = meant.find((role) => !names.includes(role));
  if (unknown !== undefined)
    refuse(`the target names the role ${unknown}, but ${place} has no such workload`, `one of ${names.join(', ')}`);
  if (!(clientRole in ports))
    refuse(`clients call ${clientRole}, which has no port`, 'a containerPort, a Service, or `ports` in the target');
  const fewer = "kubernetes({ without: ['…'] }) with the workloads that the test doesn't need";
  if (nodes.length > podsMax) refuse(`${place} has ${nodes.length} pods, and the limit is ${podsMax}`, fewer);
  const twice = nodes.find((name, at) => nodes.indexOf(name) !== at);
  if (twice !== undefined) refuse(`two nodes would be named ${twice}`, fewer);
}
