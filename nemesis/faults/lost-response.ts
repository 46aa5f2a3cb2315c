/**
 * Loses responses to requests with an effect. The receiver carries out the request; the proxy reads the complete
 * response, discards it, and ends the caller's connection. The caller can't know whether the effect happened, so it
 * must retry with the same idempotency key. (Two Generals; Helland, "Idempotence is not a medical condition", 2012.)
 *
 * Commands such as COMMIT have no such key, and neither have the effects of a careless caller. Their responses are lost
 * too, but nothing is said of retries, because none can be told from a new request.
 */

import type { Choice, Loss, RequestView, SeenResponse } from '../../core/contracts/links.ts';
import * as facts from '../../core/evidence/facts.ts';
import { type FaultRecord, requestKinds } from '../../core/evidence/index.ts';
import { defined } from '../../core/util/defined.ts';
import { takeAim } from '../aim.ts';
import { startRecording } from '../fault-recorder.ts';
import type { Nemesis, NemesisContext, PlannedFault } from '../nemesis.ts';
import { readOptions } from '../options.ts';
import { watchEffects } from '../requests/effects.ts';
import { lossesOf, lossOptions, silenceMsOf } from '../requests/losses.ts';
import { loseTurns } from '../requests/turns.ts';
import { effectOptions, linkNameOf, membersToSelect, selectLinks } from '../select-links.ts';
import { waitFor } from '../wait.ts';

const label = 'response-dropped';

const options = {
  ...effectOptions,
  count: { default: 3, description: 'how many effects lose their response' },
  times: { default: 1, description: 'how many responses each of these effects loses before one gets through' },
  ...lossOptions,
  how: {
    ...lossOptions.how,
    values: [...lossOptions.how.values, '502', '504'],
    description: `${lossOptions.how.description}; in HTTP/1 also 502 or 504`,
  },
  windowMs: {
    default: 8000,
    description:
      'how long to wait for requests and for their retries, milliseconds; twice if only responses without an effect were lost',
  },
} as const;

/** Any other status would be a lie after the effect. */
const gatewayErrors: Readonly<Record<string, Loss>> = Object.fromEntries(
  [502, 504].map((status) => [
    status,
    { how: 'answer', response: { status, headers: { connection: 'close' }, body: 'injected by a fault\n' } },
  ]),
);

export const lostResponse: Nemesis = {
  name: 'lost-response',
  description: 'Lets some effects happen but drops the responses, so that callers retry with the same key.',
  provenBy: 'responses that told of an effect, and that the proxies discarded; where they find no requests, lost turns',
  options,
  actsOnCalls: () => true,
  requires: membersToSelect,
  needsOneOf: ['lose-response'],
  colour: '#0891b2',
  typicalDurationMs: (_target, given) => 4000 + silenceMsOf(given),
  inject,
};

/**
 * During this time each action loses responses of only one effect, so that rare actions, such as refunds, are hit too.
 * After it, any effect will do.
 */
const varietyMs = 1500;

/** One effect that has lost responses. */
interface LostEffect {
  readonly request: RequestView;
  readonly firstLostAt: number;
  responses: number;
  /** Its request was delivered again with the same key. */
  isRetried: boolean;
}

