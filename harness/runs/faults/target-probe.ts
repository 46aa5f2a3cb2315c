/** Gives a nemesis access to the deployed target: its nodes, roles, leader and health. */
import { request } from 'undici';
import { withDeadline } from '../../../core/util/deadline.ts';
import { defined } from '../../../core/util/defined.ts';
import type { TargetProbe } from '../../../nemesis/index.ts';
import { expectsHttp, isStoreRole, portsByName, type Target } from '../../system/index.ts';
import type { Deployment } from '../deploy/deployment.ts';

export interface ProbeOptions extends Pick<TargetProbe, 'calibration' | 'backgroundWork' | 'traffic'> {
  readonly target: Target;
  readonly deployment: Deployment;
  readonly leaseMs: number;
  readonly healthyMs: number;
  readonly faultKey: string | undefined;
}

export function probeOf({ target, deployment, leaseMs, healthyMs, faultKey, ...learned }: ProbeOptions): TargetProbe {
  const nodeFaults = faultKey === undefined ? undefined : target.nodeFaults?.(deployment.addresses, faultKey);
  return {
    ...defined({ nodeFaults, membership: deployment.membership }),
    ...(target.leader === undefined ? { leaderless: true } : {}),
    ...(target.classify === undefined ? { unclassified: true } : {}),
    leader: async (signal) => target.leader?.(deployment.addresses, signal),
    healthy: (signal) => deployment.healthy(signal, healthyMs),
    replicas: deployment.replicas,
    nodes: deployment.nodes.map((node) => node.name),
    nodesOfRole: (role) => deployment.nodes.filter((node) => node.role === role).map((node) => node.name),
    services: [...new Set(deployment.nodes.map(({ role }) => role))].filter((role) => !isStoreRole(target, role)),
    standIns: Object.keys(target.standIns ?? {}),
    definition: target,
    addresses: deployment.addresses,
    ports: portsOf(target),
    versions: target.versions ?? [],
    runVersion: deployment.runVersion,
    clockOf: (name, signal) => readClock(target, deployment, name, signal),
    leaseMs,
    ...learned,
  };
}

function portsOf({ ports = {} }: Target): ReadonlyMap<string, readonly number[]> {
  const numbers = new Map<string, readonly number[]>();
  for (const ofRole of Object.values(ports))
    for (const [name, { port }] of Object.entries(portsByName(ofRole)))
      numbers.set(name, [...(numbers.get(name) ?? []), port]);
  return numbers;
}

const clockTimeoutMs = 2000;

async function readClock(
  target: Target,
  { nodes, addresses }: Deployment,
  name: string,
  signal: AbortSignal,
): Promise<number | undefined> {
  const node = nodes.find((candidate) => candidate.name === name);
  const url = addresses.get(name);
  if (node === undefined || url === undefined) return undefined;
  return withDeadline(signal, clockTimeoutMs, async (deadline) => {
    const shown = await target.clock?.(node, url, deadline);
    if (shown !== undefined || !expectsHttp(target.ports?.[node.role])) return shown;
    const { headers, body } = await request(url, { signal: deadline });
    await body.dump();
    return typeof headers.date === 'string' ? Date.parse(headers.date) : undefined;
  });
}
