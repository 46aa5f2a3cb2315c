import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { acceptanceOf } from '../../checkers/effects/index.ts';
import type { Change } from '../../checkers/effects/model/change.ts';
import { linesOf } from '../../checkers/effects/model/lines.ts';
import { Secrets } from '../../core/secrets/index.ts';
import { temporaryDirectory } from '../../tests/test-support/whole-run.ts';
import { Masks } from '../learn/effects/masks.ts';
import { addRuling } from './accept-file.ts';
import { readRulings } from './read-rulings.ts';

const directory = temporaryDirectory();
afterAll(() => directory.remove());
const file = path.join(directory.path, 'accepted.yaml');
const key = `sk_live_51${'Hx9'.repeat(20)}`;
const secrets = new Secrets();
secrets.learn({ STRIPE_KEY: key });

function endingWith(cells: Record<string, string>) {
  const change: Change = {
    table: 'orders',
    kind: 'rows',
    key: '1',
    is: 'added',
    cells: new Map(Object.entries(cells)),
  };
  const masks = new Masks(() => false);
  masks.learn([[change], [change]]);
  const lines = linesOf(masks.effectsOf([change]));
  return { journey: 'place', told: 'success', kind: 'doubled', without: [], with: lines } as const;
}
const ending = endingWith({ note: key, password: "a&b'c:", state: 'paid' });

function isAccepted(text: string, which = ending): boolean {
  writeFileSync(file, text);
  return readRulings(file, secrets).rulingOn(which) !== undefined;
}

it('masks a secret in an effect, also one that is cut off', () => {
  expect(secrets.shown(ending.with)).toEqual([
    expect.stringMatching(/^orders note=\*\*\*STRIPE_KEY\*\*\*…\w{6} password=\*\*\* state=paid$/),
  ]);
});

it('accepts an ending by the masked entry of its report, and no ending with another key', () => {
  const entry = secrets.shown(acceptanceOf(ending));
  expect(entry).not.toMatch(/sk_live|a&b/);
  expect(isAccepted(entry)).toBe(true);
  expect(isAccepted(entry, endingWith({ note: 'other', password: 'a', state: 'paid' }))).toBe(false);
});

it('accepts an ending by the entry that a review of the stored run writes', () => {
  writeFileSync(file, '');
  addRuling(file, { list: 'accept', ending: secrets.shown(ending) }, 'right');
  expect(readRulings(file, secrets).rulingOn(ending)?.is).toBe('accepted');
});

it('accepts an ending by an entry in clear, and no ending with another password', () => {
  expect(isAccepted(acceptanceOf(ending))).toBe(true);
  expect(isAccepted(acceptanceOf(ending), endingWith({ note: key, password: 'b', state: 'paid' }))).toBe(false);
});
