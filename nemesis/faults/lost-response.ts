/**
 * Loses responses to requests with an effect. The receiver carries out the request; the proxy reads the complete
 * response, discards it, and resets the caller's connection. The caller can't know whether the effect happened, so it
 * must retry with the same idempotency key. (Two Generals; Helland, "Idempotence is not a medical condition", 2012.)
 *
 * Commands such as COMMIT have no such key, and neither have the effects of a careless caller. Their responses are lost
 * too, but nothing is said of retries, because none can be told from a new request.
 */

import type { FaultAction, RequestView } from '../../core/contracts/links.ts';
import * as facts from '../../core/evidence/facts.ts';
import { type FaultRecord, requestKinds, saysDone, type TrafficRecord } from '../../core/evidence/index.ts';
import { defined } from '../../core/util/defined.ts';
import { takeAim } from '../aim.ts';
import { startRecording } from '../fault-recorder.ts';
import type { Nemesis, NemesisContext, PlannedFault } from '../nemesis.ts';
import { readOptions } from '../options.ts';
import { effectOptions, linkNameOf, membersToSelect, selectLinks } from '../select-links.ts';
import { waitFor } from '../wait.ts';

const label = 'response-dropped';

const options = {
  ...effectOptions,
  count: { default: 3, description: 'how many effects lose their response' },
  times: { default: 1, description: 'how many responses each of these effects loses before one gets through' },
  windowMs: { default: 8000, description: 'how long to wait for requests and for their retries, milliseconds' },
} as const;

export const lostResponse: Nemesis = {
  name: 'lost-response',
  description: 'Lets some effects happen but drops the responses, so that callers retry with the same key.',
  provenBy: 'complete responses that the proxies discarded',
  options,
  actsOnCalls: () => true,
  requires: membersToSelect,
  colour: '#0891b2',
  typicalDurationMs: () => 4000,
  inject,
};

/**
 * During this time each action loses responses of only one effect, so that rare actions, such as refunds, are hit too.
 * After it, any effect will do.
 */
const varietyMs = 1500;
const namedKindsMax = 6;

/** One effect that loses responses. */
interface Loss {
  readonly action: string;
  /** Requests that are to lose their response, or have lost it. */
  begun: number;
  /** Complete responses that said the effect was done, and that the proxy discarded. */
  readonly lost: TrafficRecord[];
  /** Requests with the same key that this fault left alone. */
  readonly later: TrafficRecord[];
}

