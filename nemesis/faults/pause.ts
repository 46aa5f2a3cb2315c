/**
 * Stops processes without ending them, like a long garbage collection or a suspended virtual machine. Their sockets
 * still accept connections.
 */

import * as facts from '../../core/evidence/facts.ts';
import type { FaultRecord } from '../../core/evidence/index.ts';
import { startRecording } from '../fault-recorder.ts';
import type { Nemesis, NemesisContext, PlannedFault } from '../nemesis.ts';
import { millisecondsOf, readOptions } from '../options.ts';
import { pauseNodes } from '../pausing.ts';
import { chooseNodes, targetOptions } from '../targets.ts';

const options = {
  ...targetOptions,
  durationMs: { default: 3000, description: 'how long the nodes stay paused, milliseconds' },
} as const;

export const pause: Nemesis = {
  name: 'pause',
  description: 'Pauses nodes of any role for a while, then resumes them.',
  provenBy: 'the state of each process after it was paused, before it was resumed and after that',
  options,
  uses: () => 'pause',
  colour: '#7c3aed',
  typicalDurationMs: (_target, given) => millisecondsOf(given, 'durationMs', options.durationMs) + 1000,
  inject,
};

async function inject(fault: PlannedFault, context: NemesisContext, signal: AbortSignal): Promise<FaultRecord> {
  const { durationMs, ...choice } = readOptions(fault, options);
  const recorder = startRecording(fault, context);
  const nodes = await chooseNodes(fault, choice, context, signal, (node) => context.driver.spares?.(node, 'pause'));
  await pauseNodes(nodes, durationMs, { recorder, context, signal });
  return recorder.close(facts.pause, { nodes, durationMs });
}
