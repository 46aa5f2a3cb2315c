/** Requests by which an order's saga changes another service, each with its order and its step. */
import type { TrafficRecord } from '../../../core/evidence/index.ts';
import { requestKinds } from '../../../core/evidence/index.ts';

export interface EffectCall {
  readonly record: TrafficRecord;
  /** Absent when the target's `classify` did not name the step. */
  readonly orderId?: string;
  /** `capture`, `refund`, `reserve-<sku>` or `release-<sku>`. */
  readonly step?: string;
}

export function stepName(orderId: string, step: string): string {
  return `${orderId} ${step}`;
}

const namedStep = /^(.+?) (capture|refund|reserve-.+|release-.+)$/s;

export function effectCalls(traffic: readonly TrafficRecord[]): readonly EffectCall[] {
  return traffic.flatMap((record) => {
    if (record.kind !== requestKinds.effect) return [];
    const [, orderId, step] = namedStep.exec(record.step ?? '') ?? [];
    return [orderId === undefined || step === undefined ? { record } : { record, orderId, step }];
  });
}
