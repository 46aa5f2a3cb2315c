import { expect, it } from 'vitest';
import { Oracle } from './assess.ts';
import { baseline, done, effectsOf, rulingsOf, success } from './test-support/order.ts';

const read = (status: number) =>
  ({ name: 'GET /orders/:id', outcome: status < 400 ? 'ok' : 'refused', status, attempts: 1 }) as const;

it.each([
  ['is refused its result after a takeover', [200, 410], true, 'review'],
  ['is asked to come again', [200, 429], true, undefined],
  ['has polled in vain until it gave up', [404, 404], true, undefined],
  ['is turned away under another fault', [200, 410], false, undefined],
])('judges a customer whose work is done, and who %s', (_, statuses, isOfTakeover, kind) => {
  const usual = { ...baseline, steps: [...success, read(200)], states: [...baseline.states, effectsOf(done)] };
  const { finding } = new Oracle(new Map([['order', usual]]), rulingsOf('')).assess({
    ...{ journey: 'order', steps: [...success, ...statuses.map(read)], effects: effectsOf(done), judgedBy: 'effects' },
    ...(isOfTakeover && { isOfTakeover }),
  });
  expect(finding?.kind).toBe(kind);
});
