import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { breaksPromise } from '../../../core/evidence/exploration.ts';
import { judge } from './judge.ts';
import { laws } from './laws.ts';
import { assess, baseline, done, effectsOf, refusal, rulingsOf, silence, success } from './test-support/order.ts';
import { weigh } from './weigh.ts';

const strays = [
  done.charge,
  done.mail,
  'pay.example/refunds cents=5',
  'orders code=10 state=failed',
  'orders code=10 state=new',
  'stock changed left=-2',
  'broker/unacknowledged',
];
const endings = fc.record({
  steps: fc.constantFrom(success, silence, refusal),
  kept: fc.subarray(Object.entries(done)),
  more: fc.subarray(strays, { maxLength: 2 }),
  died: fc.subarray(['worker']),
  order: fc.shuffledSubarray([...laws], { minLength: laws.length }),
});

it('gives the same verdict in whatever order the laws and their ways are asked', async () => {
  const standard = { baseline, rulings: rulingsOf(''), written: [] };
  const verdicts = new Set<string>();
  await fc.assert(
    fc.property(endings, ({ steps, kept, more, died, order }) => {
      const effects = effectsOf({ ...Object.fromEntries(kept), ...more } as never);
      const { facts } = weigh({ journey: 'order', steps, effects, died }, standard);
      const [one, other] = [[...laws], order.map((law) => ({ ...law, ways: law.ways.toReversed() }))]
        .map((all) => judge(facts, () => false, all))
        .map((judged) =>
          judged === undefined || judged.isUndone ? 'valid' : breaksPromise(judged) ? 'invalid' : 'unknown',
        );
      verdicts.add(String(one));
      expect(other).toBe(one);
    }),
    { seed: 1, numRuns: 400 },
  );
  expect([...verdicts]).toEqual(expect.arrayContaining(['invalid', 'unknown']));
});

it.each([
  ['a double', { ...done, again: done.charge }, 'doubled'],
  ['a loss', { ...done, mail: undefined }, 'lost'],
])('takes %s for a harm although a worker has died', (_, state, kind) =>
  expect(assess(success, state, { died: ['worker'] }).finding?.kind).toBe(kind),
);

it('accepts a loss beside a death only by an entry that names the death', () => {
  const rulingBy = (kind: string) =>
    assess(
      success,
      { ...done, mail: undefined },
      { died: ['worker'] },
      `accept: [{ ${kind} without: [mail.example/send], because: x }]`,
    ).finding?.ruling?.is;
  expect([rulingBy('kind: died,'), rulingBy('')]).toEqual(['accepted', undefined]);
});

it('doubts a loss while the system is not quiet, but no second charge', () => {
  const busy = { kind: 'node-down', text: 'api is not ready' } as const;
  expect(assess(success, { ...done, mail: undefined }, { busy }).finding?.kind).toBe('review');
  expect(assess(success, { ...done, again: done.charge }, { busy }).finding?.kind).toBe('doubled');
});
