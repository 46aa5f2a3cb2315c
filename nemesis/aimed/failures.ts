/** What can happen to one request. The names are those of `--nemesis`, where it has the same failure. */
import { z } from 'zod';
import type { Choice, FaultAction, Loss, RequestView } from '../../core/contracts/links.ts';
import { copyLabel, type TrafficRecord } from '../../core/evidence/index.ts';
import type { Joint } from '../joint.ts';
import { type Crash, crashLabel, prepareCrash } from '../requests/crash.ts';

const how = z.enum(['reset', 'close', 'silence']).optional();

export const failureSchema = z.discriminatedUnion('name', [
  z.strictObject({ name: z.enum(['lost-request', 'lost-response']), how }),
  z.strictObject({ name: z.literal('error'), status: z.int().min(400).max(599).optional() }),
  z.strictObject({ name: z.enum(['duplicate', 'link-down', 'deadlock']) }),
  z.strictObject({
    name: z.literal('hold'),
    what: z.enum(['request', 'response']).optional(),
    until: z.enum(['released', 'caller-gives-up']).optional(),
  }),
  z.strictObject({
    name: z.literal('crash-point'),
    does: z.enum(['kill', 'pause', 'deploy']),
    node: z.enum(['caller', 'callee']),
    when: z.enum(['before', 'after']),
    durationMs: z.number().min(0),
    wholeRole: z.boolean().optional(),
  }),
]);

export type Failure = z.infer<typeof failureSchema>;

/** How the proxies bring a failure about: with `before` or with `after`. */
export interface Mechanism {
  /** What traffic records call it. */
  readonly label: string;
  /** Why it is impossible for this request. */
  obstacle?(request: RequestView): string | undefined;
  before?(request: RequestView): FaultAction;
  after?(request: RequestView): Choice | Promise<Choice>;
  /** Is asked about each record from the first hit on. Absent: the hit is the proof. */
  readonly proof?: { readonly claim: string; isIn(record: TrafficRecord): boolean };
  readonly crash?: Crash;
}

export interface Moments {
  readonly healed: Promise<void>;
  /** Also resolves when the fault is healed. */
  callerHasLeft(request: RequestView): Promise<void>;
  readonly joint?: Joint | undefined;
}

const isHttp = ({ protocol }: RequestView): boolean => protocol === 'http1';
/** gRPC is HTTP/2. */
export const isRepeatable = ({ protocol }: RequestView): boolean => protocol === 'http1' || protocol === 'http2';

export function mechanismOf(failure: Failure, { healed, callerHasLeft, joint }: Moments): Mechanism {
  switch (failure.name) {
    case 'link-down':
    case 'lost-request': {
      const label = 'request-dropped';
      const way = ('how' in failure ? failure.how : undefined) ?? 'reset';
      return {
        label,
        before: () =>
          way === 'silence' ? { label, does: 'silence', until: healed } : { label, does: 'refuse', how: way },
      };
    }
    case 'lost-response': {
      const loss: Loss =
        failure.how === 'silence' ? { how: 'silence', until: healed } : { how: failure.how ?? 'reset' };
      return { label: 'response-dropped', after: () => loss };
    }
    case 'error':
      return errorOf(failure.status);
    case 'deadlock': {
      const label = 'deadlock-injected';
      return {
        label,
        obstacle: ({ offers }) =>
          offers?.includes('deadlock') === true ? undefined : 'is no write or locking read of PostgreSQL or MySQL',
        before: () => ({ label, does: 'deadlock' }),
        proof: { claim: 'the caller got the error', isIn: ({ faults }) => faults.includes(label) },
      };
    }
    case 'duplicate':
      return secondDelivery();
    case 'hold': {
      const label = 'held';
      const until = failure.until === 'caller-gives-up' ? callerHasLeft : () => healed;
      return failure.what === 'response'
        ? { label, after: (request) => until(request).then(() => 'pass') }
        : { label, before: (request) => ({ label, does: 'hold', until: until(request) }) };
    }
    case 'crash-point': {
      const crash = prepareCrash(failure, joint?.stopped);
      const moment = failure.when === 'before' ? { before: crash.request } : { after: crash.response };
      return { label: crashLabel, crash, ...moment };
    }
  }
}

/** Only a gateway's error comes after the effect. Any other status would be a lie then. */
function errorOf(status: number | undefined): Mechanism {
  const response = { status: status ?? 503, headers: { 'content-type': 'text/plain' }, body: 'injected by a fault\n' };
  const obstacle = (request: RequestView): string | undefined => {
    if (isHttp(request)) return undefined;
    if (status !== undefined) return 'is no HTTP/1, so leave out the status';
    return request.offers?.includes('fail') === true ? undefined : 'has no transient error in its protocol';
  };
  if (status === 502 || status === 504)
    return { label: 'response-dropped', obstacle, after: () => ({ how: 'answer', response }) };
  const label = 'error-injected';
  return {
    label,
    obstacle,
    before: (request) => (isHttp(request) ? { label, does: 'answer', response } : { label, does: 'fail' }),
    proof: { claim: 'the caller got the error', isIn: ({ faults }) => faults.includes(label) },
  };
}

/** A broker delivers twice by itself when an acknowledgement is lost. */
function secondDelivery(): Mechanism {
  const label = 'duplicated';
  const unacknowledged = new Set<string>();
  return {
    label,
    obstacle: (request) =>
      isRepeatable(request) || request.purpose === 'ack'
        ? undefined
        : "is neither HTTP nor gRPC; at a broker, aim at the consumer's ack",
    before(request) {
      if (isRepeatable(request)) return { label, does: 'repeat', when: 'afterwards' };
      for (const message of request.messages ?? []) unacknowledged.add(message);
      return { label: 'ack-lost', does: request.offers?.includes('redeliver') === true ? 'redeliver' : 'refuse' };
    },
    proof: {
      claim: 'it was delivered a second time',
      isIn: ({ faults, purpose, forwardedAt, messages = [] }) =>
        forwardedAt !== undefined &&
        (faults.includes(copyLabel) || (purpose === 'delivery' && messages.some((one) => unacknowledged.has(one)))),
    },
  };
}
