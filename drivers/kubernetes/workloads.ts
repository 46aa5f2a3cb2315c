/** Workloads become roles, and their pods nodes. */

import type { FoundRole } from '../../core/contracts/found.ts';
import { portsOfStores } from '../../core/util/ports.ts';
import { isStaying, mainContainerOf, ownerOf, type Pod, type Service } from './objects.ts';
import { volumesWithData } from './store-data.ts';

/** A ReplicaSet has the name of its Deployment and a hash, so no right to read either is needed. */
function roleOf(pod: Pod): string {
  const { name } = ownerOf(pod) ?? pod.metadata;
  const hash = `-${pod.metadata.labels?.['pod-template-hash']}`;
  return name.endsWith(hash) ? name.slice(0, -hash.length) : name;
}

/** In the order of their names, `db-2` before `db-10`. Jobs are no nodes. */
export function podsByRole(pods: Iterable<Pod>): ReadonlyMap<string, readonly Pod[]> {
  const lasting = [...pods].filter((pod) => isStaying(pod) && ownerOf(pod)?.kind !== 'Job');
  lasting.sort((a, b) => a.metadata.name.localeCompare(b.metadata.name, 'en', { numeric: true }));
  return Map.groupBy(lasting, roleOf);
}

/** `taken`: the uids of pods that are nodes. A member of a StatefulSet keeps its name, and with it its data. */
export function successorOf(old: Pod, pods: Iterable<Pod>, taken: ReadonlySet<string>): Pod | undefined {
  const keepsName = ownerOf(old)?.kind === 'StatefulSet';
  return podsByRole(pods)
    .get(roleOf(old))
    ?.find(({ metadata: { uid, name } }) => !taken.has(uid) && (!keepsName || name === old.metadata.name));
}

function servicesOf({ metadata }: Pod, services: readonly Service[]): readonly Service[] {
  return services.filter(
    ({ spec: { selector } }) =>
      selector !== undefined && Object.entries(selector).every(([key, value]) => metadata.labels?.[key] === value),
  );
}

/** Those of the main container. Ports behind a Service come first, since clients call the first. */
export function portsOf(pod: Pod, services: readonly Service[]): readonly number[] {
  const isTcp = ({ protocol = 'TCP' }: { readonly protocol?: string }): boolean => protocol === 'TCP';
  const main = mainContainerOf(pod);
  const declared = (main.ports ?? []).filter(isTcp);
  const ofSidecars = pod.spec.containers.flatMap((one) => (one === main ? [] : (one.ports ?? [])));
  const served = servicesOf(pod, services)
    .flatMap(({ spec }) => (spec.ports ?? []).filter(isTcp))
    .flatMap(({ targetPort }) =>
      typeof targetPort === 'number'
        ? targetPort
        : (declared.find(({ name }) => name === targetPort)?.containerPort ?? []),
    )
    .filter((port) => !ofSidecars.some(({ containerPort }) => containerPort === port));
  const own = declared.map(({ containerPort }) => containerPort);
  return [...new Set([...own.filter((port) => served.includes(port)), ...served, ...own])];
}

/** What the cluster's DNS calls this pod. */
export function hostNamesOf(pod: Pod, services: readonly Service[], namespace: string): readonly string[] {
  const { hostname, subdomain } = pod.spec;
  const short = servicesOf(pod, services).map(({ metadata }) => metadata.name);
  if (hostname !== undefined && subdomain !== undefined) short.push(`${hostname}.${subdomain}`);
  const endings = ['', `.${namespace}`, `.${namespace}.svc`, `.${namespace}.svc.cluster.local`];
  return short.flatMap((name) => endings.map((ending) => name + ending));
}

export function rolesOf(pods: readonly Pod[], services: readonly Service[]): readonly FoundRole[] {
  return [...podsByRole(pods)].map(([role, replicas]) => {
    const pod = replicas[0] as Pod;
    const { env = [], command = [], args = [] } = mainContainerOf(pod);
    return {
      role,
      count: replicas.length,
      ports: portsOf(pod, services),
      environment: Object.fromEntries(env.flatMap(({ name, value }) => (value === undefined ? [] : [[name, value]]))),
      command: [...command, ...args],
    };
  });
}

/** The name of the Service at this address, or the address itself. `undefined`: it leads to one of the `nodes`. */
export function outsiderAt(address: string, nodes: readonly Pod[], services: readonly Service[]): string | undefined {
  const there = services.filter(({ spec }) => spec.clusterIP === address);
  const isNode = nodes.some((pod) => pod.status.podIP === address || servicesOf(pod, there).length > 0);
  return isNode ? undefined : (there[0]?.metadata.name ?? address);
}

/** These end with their pod, or stay behind when its successor gets another machine. */
const volumesOfOnePod = ['emptyDir', 'ephemeral', 'csi', 'hostPath'];

/** What would wipe this pod, if it is a store. A container's own files don't outlive it. */
export function wipedBy(pod: Pod, services: readonly Service[]): readonly ('kill' | 'stop')[] {
  const ports = portsOf(pod, services);
  if (ownerOf(pod)?.kind !== 'StatefulSet' && !ports.some((port) => portsOfStores.has(port))) return [];
  const kinds = volumesWithData(pod, ports);
  if (kinds.length === 0) return ['kill', 'stop'];
  return kinds.some((kind) => volumesOfOnePod.includes(kind)) ? ['stop'] : [];
}
