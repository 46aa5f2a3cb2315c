/**
 * Delivers requests with an effect twice: the same bytes again, after the first delivery has its response or at the
 * same time. With `mutate` the second delivery has another body under the same idempotency key, which the receiver must
 * refuse.
 */

import * as facts from '../../core/evidence/facts.ts';
import type { FaultRecord, TrafficRecord } from '../../core/evidence/index.ts';
import { copyLabel } from '../../core/evidence/index.ts';
import { defined } from '../../core/util/defined.ts';
import { takeAim } from '../aim.ts';
import { startRecording } from '../fault-recorder.ts';
import { mutateJson } from '../mutate-json.ts';
import type { Nemesis, NemesisContext, PlannedFault } from '../nemesis.ts';
import { readOptions } from '../options.ts';
import { effectOptions, membersToSelect, selectLinks } from '../select-links.ts';
import { waitFor } from '../wait.ts';

const options = {
  ...effectOptions,
  count: { default: 5, description: 'how many requests are delivered twice' },
  mutate: {
    default: false,
    description: 'raise a number in the body of the second delivery; requests without a number are not repeated',
  },
  meanwhile: {
    default: false,
    description:
      'start the second delivery while the first is in progress; a mutated one always waits until the first has succeeded',
  },
  windowMs: { default: 4000, description: 'how long to wait for requests, milliseconds' },
} as const;

export const duplicate: Nemesis = {
  name: 'duplicate',
  description: 'Delivers requests with an effect twice; optionally the second time with another body.',
  provenBy: 'two deliveries with the same idempotency key; with `mutate`, their bodies differ',
  options,
  actsOnCalls: () => true,
  requires: membersToSelect,
  needsOneOf: ['repeat'],
  colour: '#059669',
  typicalDurationMs: () => 2500,
  inject,
};

async function inject(fault: PlannedFault, context: NemesisContext, signal: AbortSignal): Promise<FaultRecord> {
  const { count, mutate, meanwhile, windowMs, to } = readOptions(fault, options);
  const links = selectLinks(fault, context.target, effectOptions);
  const aim = takeAim(links);
  const recorder = startRecording(fault, context);
  const label = mutate ? 'mutated' : 'duplicated';
  const deliveries = new Map<string, { readonly originals: TrafficRecord[]; readonly copies: TrafficRecord[] }>();
  // Whether the callee responds is its own affair: it may crash on a second delivery.
  const isProof = (copy: TrafficRecord, originals: readonly TrafficRecord[]): boolean =>
    originals.some(({ requestDigest }) => (requestDigest !== copy.requestDigest) === mutate);
  const provenCopies = (): readonly TrafficRecord[] =>
    [...deliveries.values()].flatMap(({ originals, copies }) =>
      copies.filter((copy) => isProof(copy, originals)).slice(0, 1),
    );

  const stopListening = context.plane.onTraffic((record) => {
    const delivered = deliveries.get(record.idempotencyKey ?? '');
    if (delivered === undefined || !record.faults.includes(label) || record.forwardedAt === undefined) return;
    if (record.faults.includes(copyLabel)) {
      delivered.copies.push(record);
      recorder.hit(record.edge);
    } else delivered.originals.push(record);
  });
  const removeRule = context.plane.addRule({
    id: fault.id,
    does: mutate ? 'repeat-changed' : 'repeat',
    passedOver: aim.passedOver,
    decide(request) {
      const { idempotencyKey } = request;
      if (
        idempotencyKey === undefined ||
        !links.matches(request) ||
        // A copy tests its receiver. If a stand-in took it for new, the system would be blamed for what it never sent.
        (to === '' && context.target.standIns?.includes(request.edge.to) === true) ||
        deliveries.has(idempotencyKey) ||
        provenCopies().length >= count
      )
        return undefined;
      // Some of the repeated requests may fail, so more than `count` are tried. The limit keeps them from becoming a
      // load of their own.
      if (deliveries.size >= 4 * count) return undefined;
      deliveries.set(idempotencyKey, { originals: [], copies: [] });
      if (mutate) return { label, does: 'repeat-changed', change: mutateJson };
      return { label, does: 'repeat', when: meanwhile ? 'meanwhile' : 'afterwards' };
    },
  });
  try {
    await waitFor(context, () => (provenCopies().length >= count ? true : undefined), windowMs, signal);
  } finally {
    removeRule();
    stopListening();
  }
  const copies = provenCopies();
  context.note(`${copies.length} requests were delivered twice`);
  recorder.prove(
    mutate
      ? 'requests were delivered again with the same key and another body'
      : 'requests were delivered twice with the same key',
    copies.length > 0,
    aim.explain(copies.length > 0, `${copies.length} of ${count} wanted`),
  );
  return recorder.close(facts.duplicate, {
    mutate,
    // With `classify`, requests of any kind may be effects too.
    ...(context.target.unclassified === true ? defined({ otherKind: links.otherKind }) : {}),
    keys: copies.map(({ idempotencyKey }) => idempotencyKey),
    answers: tally(copies.map(({ status }) => String(status ?? 'none'))),
  });
}

function tally(items: readonly string[]): Readonly<Record<string, number>> {
  const counts: Record<string, number> = {};
  for (const item of items) counts[item] = (counts[item] ?? 0) + 1;
  return counts;
}
