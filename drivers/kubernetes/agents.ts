/** Ephemeral containers for agents. Each only waits for its agent, which `exec` starts, and ends after it. */
import { randomBytes } from 'node:crypto';
import { InfrastructureError } from '../../core/util/infrastructure-error.ts';
import type { RelayStream } from '../relay/relay.ts';
import { type Api, Refusal } from './api.ts';
import { exec } from './exec.ts';
import { type ContainerStatus, inWords, mainContainerOf, type Pod, runningIn, type User } from './objects.ts';
import type { PodWatch } from './pod-watch.ts';

/** A user without capabilities, which Pod Security `restricted` admits, or root with this one. */
export type Privilege = User | 'NET_ADMIN' | 'SYS_PTRACE';

export interface Cluster {
  readonly api: Api;
  readonly pods: PodWatch;
  readonly image: string;
}

export interface AgentSpec {
  /** A tracer sees the processes of the main container, and ends with them. */
  readonly kind: 'relay' | 'tracer';
  readonly privilege: Privilege;
}

/** An agent undoes its faults and ends if it hears nothing of the harness for so long. */
export const silenceMs = 10_000;
export const anyUser = { runAsUser: 65_534, runAsGroup: 65_534 };
export const imageAdvice =
  'build docker/relay.Dockerfile of this package, put it where the cluster can pull it, and name it with --kube-image';
const prefix = 'seamproof-';
/** Enough to pull the image. */
const startsWithinMs = 180_000;

/**
 * It outlasts the SIGTERM of a deleted pod, so that the application can finish its requests through the relay.
 *
 * A killed relay loses its command line before it closes its sockets. If the container ended in between, the rules
 * would go first, and callers that wait for a response would never hear of the end. So it waits until the process is
 * gone.
 */
const holder = `$SIG{TERM} = 'IGNORE';
sub is_agent { open(my $file, "/proc/$_[0]/cmdline") or return; local $/; $_[0] != $$ && index(<$file>, $ARGV[0]) >= 0 }
for (1 .. 300) { opendir(my $all, '/proc'); last if ($agent) = grep { /^\\d/ && is_agent($_) } readdir $all; select(undef, undef, undef, 0.1) }
select(undef, undef, undef, 0.3) while $agent && is_agent($agent);
for (1 .. 100) { select(undef, undef, undef, 0.1) if $agent && -e "/proc/$agent" }`;

function securityContextOf(privilege: Privilege): object {
  const always = {
    allowPrivilegeEscalation: false,
    readOnlyRootFilesystem: true,
    seccompProfile: { type: 'RuntimeDefault' },
  };
  if (typeof privilege === 'string')
    return { ...always, runAsUser: 0, runAsNonRoot: false, capabilities: { drop: ['ALL'], add: [privilege] } };
  // A tracer must have all capabilities of what it traces, and root has the runtime's usual ones.
  if (privilege.runAsUser === 0) return { ...always, ...privilege, runAsNonRoot: false };
  return { ...always, ...privilege, runAsNonRoot: true, capabilities: { drop: ['ALL'] } };
}

async function add({ api, image }: Cluster, pod: Pod, { kind, privilege }: AgentSpec, query = ''): Promise<string> {
  const name = `${prefix}${kind}-${randomBytes(4).toString('hex')}`;
  const container = {
    name,
    image,
    imagePullPolicy: 'IfNotPresent',
    // The kubelet reads `$$` as one `$`.
    command: ['perl', '-e', holder.replaceAll('$$', () => '$$$$'), name],
    securityContext: securityContextOf(privilege),
    ...(kind === 'tracer' && { targetContainerName: mainContainerOf(pod).name }),
  };
  const patch = { metadata: { uid: pod.metadata.uid }, spec: { ephemeralContainers: [container] } };
  await api.ask('PATCH', `pods/${pod.metadata.name}/ephemeralcontainers${query}`, patch);
  return name;
}

/** Why the cluster would not admit this agent. It changes nothing. */
export function refusalOf(cluster: Cluster, pod: Pod, spec: AgentSpec): Promise<string | undefined> {
  return add(cluster, pod, spec, '?dryRun=All').then(
    () => undefined,
    (error: unknown) => (error instanceof Refusal ? error.message : Promise.reject(error)),
  );
}

/** Rejects also if the pod's main container ends meanwhile. */
export async function startAgent(
  cluster: Cluster,
  pod: Pod,
  spec: AgentSpec,
  argv: readonly string[],
): Promise<RelayStream> {
  const { api, pods, image } = cluster;
  const name = await add(cluster, pod, spec);
  const now = (): Pod | undefined => pods.all.get(pod.metadata.uid);
  const state = (): ContainerStatus['state'] =>
    now()?.status.ephemeralContainerStatuses?.find((one) => one.name === name)?.state ?? {};
  const hasFailed = (): boolean => /Err|BackOff|Invalid/.test(state().waiting?.reason ?? '');
  await pods.until(
    () => state().running ?? state().terminated ?? (hasFailed() || runningIn(now()) !== runningIn(pod)),
    startsWithinMs,
  );
  const { running, waiting, terminated } = state();
  if (running !== undefined) return exec(api, pod.metadata.name, name, [...argv, name]);
  const why = inWords(waiting ?? terminated) || 'the kubelet gave no reason';
  throw new InfrastructureError(
    'deploy',
    `${image} did not start in the pod ${pod.metadata.name}: ${why}`,
    imageAdvice,
  );
}

export function hasAgents(pod: Pod | undefined): boolean {
  return (
    pod?.status.ephemeralContainerStatuses?.some(({ name, state }) => name.startsWith(prefix) && state.running) ?? false
  );
}
