/** Reads against the stores, for a journey of one step. Rows are written as lines. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import type { ToldStep } from '../../../core/evidence/steps.ts';
import { readRulings } from '../../../harness/rulings/index.ts';
import { temporaryDirectory } from '../../../tests/test-support/whole-run.ts';
import type { Effect } from '../model/index.ts';
import { parseLine } from '../model/lines.ts';
import { acceptanceOf } from '../policy/index.ts';
import { Oracle } from './assess.ts';
import { type ReadBack, statusField } from './read-back.ts';

const effectOf = (line: string): Effect => ({
  ...parseLine(line),
  kind: line.includes('.example') ? 'call' : line.startsWith('s3/') ? 'object' : 'rows',
});

const told = (outcome: ToldStep['outcome']): ToldStep[] => [{ name: 'POST /upgrade', outcome, attempts: 1 }];

/** `usual`: the values of its field before and after the step. */
const readOf = (field: string, seen: string, usual: readonly string[], name = 'GET /me', status = 200): ReadBack => ({
  name,
  status,
  unlike: usual.map((value) => (value === seen ? [] : [{ field, seen, usual: value }])),
});
const earlier = readOf('plan', 'free', ['free', 'pro']);

const directory = temporaryDirectory();
afterAll(() => directory.remove());

interface Case {
  /** What the step leaves without faults, and what it has left. */
  readonly usual: readonly string[];
  readonly found?: readonly string[];
  readonly outcome?: ToldStep['outcome'];
  readonly reads?: readonly ReadBack[];
  readonly hasAged?: boolean;
  readonly file?: string;
}

function findingOf({ usual, found = usual, outcome = 'ok', reads = [earlier], hasAged = false, file = '' }: Case) {
  const accepted = path.join(directory.path, 'accepted.yaml');
  writeFileSync(accepted, file);
  const baseline = { steps: told('ok'), states: [[], usual.map(effectOf)], path: [] };
  const seen = { journey: 'up', steps: told(outcome), effects: found.map(effectOf), readBack: { reads, hasAged } };
  return new Oracle(new Map([['up', baseline]]), readRulings(accepted)).assess(seen).finding;
}

const upgraded = 'accounts changed plan=pro';
const charge = 'pay.example/charges';

describe('a read of an earlier state', () => {
  it.each<[string | undefined, string, Case]>([
    ['stale', 'an UPDATE is committed without an answer', { usual: [upgraded], outcome: 'no answer' }],
    [undefined, 'that is rolled back', { usual: [upgraded], found: [], outcome: 'no answer' }],
    [undefined, 'only a time is set', { usual: ['accounts changed seen=*'], outcome: 'no answer' }],
    ['review', 'the UPDATE is made up for', { usual: [upgraded], found: ['vouchers cents=5'] }],
    [
      'review',
      'the invoice is there, and the charge refunded',
      { usual: [upgraded, charge, 'invoices'], found: [charge, 'invoices', 'pay.example/refunds'] },
    ],
    [
      'half done',
      'the work has stopped before the upload',
      { usual: ['activity verb=upload', 's3/files key=a.zip'], found: ['activity verb=upload'], outcome: 'no answer' },
    ],
  ])('is %s if %s', (kind, _, given) => expect(findingOf(given)?.kind).toBe(kind));

  it.each([
    ['stale', 'jobs.plan'],
    ['stale', '"GET:/offers.plan"'],
    [undefined, 'accounts.plan'],
    [undefined, '"GET:/me.plan"'],
  ])('is %s if the accept file ignores %s', (kind, key) => {
    const reads = [earlier, readOf('plan', 'pro', ['pro', 'pro'], 'GET /offers')];
    const usual = [key.includes('offers') ? 'accounts tier=2' : 'accounts plan=pro'];
    expect(findingOf({ usual, reads, file: `ignore: { ${key}: x }` })?.kind).toBe(kind);
  });

  it('hides no other read once it is accepted', () => {
    const file = acceptanceOf(findingOf({ usual: ['invoices'] }) as never);
    const doubled = readOf('total', '10', ['0', '5'], 'GET /total');
    expect(findingOf({ usual: ['invoices'], file })?.ruling?.is).toBe('accepted');
    expect(findingOf({ usual: ['invoices'], file, reads: [earlier, doubled] })?.summary).toBe(
      'GET /total shows total=10 instead of 5',
    );
  });
});

it('a read that differs is to review, also if the journey does not change it', () =>
  expect(findingOf({ usual: ['invoices'], reads: [readOf('debt', '5', ['0', '0'])] })?.kind).toBe('review'));

it('ageing explains another response, but not that there is none', () => {
  const kindOf = (status: number, seen: string) => {
    const reads = [readOf(statusField, seen, ['200', '200'], 'GET /me', status)];
    return findingOf({ usual: ['invoices'], reads, hasAged: true })?.kind;
  };
  expect([kindOf(401, '401'), kindOf(0, 'no_response')]).toEqual([undefined, 'review']);
});
