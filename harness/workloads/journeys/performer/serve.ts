/** Makes this thread the performer of the journeys that some modules export. */
import type { MessagePort } from 'node:worker_threads';
import { openChannel } from '../../../../core/util/channel.ts';
import { kindOf } from '../../../user-code/index.ts';
import type { Journey } from '../definition.ts';
import { type Host, type Performer, wireOf } from '../messages.ts';
import { createPerformer } from './index.ts';

export function serveJourneys(port: MessagePort, modules: readonly object[]): void {
  const journeys = modules.flatMap(Object.values).filter((value): value is Journey => kindOf(value) === 'journey');
  const host = openChannel<Host>(wireOf(port), () => performer);
  const performer: Performer = createPerformer(host, new Map(journeys.map((journey) => [journey.name, journey])));
}
