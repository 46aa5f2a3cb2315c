/** `--scale worker=2`: gives roles of `compose()` or `application()` another number of nodes. */
import { type ResolvedConfig, suggest, UsageError } from '../config/index.ts';
import { nodesOf } from './compose/replicas.ts';
import { isStoreRole } from './store-roles.ts';
import type { Target, TargetNode } from './target.ts';

const refusal = (happened: string, advice: string): UsageError =>
  new UsageError({ code: 'conflicting-settings', happened, advice });

/** The other parts of a target go by role, so they stay as the user wrote them. Throws a `UsageError`. */
export function scaled(target: Target, config: ResolvedConfig): Target {
  const { scale } = config;
  const { project } = target;
  if (scale === undefined) return target;
  if (config.attach !== undefined)
    throw refusal("--scale can't change a system that is already running", 'scale it yourself before --attach');
  if (project === undefined)
    throw refusal(
      `--scale is for services of a compose file and processes of an application, and the target ${target.name} has neither`,
      target.file === undefined ? 'add your test, as in -- sh order.sh' : 'change `nodes` in the target',
    );
  const counts = new Map(Object.entries(scale));
  for (const [role, count] of counts) refuseRole(target, target.nodes(config), role, count);
  const nodes: Target['nodes'] = (given) =>
    target.nodes(given).flatMap((node, at, all) => {
      const replicas = counts.get(node.role);
      if (replicas === undefined) return node;
      return all.findIndex(({ role }) => role === node.role) === at ? nodesOf({ name: node.role, replicas }) : [];
    });
  const { application, hostsOf } = project;
  const processes = nodes(config).flatMap(({ name, role }) => (application?.roles.includes(role) ? name : []));
  const addedNodes = [...counts]
    .flatMap(([name, replicas]) =>
      nodesOf({ name, replicas }).slice(target.nodes(config).filter(({ role }) => role === name).length),
    )
    .map(({ name }) => name);
  return {
    ...target,
    nodes,
    project: {
      ...project,
      replicas: { ...project.replicas, ...scale },
      addedNodes: [...(project.addedNodes ?? []), ...addedNodes],
      ...(hostsOf && { hostsOf: (values, more) => hostsOf(values, { ...scale, ...more }) }),
      ...(application && { application: { ...application, processes } }),
    },
  };
}

function refuseRole(target: Target, nodes: readonly TargetNode[], role: string, replicas: number): void {
  const roles = [...new Set(nodes.map((node) => node.role))];
  const scalable = roles.filter((one) => !isStoreRole(target, one));
  if (!roles.includes(role)) {
    const similar = suggest(role, scalable);
    throw new UsageError({
      code: 'unknown-name',
      happened: `--scale: the run starts no service or process "${role}"`,
      expected: `one of ${scalable.join(', ')}`,
      ...(similar !== undefined && { advice: `--scale ${similar}=${replicas}` }),
    });
  }
  if (replicas > 1 && !scalable.includes(role))
    throw refusal(
      `--scale: ${role} is a store, and its copies would not share their data`,
      `scale one of ${scalable.join(', ')}`,
    );
  const taken = nodesOf({ name: role, replicas }).find(({ name }) => name !== role && roles.includes(name));
  if (taken !== undefined)
    throw refusal(`--scale: a node of ${role} would have the name of ${taken.name}`, `rename ${taken.name}`);
}
