/**
 * Loses a share of the packets between nodes, as a bad cable or a full switch does. Connections stay open, but become
 * slow.
 */
import * as facts from '../../core/evidence/facts.ts';
import type { FaultRecord } from '../../core/evidence/index.ts';
import { startRecording } from '../fault-recorder.ts';
import type { Nemesis, NemesisContext, PlannedFault } from '../nemesis.ts';
import { millisecondsOf, readOptions } from '../options.ts';
import { chooseNodes, targetOptions } from '../targets.ts';

const options = {
  ...targetOptions,
  share: {
    default: 0.2,
    description: 'share of the packets between these nodes and all others that is lost, from 0.001 to 1',
  },
  durationMs: { default: 5000, description: 'how long packets are lost, milliseconds' },
} as const;

export const packetLoss: Nemesis = {
  name: 'packet-loss',
  description: 'Loses a share of the packets that nodes send each other for a while.',
  provenBy: 'the packets that the filters of the network dropped',
  options,
  breaks: 'network',
  needsOwnNodes: 'loses packets',
  colour: '#0d9488',
  typicalDurationMs: (_target, given) => millisecondsOf(given, 'durationMs', options.durationMs) + 1000,
  inject,
};

async function inject(fault: PlannedFault, context: NemesisContext, signal: AbortSignal): Promise<FaultRecord> {
  const { share, durationMs, ...choice } = readOptions(fault, options);
  if (!(share >= 0.001 && share <= 1))
    throw new Error(`${fault.nemesis}: share=${share}; expected a number from 0.001 to 1`);
  const { network } = context.driver;
  if (network?.lose === undefined) throw new Error(`${fault.nemesis}: the nodes have no networks of their own`);
  const recorder = startRecording(fault, context);
  const nodes = await chooseNodes(fault, choice, context, signal);
  const all = context.target.nodes;
  const pairs = all.flatMap((from) =>
    all.flatMap((to) => (from !== to && (nodes.includes(from) || nodes.includes(to)) ? [{ from, to }] : [])),
  );
  if (pairs.length === 0) throw new Error(`${fault.nemesis}: ${nodes.join(', ')} has no other node to talk to`);
  const loss = await network.lose(pairs, share);
  let packets = { sent: 0, lost: 0 };
  try {
    recorder.hit(...nodes);
    context.note(
      `${nodes.join(', ')}: ${Math.round(share * 1000) / 10} % of all packets from and to other nodes are lost`,
    );
    await context.sleep(durationMs, signal).catch(() => undefined);
    packets = await loss.packets();
  } finally {
    await loss.heal();
  }
  recorder.prove(
    `packets from or to ${nodes.join(', ')} were lost`,
    packets.lost > 0,
    `${packets.lost} of ${packets.sent}`,
  );
  return recorder.close(facts.packetLoss, { nodes: [...nodes], durationMs, share, droppedPackets: packets.lost });
}
