import { BSON } from 'mongodb';
import { expect, it } from 'vitest';
import { survivesDecoding } from './raw-bson.ts';

const survives = (bytes: Uint8Array): boolean => survivesDecoding(BSON, Buffer.from(bytes));

it.each<[string, unknown]>([
  ['numbers', [1, new BSON.Double(2), BSON.Long.fromNumber(3), new BSON.Decimal128('1.10')]],
  ['texts', ['ü', new BSON.BSONSymbol('a'), new BSON.Code('a'), new BSON.Code('a', { a: 1 })]],
  ['bytes', [new BSON.ObjectId(), new BSON.UUID(), new BSON.BSONRegExp('a', 'x')]],
  ['times', [new Date(), new BSON.Timestamp({ t: 1, i: 2 })]],
  ['constants', [true, null, new BSON.MinKey(), new BSON.MaxKey()]],
  ['a DBRef with a dot', { $id: 1, $ref: 'fs.files' }],
  ['fields that are named by numbers', new Map(['b', '2', '1'].map((name) => [name, {}]))],
])('%s can be written back byte for byte', (_, value) => {
  expect(survives(BSON.serialize({ value, last: 1 }))).toBe(true);
});

it('a field that comes twice can not be written back', () => {
  const bytes = Buffer.from(BSON.serialize({ a: 1, b: 2 }));
  expect(survives(bytes.fill('a', bytes.indexOf('b'), bytes.indexOf('b') + 1))).toBe(false);
});
