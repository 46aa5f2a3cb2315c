/**
 * A rolling restart, as each release brings one. Unlike `restart`, it takes down one node at a time and starts it again
 * at once, so what goes wrong is the way in which a node ends and begins.
 */
import * as facts from '../../core/evidence/facts.ts';
import type { FaultRecord } from '../../core/evidence/index.ts';
import { startRecording } from '../fault-recorder.ts';
import type { Nemesis, NemesisContext, PlannedFault } from '../nemesis.ts';
import { readOptions } from '../options.ts';
import { inTurn, redeploy, untilReady } from '../rolling.ts';
import { chooseNodes, draw, nodeChoices } from '../targets.ts';

const options = {
  targets: {
    default: 'any',
    description:
      'any (all nodes of `role`), one, first, minority, majority or all of `role`, leaders, a role, or a node',
  },
  role: { default: '', description: 'role from which the targets are chosen; if empty, a random one that is no store' },
} as const;

export const deploy: Nemesis = {
  name: 'deploy',
  description: 'Restarts the nodes of a service gracefully, one after the other.',
  provenBy: 'how each process ended after its stop signal, and the new process that replaces it',
  options,
  uses: () => 'stop',
  colour: '#e11d74',
  typicalDurationMs: () => 5000,
  inject,
};

async function inject(fault: PlannedFault, context: NemesisContext, signal: AbortSignal): Promise<FaultRecord> {
  const { targets, role } = readOptions(fault, options);
  const isShare = targets !== 'leaders' && nodeChoices.some((choice) => choice === targets);
  const choice = {
    targets: targets === 'any' ? 'all' : targets,
    role: role === '' && isShare ? drawService(fault, context) : role,
  };
  const outage = { recorder: startRecording(fault, context), context, signal };
  const nodes: string[] = [];
  await inTurn(await chooseNodes(fault, choice, context, signal), outage, (node) => {
    nodes.push(node);
    return redeploy(node, 0, outage);
  });
  await untilReady(outage);
  return outage.recorder.close(facts.deploy, { nodes });
}

/** A store is not deployed with each release, and may not have been told to keep its data. */
function drawService(fault: PlannedFault, { target, driver, random }: NemesisContext): string {
  const isSpared = (node: string): boolean => driver.spares?.(node, 'stop') === true;
  const [role] = draw(
    (target.services ?? []).filter((one) => !target.nodesOfRole(one).some(isSpared)),
    1,
    random,
  );
  if (role === undefined)
    throw new Error(`${fault.nemesis}: all roles are stores or are spared; name one with targets=…`);
  return role;
}
