import { expect, test } from 'vitest';
import { PartitionSwitch } from './partition-switch.ts';

test('what waits at a shut partition switch arrives in order, when the last of its cuts ends', () => {
  const partitionSwitch = new PartitionSwitch();
  const arrived: string[] = [];
  const pass = (text: string): void => partitionSwitch.pass(() => void arrived.push(text));
  pass('before');
  const [endFirst, endSecond] = [partitionSwitch.shut(), partitionSwitch.shut()];
  for (const text of ['bytes', 'end']) pass(text);
  endFirst();
  endFirst();
  expect(arrived).toEqual(['before']);
  endSecond();
  pass('after');
  expect(arrived).toEqual(['before', 'bytes', 'end', 'after']);
});

test('a cut that begins while things arrive keeps the rest waiting', () => {
  const partitionSwitch = new PartitionSwitch();
  const arrived: number[] = [];
  const ends = [partitionSwitch.shut()];
  partitionSwitch.pass(() => void ends.push(partitionSwitch.shut()));
  for (const number of [1, 2]) partitionSwitch.pass(() => void arrived.push(number));
  ends[0]?.();
  expect(arrived).toEqual([]);
  partitionSwitch.pass(() => void arrived.push(3));
  ends[1]?.();
  expect(arrived).toEqual([1, 2, 3]);
});
