/** Builders for requests between services: the effects of a saga, as a proxy records them. */

import type { TrafficRecord } from '../../core/evidence/index.ts';
import { defined } from '../../core/util/defined.ts';
import { stepOf } from '../../examples/reference/step.ts';

export interface EffectSketch extends Partial<TrafficRecord> {
  readonly orderId: string;
  /** `capture`, `refund`, `reserve-<sku>` or `release-<sku>`. */
  readonly step: string;
  readonly at: number;
}

/**
 * By default, each request is delivered and gets a response with status 200 two ticks after it was received. A field
 * given as `undefined` is removed from the record. Ids are positions.
 */
export function effectsOf(sketches: readonly (EffectSketch | WithoutFields)[]): readonly TrafficRecord[] {
  return sketches.map((sketch, id) => {
    const { orderId, step, at, ...given } = sketch;
    const [verb = '', ...sku] = step.split('-');
    const to = sku.length === 0 ? 'payment-1' : 'inventory-1';
    const sent = {
      id,
      from: 'order-1',
      to,
      edge: `order-1->${to}`,
      method: 'POST',
      path: sku.length === 0 ? `/payments/${orderId}/${verb}` : `/stock/${sku.join('-')}/${verb}`,
      kind: 'effect',
      key: sku.length === 0 ? orderId : sku.join('-'),
      idempotencyKey: `${orderId}:${step}:0`,
      attempt: 1,
      round: 0,
      requestDigest: `request ${orderId} ${step}`,
      responseDigest: `response ${orderId} ${step}`,
      status: 200,
      requestBytes: 100,
      responseBytes: 50,
      receivedAt: at,
      forwardedAt: at + 1,
      respondedAt: at + 2,
      endedAt: at + 2,
      outcome: 'completed',
      faults: [],
      ...given,
    };
    const stepOfRecord = sent.kind === 'effect' ? stepOf(sent.path ?? '', sent.idempotencyKey) : undefined;
    const record = Object.assign(sent, { step: stepOfRecord });
    // A storm has thousands of records, and few of them need a copy.
    return (Object.values<unknown>(record).includes(undefined) ? defined(record) : record) as unknown as TrafficRecord;
  });
}

/** A sketch that removes fields from the record. */
type WithoutFields = Pick<EffectSketch, 'orderId' | 'step' | 'at'> & {
  readonly [Field in keyof TrafficRecord]?: TrafficRecord[Field] | undefined;
};

/** The request got no response. */
export const unanswered = {
  status: undefined,
  responseDigest: undefined,
  respondedAt: undefined,
  outcome: 'callee-closed',
} as const;

/** The request never reached the callee. */
export const undelivered = { ...unanswered, forwardedAt: undefined, outcome: 'callee-refused' } as const;
