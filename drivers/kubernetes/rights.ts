/** Finds what RBAC and admission forbid, without changing anything. */
import type { Ability, Obstacles } from '../../core/contracts/found.ts';
import { InfrastructureError } from '../../core/util/infrastructure-error.ts';
import { anyUser, type Cluster, refusalOf } from './agents.ts';
import { type Api, accessReviews } from './api.ts';
import { ownerOf, type Pod } from './objects.ts';

/** `docker/kubernetes-role.yaml` has these, and `delete pods`. */
export const neededRights = [
  'list pods',
  'watch pods',
  'list services',
  'get pods/log',
  'get pods/exec',
  'create pods/exec',
  'patch pods/ephemeralcontainers',
];

const roleAdvice = 'bind the Role in docker/kubernetes-role.yaml of this package to your user';

export const privilegeAdvice = (namespace: string): string =>
  `kubectl label --overwrite namespace ${namespace} pod-security.kubernetes.io/enforce=privileged`;

async function isAllowed({ ask, namespace }: Api, right: string): Promise<boolean> {
  const [verb, resource, subresource] = right.split(/[ /]/);
  const review = { spec: { resourceAttributes: { namespace, verb, resource, subresource } } };
  return (await ask<{ readonly status: { readonly allowed: boolean } }>('POST', accessReviews, review)).status.allowed;
}

export async function requireRights(api: Api): Promise<void> {
  const allowed = await Promise.all(neededRights.map((right) => isAllowed(api, right)));
  const lacking = neededRights.filter((_, at) => !allowed[at]);
  if (lacking.length === 0) return;
  const happened = `in the namespace ${api.namespace}, the user of the context ${api.context} may not ${lacking.join(', ')}`;
  throw new InfrastructureError('deploy', happened, roleAdvice);
}

export interface Admission {
  readonly obstacles: Obstacles;
  /** With SYS_PTRACE it can trace any user, also where Yama restricts that. */
  readonly tracesAsRoot: boolean;
}

/** Throws if the pod can't be a node at all. */
export async function admissionOf(cluster: Cluster, pod: Pod): Promise<Admission> {
  const { api } = cluster;
  const { name } = pod.metadata;
  const [ofAny, ofNetwork, ofRoot, mayDelete] = await Promise.all([
    refusalOf(cluster, pod, { kind: 'relay', privilege: anyUser }),
    refusalOf(cluster, pod, { kind: 'relay', privilege: 'NET_ADMIN' }),
    refusalOf(cluster, pod, { kind: 'tracer', privilege: 'SYS_PTRACE' }),
    isAllowed(api, 'delete pods'),
  ]);
  const unfit =
    pod.spec.hostNetwork === true
      ? 'with hostNetwork, its faults would hit the whole machine'
      : pod.status.podIP?.includes(':')
        ? 'relays need IPv4'
        : ofAny;
  if (unfit !== undefined) {
    const advice = "leave its workload out: kubernetes({ without: ['…'] })";
    throw new InfrastructureError('deploy', `the pod ${name} can't get an agent: ${unfit}`, advice);
  }
  const obstacles: Obstacles = new Map();
  const forbid = (ability: Ability, reason: string, advice: string): void =>
    void obstacles.set(ability, { reason, advice });
  if (ofNetwork !== undefined) {
    const policy = /PodSecurity "[^"]+"/.exec(ofNetwork)?.[0] ?? ofNetwork;
    for (const ability of ['packets', 'calls'] as const)
      forbid(ability, `its agent needs NET_ADMIN, which is refused: ${policy}`, privilegeAdvice(api.namespace));
  }
  if (!mayDelete) forbid('stop', 'you may not delete pods', roleAdvice);
  if (ownerOf(pod) === undefined) forbid('stop', `nothing would replace the pod ${name}`, 'make it a Deployment');
  if (pod.spec.restartPolicy === 'Never')
    forbid('kill', `nothing would restart the pod ${name}`, 'restartPolicy: Always');
  return { obstacles, tracesAsRoot: ofRoot === undefined };
}
