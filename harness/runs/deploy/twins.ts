/** A compose file may have a replica as a service of its own. What both send is the work of one role. */
import { optionValuesOf, type TargetNode } from '../../system/index.ts';
import type { PreparedRun } from '../prepare/prepared-run.ts';

export function withTwinsAsReplicas(
  { target, config }: Pick<PreparedRun, 'target' | 'config'>,
  nodes: readonly TargetNode[],
): readonly TargetNode[] {
  const { settings } = target.services?.(optionValuesOf(target, config.targetOptions)) ?? {};
  return nodes.map((node) => {
    const first = node.role === target.clientRole ? undefined : settings?.get(node.role)?.twinOf;
    return first === undefined ? node : { ...node, role: first };
  });
}
