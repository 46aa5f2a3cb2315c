/**
 * The golden orders with the requests between services that made them. The refund of `b` was requested twice, because
 * its first response was lost. Everything else was requested once.
 */

import { effectsOf } from './effects.ts';
import type { GoldenEvidence } from './evidence.ts';
import { orderRun, sku } from './orders.ts';

export type Effects = Parameters<typeof effectsOf>[0];

export const reserveStep = `reserve-${sku}`;
export const captureA = { orderId: 'a', step: 'capture', at: 30 };
const captureB = { orderId: 'b', step: 'capture', at: 40 };
const refundB = { orderId: 'b', step: 'refund', at: 60 };
export const reserves = ['a', 'b', 'c'].map((orderId, position) => ({ orderId, step: reserveStep, at: 10 + position }));
export const releaseB = { orderId: 'b', step: `release-${sku}`, at: 70 };

export const lost = { ...refundB, faults: ['response-dropped'] };
export const again = { ...refundB, at: 90, attempt: 2 };
export const goldenEffects: Effects = [...reserves, captureA, captureB, lost, again, releaseB];

export function without(...gone: Effects): Effects {
  return goldenEffects.filter((effect) => !gone.includes(effect));
}

export function duplicateRun(
  effects: Effects = goldenEffects,
  ledger: Parameters<typeof orderRun>[0] = {},
  calls?: Parameters<typeof orderRun>[1],
): GoldenEvidence {
  return { ...orderRun(ledger, calls), traffic: effectsOf(effects), nemeses: ['lost-response'] };
}