async function inject(fault: PlannedFault, context: NemesisContext, signal: AbortSignal): Promise<FaultRecord> {
  const { count, times, windowMs, kind } = readOptions(fault, options);
  const links = selectLinks(fault, context.target, effectOptions);
  const aim = takeAim(links);
  const recorder = startRecording(fault, context);
  /** By idempotency key. */
  const losses = new Map<string, Loss>();
  const withoutKey: Loss = { action: '', begun: 0, lost: [], later: [] };
  /** What passed instead. A caller under autocommit, for example, sends no COMMIT. */
  const otherKinds = new Set<string>();
  const startedAt = context.now();
  let isHealed = false;
  const action: FaultAction = { label, does: 'lose-response', isHealed: () => isHealed };
  const stopListening = context.plane.onTraffic((record) => {
    const isHit = record.faults.includes(label);
    const loss =
      record.idempotencyKey !== undefined ? losses.get(record.idempotencyKey) : isHit ? withoutKey : undefined;
    if (loss === undefined) return;
    if (!isHit) loss.later.push(record);
    else if (record.outcome === 'dropped' && (isDone(record) || (loss === withoutKey && isEndless(record))))
      loss.lost.push(record);
    else loss.begun -= 1;
  });
  const removeRule = context.plane.addRule({
    id: fault.id,
    does: 'lose-response',
    passedOver: aim.passedOver,
    decide(request) {
      const { idempotencyKey } = request;
      if (!links.matches(request)) {
        if (links.covers(request.edge) && request.kind !== undefined && otherKinds.size < namedKindsMax)
          otherKinds.add(request.kind);
        return undefined;
      }
      if (idempotencyKey === undefined) {
        if (!canDoWithoutKey(request, kind) || withoutKey.begun + activeIn(losses).length >= count) return undefined;
        withoutKey.begun += 1;
        recorder.hit(linkNameOf(request));
        return action;
      }
      const loss = losses.get(idempotencyKey) ?? { action: actionOf(request), begun: 0, lost: [], later: [] };
      const active = activeIn(losses);
      const isNew = !active.includes(loss);
      if (loss.begun >= times || (isNew && active.length + withoutKey.begun >= count)) return undefined;
      if (isNew && context.now() - startedAt < varietyMs * 1e6 && active.some(({ action }) => action === loss.action))
        return undefined;
      loss.begun += 1;
      losses.set(idempotencyKey, loss);
      recorder.hit(linkNameOf(request));
      return action;
    },
  });
  try {
    await waitFor(
      context,
      () => {
        const effects = discardedIn(losses);
        return effects.length + withoutKey.lost.length >= count && effects.every((loss) => wasRetried(loss, times))
          ? true
          : undefined;
      },
      windowMs,
      signal,
    );
  } finally {
    isHealed = true;
    removeRule();
    stopListening();
  }
  const discarded = discardedIn(losses);
  const total = discarded.length + withoutKey.lost.length;
  const what = kind === requestKinds.effect ? 'effects' : 'requests';
  const instead =
    total > 0 || otherKinds.size === 0 ? '' : `; ${links.description} saw only ${[...otherKinds].join(', ')}`;
  recorder.prove(
    `the proxy received responses to ${what} and discarded them`,
    total > 0,
    aim.explain(total > 0, `${total} ${what}; expected ${count}${instead}`),
  );
  if (discarded.length === 0 && (kind !== requestKinds.effect || total > 0))
    context.note(
      `${total} ${kind === requestKinds.effect ? 'effects without an idempotency key' : 'requests'} lost their response`,
    );
  else {
    const retried = discarded.filter((loss) => wasRetried(loss, 1));
    // Not a proof: how callers react is for checkers to judge.
    context.note(
      `${discarded.length} effects lost their response; callers retried ${retried.length} with the same key`,
    );
  }
  return recorder.close(facts.lostResponse, {
    keys: [...losses].filter(([, loss]) => loss.lost.length > 0).map(([key]) => key),
    ...defined({ otherKind: links.otherKind }),
  });
}

const isDone = ({ status, respondedAt }: TrafficRecord): boolean => saysDone(status) && respondedAt !== undefined;

/** The response began, but the proxy didn't wait for its end, as with a subscription. */
const isEndless = ({ respondedAt, responseBytes }: TrafficRecord): boolean =>
  respondedAt === undefined && responseBytes > 0;

/**
 * An HTTP request without a key and without a meaning is mostly a read, so it is hit only if the fault names its kind.
 */
const canDoWithoutKey = ({ kind, command }: RequestView, wantedKind: string): boolean =>
  kind === requestKinds.effect || wantedKind !== '' || command !== undefined;

const activeIn = (losses: ReadonlyMap<string, Loss>): readonly Loss[] =>
  [...losses.values()].filter(({ begun, lost }) => begun > 0 || lost.length > 0);

/** The last part of the path, for example `refund` in `/payments/17/refund`. */
const actionOf = ({ path }: { readonly path: string }): string => path.split('?', 1)[0]?.split('/').at(-1) ?? '';

const discardedIn = (losses: ReadonlyMap<string, Loss>): readonly Loss[] =>
  [...losses.values()].filter(({ lost }) => lost.length > 0);

/** The effect lost at least `times` responses, and its request was delivered again after the first loss. */
function wasRetried({ lost, later }: Loss, times: number): boolean {
  const lostAt = lost[0]?.respondedAt ?? Number.POSITIVE_INFINITY;
  return (
    lost.length >= times &&
    [...lost.slice(1), ...later].some(({ forwardedAt }) => forwardedAt !== undefined && forwardedAt > lostAt)
  );
}
