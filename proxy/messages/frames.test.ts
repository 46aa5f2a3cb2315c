import { expect, it } from 'vitest';
import { Frames, notUnderstood } from './frames.ts';

const request = { method: 'put', path: '', headers: {} };
const answer = { status: 200 };

function open() {
  const seen: (readonly [bytes: number, isWhole: boolean])[] = [];
  const frames = new Frames({
    headerBytes: 4,
    lengthOf: (bytes, at) => (bytes[at] === 0 ? bytes.readInt32BE(at) : undefined),
    read: (bytes, isWhole) => {
      seen.push([bytes.length, isWhole]);
      return bytes[4] === 0xff ? notUnderstood : { id: seen.length, request, isLast: true, answer };
    },
  });
  return { frames, seen };
}

it('reads the first MiB of a long message, and lets the rest stream through', () => {
  const { frames, seen } = open();
  const mebibyte = 1024 * 1024;
  const message = Buffer.alloc(3 * mebibyte);
  message.writeInt32BE(message.length);
  const parts = [0, 0.5, 1, 1.5, 2, 2.5].map((at) =>
    frames.read(message.subarray(at * mebibyte, (at + 0.5) * mebibyte)),
  );
  expect(seen).toEqual([[mebibyte, false]]);
  expect(parts.map((some) => some.map(({ bytes, ...rest }) => [bytes.length / mebibyte, rest]))).toEqual([
    [],
    [[1, { id: 1, request }]],
    [[0.5, { id: 1 }]],
    [[0.5, { id: 1 }]],
    [[0.5, { id: 1 }]],
    [[0.5, { id: 1, isLast: true, answer }]],
  ]);
});

it.each(['01000005aa', '00000005ff'])('passes all from the senseless message %s on as bytes', (senseless) => {
  const { frames } = open();
  const bytes = Buffer.from(`00000005aa${senseless}00000005aa`, 'hex');
  const parts = [...frames.read(bytes.subarray(0, 7)), ...frames.read(bytes.subarray(7))];
  expect(Buffer.concat(parts.map((part) => part.bytes))).toEqual(bytes);
  expect(parts.flatMap(({ id }) => id ?? [])).toEqual([1]);
  expect(parts.at(-1)?.isOpaque).toBe(true);
});
