/**
 * Roles by the names of nodes: for evidence that doesn't say which node had which role, because its run was killed, or
 * because a program made it up.
 */
import type { EvidenceNode, RunEvidence } from './run.ts';
import { isFromProxies } from './signals.ts';

/** `order-1` is one of `order`, and `order-api-1` is not. */
export function hasRole(node: string, role: string): boolean {
  return node === role || roleByName(node) === role;
}

function roleByName(node: string): string {
  return node.replace(/-\d+$/, '');
}

/** Every node that this evidence mentions. */
export function nodesByName({
  replicas,
  signals,
  traffic,
}: Pick<RunEvidence, 'replicas' | 'signals' | 'traffic'>): readonly EvidenceNode[] {
  const names = new Set(replicas);
  for (const sample of signals) if (!isFromProxies(sample)) names.add(sample.node);
  for (const { from, to } of traffic) names.add(from).add(to);
  return [...names].map((name) => ({ name, role: roleByName(name) }));
}
