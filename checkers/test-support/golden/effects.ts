import type { EffectFinding, EffectsEvidence } from '../../../core/evidence/effects.ts';
import { evidenceOf } from '../evidence.ts';
import type { Golden } from './golden.ts';

const served = { key: 'k1', journey: 'order', from: 0, to: 1, outcome: 'served' } as const;
const failed = { ...served, key: 'k2', outcome: 'failed' } as const;

const of = (rest: Partial<EffectsEvidence>) =>
  evidenceOf({
    effects: {
      horizonMs: 1000,
      customers: [served],
      findings: [],
      compared: ['payouts'],
      summed: [],
      doubts: [],
      ...rest,
    },
  });
const finding = (kind: EffectFinding['kind'], rest: Partial<EffectFinding> = {}) =>
  of({ findings: [{ kind, summary: 'payouts differs', customer: 'k1', ...rest }] });

export const effectsGolden: Golden = {
  clauses: {
    doubled: { broken: finding('doubled'), legal: { 'each effect once': of({}) } },
    lost: { broken: finding('lost'), legal: { 'a customer who was turned away': of({ customers: [served, failed] }) } },
    'wrong-state': {
      broken: finding('review', { isRejected: true }),
      legal: { 'sums that agree': of({ compared: [], summed: ['stock'] }) },
    },
  },
  vacuous: {
    'No customer was served': of({ customers: [failed] }),
    'nothing that was compared': of({ compared: [] }),
    '1 ending is to review': finding('half done'),
    'ending is to review': finding('doubled', { excuse: 'that also happens without faults' }),
    'search is not read': of({ doubts: ['search is not read'] }),
  },
};
