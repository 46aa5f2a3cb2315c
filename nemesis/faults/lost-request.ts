/** Loses requests on their way. The callee never gets them, and the caller can't tell that from a lost response. */
import type { FaultAction } from '../../core/contracts/links.ts';
import * as facts from '../../core/evidence/facts.ts';
import type { FaultRecord } from '../../core/evidence/index.ts';
import { takeAim } from '../aim.ts';
import { startRecording } from '../fault-recorder.ts';
import type { Nemesis, NemesisContext, PlannedFault } from '../nemesis.ts';
import { readOptions } from '../options.ts';
import { lossesOf, lossOptions, silenceMsOf } from '../requests/losses.ts';
import { effectOptions, linkNameOf, membersToSelect, selectLinks } from '../select-links.ts';
import { waitFor } from '../wait.ts';

const label = 'request-dropped';
/** A request is on record a moment after its connection has ended. */
const recordedWithinMs = 1000;

const options = {
  ...effectOptions,
  count: { default: 3, description: 'how many requests are lost' },
  ...lossOptions,
  windowMs: { default: 8000, description: 'how long to wait for requests, milliseconds' },
} as const;

export const lostRequest: Nemesis = {
  name: 'lost-request',
  description: 'Drops some requests before they arrive, and ends their connections.',
  provenBy: 'requests that the proxies received and never forwarded',
  options,
  actsOnCalls: () => true,
  requires: membersToSelect,
  needsOneOf: ['refuse'],
  colour: '#0e7490',
  typicalDurationMs: (_target, given) => 2000 + silenceMsOf(given),
  inject,
};

async function inject(fault: PlannedFault, context: NemesisContext, signal: AbortSignal): Promise<FaultRecord> {
  const { count, windowMs } = readOptions(fault, options);
  const links = selectLinks(fault, context.target, effectOptions);
  const aim = takeAim(links);
  const losses = lossesOf(fault, context, signal);
  const recorder = startRecording(fault, context);
  let [chosen, lost] = [0, 0];
  const stopListening = context.plane.onTraffic(({ faults, forwardedAt }) => {
    if (faults.includes(label) && forwardedAt === undefined) lost += 1;
  });
  const removeRule = context.plane.addRule({
    id: fault.id,
    does: 'refuse',
    passedOver: aim.passedOver,
    decide(request): FaultAction | undefined {
      if (!aim.matches(request) || aim.isChatter(request) || chosen >= count) return undefined;
      chosen += 1;
      recorder.hit(linkNameOf(request));
      const loss = losses.next();
      if (loss.how === 'silence') return { label, does: 'silence', until: loss.until };
      return { label, does: 'refuse', how: loss.how === 'close' ? 'close' : 'reset' };
    },
  });
  try {
    await waitFor(context, () => (chosen >= count ? true : undefined), windowMs, signal);
    removeRule();
    await losses.ended();
    await waitFor(context, () => (lost >= chosen ? true : undefined), recordedWithinMs, signal);
  } finally {
    removeRule();
    stopListening();
  }
  context.note(`${lost} requests were lost`);
  recorder.prove(
    `the proxy dropped requests on ${links.description}`,
    lost > 0,
    aim.explain(lost > 0, `${lost} requests; expected ${count}`),
  );
  return recorder.close(facts.lostRequest, { edges: links.description, lostCalls: lost });
}
