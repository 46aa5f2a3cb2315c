import { expect, it } from 'vitest';
import { faultRows } from './events.ts';

it('leaves out on a phone the labels of faults that would be cut off or would cover another one there', () => {
  const faults = [8, 40, 55, 92].map((at) => ({
    name: 'a fault',
    nemesis: 'pause-leader',
    targets: ['a'],
    from: at - 1,
    to: at + 1,
  }));
  const row = faultRows({ from: 0, to: 100, faults }).join('');
  const labels = [...row.matchAll(/<text class="([^"]*)"[^>]*>pause-leader</g)];
  expect(labels.map(([, classes]) => classes?.includes('needs-room'))).toEqual([true, false, true, true]);
});
