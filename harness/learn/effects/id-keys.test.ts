import { expect, it } from 'vitest';
import { type Change, lineOf, parseLine } from '../../../checkers/effects/index.ts';
import { Masks } from './masks.ts';

const user = (cells: string): Change[] => [{ ...parseLine(`users ${cells}`), kind: 'rows', key: '' }];

function shownAfter(runs: string[], cells: string) {
  const masks = new Masks(() => false);
  masks.learn(runs.map(user));
  return masks.effectsOf(user(cells)).map(lineOf).join();
}

const withIds = ['abc', 'def', 'ghi'].map((id) => `acl.${id}.read=true acl.staff.read=true`);

it('masks a key that each customer has of its own, and no other', () =>
  expect(shownAfter(withIds, 'acl.xyz.read=true acl.staff.read=false')).toBe(
    'users acl.*.read=true acl.staff.read=false',
  ));

it('shows a second such key, also if its value is masked', () =>
  expect(shownAfter(['used.a=one', 'used.b=two', 'used.c=three'], 'used.x=four used.y=five')).toBe(
    'users used.*=* used.*.times=2',
  ));

it('keeps a key that only one run has had', () =>
  expect(shownAfter(['a.b=1', 'a.b=1', 'a.b=1 a.error=x'], 'a.error=x')).toBe('users a.error=x'));
