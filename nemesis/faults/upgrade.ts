/**
 * Replaces the version that nodes run, one node after the other, as a rolling upgrade does. Meanwhile old and new nodes
 * must work together. The nodes keep their data, and stay at the new version.
 */
import * as facts from '../../core/evidence/facts.ts';
import type { FaultRecord } from '../../core/evidence/index.ts';
import { startRecording } from '../fault-recorder.ts';
import type { Nemesis, NemesisContext, PlannedFault } from '../nemesis.ts';
import { readOptions } from '../options.ts';
import { inTurn, untilReady } from '../rolling.ts';
import { chooseNodes, targetOptions } from '../targets.ts';

const options = {
  ...targetOptions,
  targets: { ...targetOptions.targets, default: 'all' },
  version: { default: '', description: 'one of the `versions` of the target; the last if empty' },
} as const;

export const upgrade: Nemesis = {
  name: 'upgrade',
  description: 'Restarts nodes as another version, one after the other.',
  provenBy: 'the new process of each node, and its other command',
  options,
  requires: () => ['versions'],
  needsOwnNodes: 'starts another version',
  once: true,
  colour: '#4d7c0f',
  typicalDurationMs: () => 5000,
  inject,
};

async function inject(fault: PlannedFault, context: NemesisContext, signal: AbortSignal): Promise<FaultRecord> {
  const { version: wanted, ...choice } = readOptions(fault, options);
  const { driver, target } = context;
  const version = wanted === '' ? (target.versions.at(-1) ?? '') : wanted;
  if (!target.versions.includes(version))
    throw new Error(`${fault.nemesis}: version=${version}; expected one of ${target.versions.join(', ')}`);
  const recorder = startRecording(fault, context);
  const nodes = await chooseNodes(fault, choice, context, signal);
  const outage = { recorder, context, signal };
  await inTurn(nodes, outage, async (node) => {
    const before = await driver.status(node);
    recorder.hit(node);
    const isOther = await target.runVersion(node, version);
    const after = await driver.status(node);
    recorder.prove(
      `${node} was restarted as version ${version}`,
      isOther && after.state === 'running' && after.pid !== before.pid,
      isOther
        ? `state: ${after.state}`
        : '`start` of the target returns the same command for this version as for the first',
    );
    context.note(`${node} runs version ${version}`);
  });
  await untilReady(outage);
  recorder.prove(`all of ${nodes.join(', ')} were upgraded`, !signal.aborted);
  return recorder.close(facts.upgrade, { nodes: [...nodes], version });
}
