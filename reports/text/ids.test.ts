import { expect, it } from 'vitest';
import { shortenIds } from './format.ts';

it.each([
  'order-3171434316-12345',
  'order-3171434316-ca6df923-7',
  '1790000000000000041',
  '0190a8c2-7e11-7abc-8def-0123456789ab',
])('keeps %s whole, because others begin like it', (key) => expect(shortenIds(key)).toBe(key));

it('shortens a random id, and keeps what follows it', () => {
  expect(shortenIds('12345678-7e11-4abc-8def-0123456789ab-41 0d304c8d0d304c8d:capture')).toBe(
    '12345678-41 0d304c8d:capture',
  );
});
