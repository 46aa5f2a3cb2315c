/**
 * Kills or pauses the caller or the callee at one certain request: before it arrives, or after its effect and before
 * its response. The program needs no change for that, since the proxy holds the message until the node stands still. A
 * fault at a random time hardly ever meets such a moment.
 */
import type { Choice, RequestView, SeenResponse } from '../../core/contracts/links.ts';
import * as facts from '../../core/evidence/facts.ts';
import type { FaultRecord } from '../../core/evidence/index.ts';
import { takeAim } from '../aim.ts';
import { startRecording } from '../fault-recorder.ts';
import type { Nemesis, NemesisContext, PlannedFault } from '../nemesis.ts';
import { millisecondsOf, readOptions } from '../options.ts';
import { crashLabel as label, prepareCrash } from '../requests/crash.ts';
import { watchEffects } from '../requests/effects.ts';
import { effectOptions, linkNameOf, membersToSelect, selectLinks } from '../select-links.ts';

const options = {
  ...effectOptions,
  does: { default: 'kill', values: ['kill', 'pause'], description: 'kill or pause' },
  node: { default: 'caller', values: ['caller', 'callee'], description: 'caller or callee' },
  when: {
    default: 'after',
    values: ['before', 'after'],
    description: 'before the request arrives, or after its effect and before its response: before or after',
  },
  nth: { default: 1, description: 'at which of the requests that match, from the beginning of the fault' },
  durationMs: { default: 2000, description: 'how long the node stays down or paused, milliseconds' },
  windowMs: { default: 8000, description: 'how long to wait for the request, milliseconds' },
} as const;

export const crashPoint: Nemesis = {
  name: 'crash-point',
  description: 'Kills or pauses the caller or the callee just before or after one certain request.',
  provenBy: 'the message that the proxy held until the node stood still, and the states of its process',
  options,
  actsOnCalls: () => true,
  requires: membersToSelect,
  uses: ({ does }) => (does === 'pause' ? does : 'kill'),
  needsOneOf: ['hold'],
  colour: '#d6336c',
  typicalDurationMs: (_target, given) => millisecondsOf(given, 'durationMs', options.durationMs) + 1500,
  inject,
};

async function inject(fault: PlannedFault, context: NemesisContext, signal: AbortSignal): Promise<FaultRecord> {
  const chosen = readOptions(fault, options);
  const { does, when, nth, durationMs, windowMs } = chosen;
  const links = selectLinks(fault, context.target, effectOptions);
  const aim = takeAim(links);
  const effects = watchEffects(aim);
  const recorder = startRecording(fault, context);
  const crash = prepareCrash(chosen);
  const { nodeOf, request: before } = crash;
  const reached = Promise.withResolvers<RequestView | undefined>();
  let left = nth;
  let isWaiting = true;
  const isTheOne = (request: RequestView): boolean => {
    left -= 1;
    if (!isWaiting || left > 0) return false;
    isWaiting = false;
    reached.resolve(request);
    return true;
  };
  const after = (request: RequestView, seen: SeenResponse | undefined): Choice | Promise<Choice> =>
    effects.counts(request, seen) && isTheOne(request) ? crash.response() : undefined;
  const removeRule = context.plane.addRule({
    id: fault.id,
    does: when === 'before' ? 'hold' : 'lose-response',
    passedOver: aim.passedOver,
    decide(request) {
      // The clients of the harness are no nodes.
      if (!isWaiting || !context.target.nodes.includes(nodeOf(request))) return undefined;
      if (when === 'before')
        return aim.matches(request) && !aim.isChatter(request) && isTheOne(request) ? before(request) : undefined;
      return effects.matches(request)
        ? { label, does: 'lose-response', choose: (seen) => after(request, seen) }
        : undefined;
    },
  });
  const window = new AbortController();
  const giveUp = (): void => {
    isWaiting = false;
    reached.resolve(undefined);
  };
  void context.sleep(windowMs, AbortSignal.any([signal, window.signal])).then(giveUp, giveUp);
  try {
    const request = await reached.promise;
    window.abort();
    removeRule();
    const claim = `the proxy held ${when === 'before' ? 'a request' : 'the response to a request'} on ${links.description}`;
    if (request === undefined) {
      recorder.prove(
        claim,
        false,
        aim.explain(false, `${nth - left} came from or to a node; expected ${nth}${effects.remark()}`),
      );
      return recorder.close();
    }
    const [node, at] = [nodeOf(request), `${request.name ?? request.method} on ${linkNameOf(request)}`];
    recorder.prove(claim, true, at);
    await crash.strike([node], durationMs, { recorder, context, signal });
    return recorder.close(facts.crashPoint, { nodes: [node], does, when, request: at, durationMs });
  } finally {
    crash.end();
  }
}
