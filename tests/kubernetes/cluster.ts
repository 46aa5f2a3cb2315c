/** The cluster of scripts/cluster. One that runs already is used, and left running. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import path from 'node:path';
import { hasProgram, impossible } from '../test-support/needs.ts';

export const root = path.resolve(import.meta.dirname, '../..');
const script = path.join(root, 'scripts/cluster/cluster.sh');

export const canHaveCluster = (): boolean =>
  process.getuid?.() === 0 && existsSync('/sys/fs/cgroup/pids')
    ? hasProgram('micromamba')
    : impossible('tests on Kubernetes', 'their cluster needs root and cgroups v1');

/** Puts its kubectl first in PATH, so that no other cluster is reached. Returns what ends it. */
export function useCluster(): () => void {
  const wasRunning = spawnSync(script, ['path']).status === 0;
  if (!wasRunning) execFileSync(script, ['up']);
  process.env['PATH'] = `${execFileSync(script, ['path'], { encoding: 'utf8' }).trim()}:${process.env['PATH']}`;
  return () => void (wasRunning || execFileSync(script, ['down']));
}

export function sh(command: string): string {
  return execFileSync('sh', ['-euc', command], { cwd: root, encoding: 'utf8', stdio: 'pipe' }).trim();
}

/** With a context of the same name, whose user has only the Role of the package. Returns the flags for both. */
export function createNamespace(name: string, podSecurity = 'privileged'): string {
  sh(`kubectl delete namespace ${name} --ignore-not-found
    kubectl create namespace ${name}
    kubectl label namespace ${name} pod-security.kubernetes.io/enforce=${podSecurity}
    kubectl -n ${name} apply -f docker/kubernetes-role.yaml
    kubectl -n ${name} create serviceaccount ci
    kubectl -n ${name} create rolebinding ci --role seamproof --serviceaccount ${name}:ci
    kubectl config set-credentials ${name} --token "$(kubectl -n ${name} create token ci --duration 3h)"
    kubectl config set-context ${name} --cluster test --user ${name}`);
  return `--driver kubernetes --attach ${name} --kube-context ${name}`;
}

export function deleteNamespace(name: string): void {
  sh(`kubectl delete namespace ${name} --wait=false --ignore-not-found`);
}

export function installShop(namespace: string, safeguards = 'OUTBOX=on'): void {
  sh(`cd examples/order-service
    helm upgrade --install shop ./chart -n ${namespace} --wait --set-file schema=schema.sql \
      --set images.db=localhost/postgres:1,images.broker=localhost/rabbitmq:1,safeguards.${safeguards}`);
}

/** The states of all ephemeral containers: `running`, `waiting` or `terminated`. */
export function agentsIn(namespace: string): readonly string[] {
  const states = sh(`kubectl -n ${namespace} get pods -o 'jsonpath={..ephemeralContainerStatuses[*].state}'`);
  return states.match(/(?<=\{")(?:running|waiting|terminated)/g) ?? [];
}
