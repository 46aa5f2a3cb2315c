import { expect, it } from 'vitest';
import { distinctTexts, valueText } from './label.ts';

it('long values that would look the same show where they differ', () => {
  const [one, other] = ['a', 'b'].map((middle) => `${'x'.repeat(500)}${middle}${'x'.repeat(500)}`);
  const texts = distinctTexts([one, other, 3]);
  expect(texts).toEqual([expect.stringContaining('xax'), expect.stringContaining('xbx'), '3']);
  expect(texts[0]?.length).toBeLessThan(120);
  expect(distinctTexts([one, one])).toEqual([valueText(one), valueText(one)]);
});
