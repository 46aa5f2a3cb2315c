import { expect, it } from 'vitest';
import { Oracle } from './assess.ts';
import { baseline, done, effectsOf, rulingsOf, success } from './test-support/order.ts';

const read = (status: number) =>
  ({ name: 'GET /orders/:id', outcome: status < 400 ? 'ok' : 'refused', status, attempts: 1 }) as const;

const outwaited = { isOfTakeover: true, hasOutwaitedPause: true } as const;

it.each([
  ['is refused its result after a takeover', [200, 410], outwaited, 'review'],
  ['is asked to come again', [200, 429], outwaited, undefined],
  ['has polled in vain until it gave up', [404, 404], outwaited, undefined],
  ['has asked for its result during the pause', [200, 404], { isOfTakeover: true }, undefined],
  ['is turned away under another fault', [200, 410], {}, undefined],
] as const)('judges a customer whose work is done, and who %s', (_, statuses, circumstances, kind) => {
  const usual = { ...baseline, steps: [...success, read(200)], states: [...baseline.states, effectsOf(done)] };
  const { finding } = new Oracle(new Map([['order', usual]]), rulingsOf('')).assess({
    ...{ journey: 'order', steps: [...success, ...statuses.map(read)], effects: effectsOf(done), judgedBy: 'effects' },
    ...circumstances,
  });
  expect(finding?.kind).toBe(kind);
});
