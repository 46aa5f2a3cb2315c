/**
 * Breaks connections, whatever is spoken there: at once, in the middle of a message, or in one direction only. Callers
 * then see half a response, a connection that ends while they wait, or a callee that has stopped talking but still
 * listens.
 */
import * as facts from '../../core/evidence/facts.ts';
import type { FaultRecord } from '../../core/evidence/index.ts';
import { chooseLinks, chosenLinkOptions } from '../choose-links.ts';
import { startRecording } from '../fault-recorder.ts';
import type { Nemesis, NemesisContext, PlannedFault } from '../nemesis.ts';
import { millisecondsOf, readOptions } from '../options.ts';
import { portChooser } from '../ports.ts';
import { linkNameOf } from '../select-links.ts';

const options = {
  from: { default: '', description: 'node or role that opens the connections, or client; any caller if empty' },
  to: { default: '', description: 'node or role that accepts them; any node if empty' },
  targets: {
    ...chosenLinkOptions.targets,
    description: chosenLinkOptions.targets.description.replace('requests', 'connections'),
  },
  port: { default: '', description: 'only connections to this port, by its name or number; any port if empty' },
  direction: {
    default: 'response',
    description: 'request (what callers send) or response (what they get); see afterBytes and oneWay',
  },
  afterBytes: {
    default: 0,
    description: 'a connection breaks once so many bytes have passed in this direction; at once if 0',
  },
  oneWay: {
    default: false,
    description: 'only this direction ends, and the other goes on; otherwise both sides are reset',
  },
  onlyNew: { default: false, description: 'leaves connections alone that are open already' },
  count: { default: 0, description: 'only the first so many connections break; all if 0' },
  durationMs: { default: 3000, description: 'how long connections break, milliseconds' },
} as const;

export const lostConnection: Nemesis = {
  name: 'lost-connection',
  description: 'Breaks connections on some links: at once, after some bytes, or in one direction only.',
  provenBy: 'the connections that the proxies broke, if they were in use',
  options,
  actsOnCalls: () => true,
  colour: '#c026d3',
  typicalDurationMs: (_target, given) => millisecondsOf(given, 'durationMs', options.durationMs) + 500,
  inject,
};

async function inject(fault: PlannedFault, context: NemesisContext, signal: AbortSignal): Promise<FaultRecord> {
  const { port, direction, afterBytes, oneWay, onlyNew, count, durationMs, ...choice } = readOptions(fault, options);
  if (direction !== 'request' && direction !== 'response')
    throw new Error(`${fault.nemesis}: direction=${direction}; expected request or response`);
  if (!(Number.isInteger(afterBytes) && afterBytes >= 0))
    throw new Error(`${fault.nemesis}: afterBytes=${afterBytes}; expected a whole number, 0 or more`);
  const isPort = portChooser(fault, port, context.target.ports);
  const recorder = startRecording(fault, context);
  const links = await chooseLinks(fault, choice, context, signal);
  let chosen = 0;
  let broken = 0;
  let unused = 0;
  const heal = context.plane.breakConnections({
    direction,
    afterBytes,
    oneWay,
    chooses(connection) {
      const isWanted = links.covers(connection.edge) && isPort(connection.port) && (connection.isNew || !onlyNew);
      if (!isWanted || (count > 0 && chosen >= count)) return false;
      // A spare connection of a pool must not take the place of one that matters.
      if (count > 0 && afterBytes === 0 && !connection.isNew && !connection.isInUse) return false;
      chosen += 1;
      return true;
    },
    broke(connection) {
      recorder.hit(linkNameOf(connection));
      broken += 1;
      if (afterBytes === 0 && !connection.isInUse) unused += 1;
    },
  });
  try {
    await context.sleep(durationMs, signal).catch(() => undefined);
  } finally {
    heal();
  }
  const where = `${links.description}${port === '' ? '' : `, port ${port}`}`;
  const when = afterBytes === 0 ? '' : ` after ${afterBytes} bytes of ${direction}s`;
  const silent = unused === 0 ? '' : `; ${unused} of them had never carried a byte`;
  recorder.prove(
    oneWay
      ? `the ${direction} direction of connections on ${where} ended${when}`
      : `connections on ${where} were reset${when}`,
    broken > unused,
    chosen === 0 ? 'could not aim: there were no such connections' : `${broken} of ${chosen} connections${silent}`,
  );
  context.note(`${broken} connections broke`);
  return recorder.close(facts.lostConnection, {
    edges: where,
    direction,
    afterBytes,
    oneWay,
    brokenConnections: broken,
  });
}
