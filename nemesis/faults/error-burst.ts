/**
 * Makes links fail for a while: the proxy responds to requests with an error, or resets their connections, and does not
 * forward them. A transient error of a database or broker is made by the reader of its protocol, which also leaves the
 * server in a state that the error allows.
 */

import type { FaultAction } from '../../core/contracts/links.ts';
import * as facts from '../../core/evidence/facts.ts';
import type { FaultRecord } from '../../core/evidence/index.ts';
import { takeAim } from '../aim.ts';
import { startRecording } from '../fault-recorder.ts';
import type { Nemesis, NemesisContext, PlannedFault } from '../nemesis.ts';
import { millisecondsOf, readOptions } from '../options.ts';
import { effectOptions, linkNameOf, membersToSelect, type SelectableRequest, selectLinks } from '../select-links.ts';

const label = 'error-injected';
const reset = 'reset';
const transient = 'transient';

const options = {
  ...effectOptions,
  status: {
    default: '503',
    description:
      'status of the responses, from 400 to 599; reset to reset the connections; transient for the own error of gRPC, a database or a broker',
  },
  share: { default: 1, description: 'share of the requests that fail, above 0 and up to 1' },
  count: { default: 0, description: 'only the first so many requests fail; all if 0' },
  durationMs: { default: 3000, description: 'how long requests fail, milliseconds' },
} as const;

export const errorBurst: Nemesis = {
  name: 'error-burst',
  description: 'Responds to requests on some links with an error, or resets their connections, for a while.',
  provenBy: 'the error responses and resets that the proxies injected',
  options,
  actsOnCalls: () => true,
  requires: membersToSelect,
  needsOneOf: ['answer', 'fail'],
  colour: '#65a30d',
  typicalDurationMs: (_target, given) => millisecondsOf(given, 'durationMs', options.durationMs) + 500,
  inject,
};

async function inject(fault: PlannedFault, context: NemesisContext, signal: AbortSignal): Promise<FaultRecord> {
  const { status, share, count, durationMs } = readOptions(fault, options);
  const action = actionFor(fault, status);
  if (!(share > 0 && share <= 1))
    throw new Error(`${fault.nemesis}: share=${share}; expected a number above 0 and up to 1`);
  const links = selectLinks(fault, context.target, effectOptions);
  const canFail = (request: SelectableRequest): boolean =>
    status !== transient || request.offers?.includes('fail') === true;
  const aim = takeAim({ ...links, matches: (request) => canFail(request) && links.matches(request) });
  const recorder = startRecording(fault, context);
  let chosen = 0;
  let failed = 0;
  const stopListening = context.plane.onTraffic((record) => {
    if (!record.faults.includes(label) || record.outcome !== (status === reset ? 'dropped' : 'completed')) return;
    if (status === transient ? (record.status ?? 0) >= 400 : record.forwardedAt === undefined) failed += 1;
  });
  const removeRule = context.plane.addRule({
    id: fault.id,
    does: action.does,
    passedOver: aim.passedOver,
    decide(request) {
      if (!aim.matches(request) || (count > 0 && chosen >= count) || context.random() >= share) return undefined;
      const isChatter = aim.isChatter(request);
      if (isChatter && count > 0) return undefined;
      if (!isChatter) chosen += 1;
      recorder.hit(linkNameOf(request));
      return action;
    },
  });
  try {
    await context.sleep(durationMs, signal).catch(() => undefined);
  } finally {
    removeRule();
    stopListening();
  }
  const holds = failed > 0 && chosen > 0;
  recorder.prove(
    `the proxy ${status === reset ? 'reset' : `responded with ${status === transient ? 'a transient error' : status} to`} requests on ${links.description}`,
    holds,
    aim.explain(holds, `${failed} requests${failed > 0 && !holds ? ', all of them idle' : ''}`),
  );
  return recorder.close(facts.errorBurst, { status, failedCalls: failed });
}

function actionFor(fault: PlannedFault, status: string): FaultAction {
  if (status === reset) return { label, does: 'refuse' };
  if (status === transient) return { label, does: 'fail' };
  const code = Number(status);
  if (!/^[45][0-9]{2}$/.test(status))
    throw new Error(`${fault.nemesis}: status=${status}; expected a status from 400 to 599, reset or transient`);
  // Not a problem document (RFC 9457): callers trust those as statements of the receiver, and this response comes from
  // a proxy.
  const response = { status: code, headers: { 'content-type': 'text/plain' }, body: 'injected by a fault\n' };
  return { label, does: 'answer', response };
}
