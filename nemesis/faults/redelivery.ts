/**
 * Makes a broker deliver messages again that a consumer has already processed. The proxy forges no copy, which no
 * broker would send. It takes the effect from the acknowledgement, as a lost connection or an expired session does.
 */
import * as facts from '../../core/evidence/facts.ts';
import type { FaultRecord } from '../../core/evidence/index.ts';
import { takeAim } from '../aim.ts';
import { startRecording } from '../fault-recorder.ts';
import type { Nemesis, NemesisContext, PlannedFault } from '../nemesis.ts';
import { readOptions } from '../options.ts';
import { linkNameOf, linkOptions, membersToSelect, selectLinks } from '../select-links.ts';
import { waitFor } from '../wait.ts';

const label = 'ack-lost';

const options = {
  ...linkOptions,
  count: { default: 1, description: 'how many acknowledgements are lost' },
  windowMs: {
    default: 15_000,
    description: 'how long to wait for acknowledgements, and for the second deliveries, milliseconds',
  },
} as const;

export const redelivery: Nemesis = {
  name: 'redelivery',
  description: 'Loses acknowledgements of consumers, so that the broker delivers their messages again.',
  provenBy: 'a second delivery of a message whose acknowledgement was lost',
  options,
  actsOnCalls: () => true,
  requires: membersToSelect,
  needsOneOf: ['redeliver'],
  colour: '#047857',
  typicalDurationMs: () => 4000,
  inject,
};

async function inject(fault: PlannedFault, context: NemesisContext, signal: AbortSignal): Promise<FaultRecord> {
  const { count, windowMs } = readOptions(fault, options);
  const links = selectLinks(fault, context.target);
  const aim = takeAim({ ...links, matches: (request) => request.purpose === 'ack' && links.matches(request) });
  const recorder = startRecording(fault, context);
  const lost: { readonly messages: ReadonlySet<string>; isRedelivered: boolean }[] = [];
  let chosen = 0;
  const stopListening = context.plane.onTraffic(({ faults, purpose, outcome, messages = [] }) => {
    if (faults.includes(label)) lost.push({ messages: new Set(messages), isRedelivered: false });
    else if (purpose === 'delivery' && outcome === 'completed')
      for (const ack of lost) ack.isRedelivered ||= messages.some((message) => ack.messages.has(message));
  });
  const removeRule = context.plane.addRule({
    id: fault.id,
    does: 'redeliver',
    passedOver: aim.passedOver,
    decide(request) {
      // A reader may still decline, so more than `count` are tried.
      if (!aim.matches(request) || lost.length >= count || chosen >= 4 * count) return undefined;
      // Otherwise the next acknowledgement to be lost would be that of the second delivery, and so on.
      if (request.messages?.every((message) => lost.some((ack) => ack.messages.has(message))) === true)
        return undefined;
      chosen += 1;
      recorder.hit(linkNameOf(request));
      return { label, does: request.offers?.includes('redeliver') === true ? 'redeliver' : 'refuse' };
    },
  });
  const redelivered = (): number => lost.filter(({ isRedelivered }) => isRedelivered).length;
  try {
    await waitFor(context, () => (redelivered() >= count ? true : undefined), windowMs, signal);
  } finally {
    removeRule();
    stopListening();
  }
  const holds = redelivered() > 0;
  const found =
    holds || lost.length === 0
      ? `${redelivered()} of ${lost.length} lost acknowledgements`
      : `${lost.length} acknowledgements were lost, but nothing came again within ${windowMs} ms; a broker that waits longer needs a larger windowMs`;
  context.note(`${lost.length} acknowledgements were lost; the messages of ${redelivered()} were delivered again`);
  recorder.prove(
    'the broker delivered messages again whose acknowledgement was lost',
    holds,
    aim.explain(holds, found),
  );
  return recorder.close(facts.redelivery, {
    edges: links.description,
    lostAcks: lost.length,
    redelivered: redelivered(),
  });
}
