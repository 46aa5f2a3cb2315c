import { expect, test } from 'vitest';
import { Valve } from './partition-switch.ts';

test('what waits at a shut valve arrives in order, when the last of its cuts ends', () => {
  const valve = new Valve();
  const arrived: string[] = [];
  const pass = (text: string): void => valve.pass(() => void arrived.push(text));
  pass('before');
  const [endFirst, endSecond] = [valve.shut(), valve.shut()];
  for (const text of ['bytes', 'end']) pass(text);
  endFirst();
  endFirst();
  expect(arrived).toEqual(['before']);
  endSecond();
  pass('after');
  expect(arrived).toEqual(['before', 'bytes', 'end', 'after']);
});

test('a cut that begins while things arrive keeps the rest waiting', () => {
  const valve = new Valve();
  const arrived: number[] = [];
  const ends = [valve.shut()];
  valve.pass(() => void ends.push(valve.shut()));
  for (const number of [1, 2]) valve.pass(() => void arrived.push(number));
  ends[0]?.();
  expect(arrived).toEqual([]);
  valve.pass(() => void arrived.push(3));
  ends[1]?.();
  expect(arrived).toEqual([1, 2, 3]);
});
