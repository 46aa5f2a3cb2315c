/** The names and process ids by which nodes may sign their work. */
import { hostnameOf, systemProcessTable } from '../../../drivers/index.ts';
import type { Run } from '../../runs/index.ts';
import { optionValuesOf } from '../../system/index.ts';
import type { NodeIdentities } from '../effects/index.ts';
import type { RunningSystem } from './running-system.ts';

/** Only processes of this machine have their ids here. Those in containers are known by their host names. */
export async function identitiesOf(
  { target, config, runId }: Run,
  nodes: RunningSystem['nodes'],
): Promise<NodeIdentities> {
  const hosts = target.project?.hostsOf?.(optionValuesOf(target, config.targetOptions));
  const processes = await systemProcessTable().all();
  const marked = new Set(processes.filter((one) => one.belongsTo(runId)).map(({ pid }) => pid));
  return {
    nodes: nodes.map(({ name, role }) => ({ role, names: [name, hostnameOf(name, hosts?.get(name))] })),
    // Those of PostgreSQL write their titles over their environments.
    pids: processes.flatMap(({ pid, parent }) => (marked.has(pid) || marked.has(parent) ? pid : [])),
  };
}