async function inject(fault: PlannedFault, context: NemesisContext, signal: AbortSignal): Promise<FaultRecord> {
  const { count, times, windowMs, kind, how } = readOptions(fault, options);
  const links = selectLinks(fault, context.target, effectOptions);
  const aim = takeAim(links);
  const effects = watchEffects(aim);
  const losses = lossesOf(fault, context, signal, gatewayErrors);
  const turns = loseTurns(count, losses, context);
  const recorder = startRecording(fault, context);
  const lost: LostEffect[] = [];
  const byKey = new Map<string | undefined, LostEffect>();
  const startedAt = context.now();
  const wantsVariety = (): boolean => context.now() - startedAt < varietyMs * 1e6;
  let lostInVain = 0;
  let isHealed = false;

  const isWanted = (request: RequestView): boolean => {
    const known = byKey.get(request.idempotencyKey);
    if (known !== undefined) return known.responses < times;
    const hasTwin = lost.some((effect) => actionOf(effect.request) === actionOf(request));
    return lost.length < count && !(request.idempotencyKey !== undefined && hasTwin && wantsVariety());
  };
  const choose = (request: RequestView, seen: SeenResponse | undefined): Choice => {
    const counts = effects.counts(request, seen);
    if (isHealed || !isWanted(request)) return undefined;
    if (counts) {
      const effect = byKey.get(request.idempotencyKey) ?? {
        request,
        firstLostAt: context.now(),
        responses: 0,
        isRetried: false,
      };
      if (effect.responses === 0) lost.push(effect);
      if (request.idempotencyKey !== undefined) byKey.set(request.idempotencyKey, effect);
      effect.responses += 1;
    } else if (request.command !== undefined) {
      // These prove nothing, but callers get them wrong too. More of them would leave no transaction to commit.
      if (!links.namesKind || lostInVain >= count) return undefined;
      lostInVain += 1;
    }
    recorder.hit(linkNameOf(request));
    return losses.next();
  };
  const stopListening = context.plane.onTraffic(({ idempotencyKey, forwardedAt = 0 }) => {
    const effect = byKey.get(idempotencyKey);
    if (effect !== undefined && forwardedAt > effect.firstLostAt) effect.isRetried = true;
  });
  const isAnswer = Object.hasOwn(gatewayErrors, how);
  const removeRule = context.plane.addRule({
    id: fault.id,
    does: isAnswer ? 'answer' : 'lose-response',
    passedOver: aim.passedOver,
    decide: (request) =>
      effects.matches(request) && (kind !== '' || links.byName === true || isPromising(request)) && isWanted(request)
        ? { label, does: 'lose-response', choose: (seen) => choose(request, seen) }
        : undefined,
    ...(links.allowsTurns && !isAnswer
      ? { decideTurn: (edge) => (links.covers(edge) ? turns.decide(edge) : undefined) }
      : {}),
  });
  const isSettled = ({ request, responses, isRetried }: LostEffect): boolean =>
    request.idempotencyKey === undefined || (responses >= times && isRetried);
  const isDone = (): boolean =>
    lost.length === 0 ? turns.lost.length >= count && !wantsVariety() : lost.length >= count && lost.every(isSettled);
  const waitOut = (): Promise<unknown> => waitFor(context, () => isDone() || undefined, windowMs, signal);
  try {
    await waitOut();
    // The caller has spent that time on what was lost in vain, as by connecting again and repeating it.
    if (lost.length === 0 && lostInVain > 0) await waitOut();
  } finally {
    isHealed = true;
    removeRule();
    stopListening();
  }
  await losses.ended();

  recorder.hit(...turns.lost);
  const what = links.namesKind ? 'requests' : 'effects';
  if (turns.lost.length > 0) {
    const claim =
      'the proxy cut connections between what callers sent and the response; whether that had an effect is unknown';
    recorder.prove(claim, true, `${turns.lost.length} turns; expected ${count}`);
    context.note(`${turns.lost.length} turns lost their response`);
  }
  if (lost.length > 0 || turns.lost.length === 0) {
    const holds = lost.length > 0;
    const detail = aim.explain(holds, `${lost.length} ${what}; expected ${count}${holds ? '' : effects.remark()}`);
    recorder.prove(`the proxy received responses to ${what} and discarded them`, holds, detail);
    context.note(noteOn(lost, what));
  }
  // A name, such as POST /charges, may well be that of effects.
  const hasHitEffects = lost.some(({ request }) => request.kind === requestKinds.effect);
  const isHit = lost.length + turns.lost.length > 0;
  const otherKind = links.otherKind ?? (isHit && kind !== '' ? (lost[0]?.request.name ?? 'turns') : undefined);
  return recorder.close(facts.lostResponse, {
    keys: lost.flatMap(({ request }) => request.idempotencyKey ?? []),
    ...(hasHitEffects ? {} : defined({ otherKind })),
  });
}

/** Not a proof: how callers react is for checkers to judge. */
function noteOn(lost: readonly LostEffect[], what: 'requests' | 'effects'): string {
  const keyed = lost.filter(({ request }) => request.idempotencyKey !== undefined);
  if (keyed.length > 0) {
    const retried = keyed.filter(({ isRetried }) => isRetried);
    return `${keyed.length} effects lost their response; callers retried ${retried.length} with the same key`;
  }
  return `${lost.length} ${what}${what === 'effects' && lost.length > 0 ? ' without an idempotency key' : ''} lost their response`;
}

/**
 * With an empty `kind`: an HTTP request without a key and without a meaning is mostly a read, and chatter is no work.
 */
function isPromising({ kind, command, idempotencyKey, purpose }: RequestView): boolean {
  return kind === requestKinds.effect || idempotencyKey !== undefined || (command !== undefined && purpose !== 'idle');
}

/** The last part of the path, for example `refund` in `/payments/17/refund`. */
const actionOf = ({ path }: RequestView): string => path.split('?', 1)[0]?.split('/').at(-1) ?? '';
