/** What a retry leaves in a queue's own books is no question, if the runs without faults show that it is only that. */
import { describe, expect, it } from 'vitest';
import { readRulings } from '../../../harness/rulings/index.ts';
import { type Effect, parseLine } from '../model/index.ts';
import { Oracle } from './assess.ts';
import { success } from './test-support/order.ts';

const effectOf = (line: string): Effect => ({ ...parseLine(line), kind: line.startsWith('cache/') ? 'cache' : 'rows' });

/**
 * `usual`: the forms of one row without faults, which is gone in the end after an empty one. `found`: after a fault.
 */
function outcomeOf(usual: readonly string[], found: string, polled: readonly string[] = []): string {
  const forms = usual.filter(Boolean).map(effectOf);
  const stateWith = (line = ''): readonly Effect[] => ['invoices cents=5', line].filter(Boolean).map(effectOf);
  const baseline = { steps: success, states: [[], stateWith(usual.at(-1))], path: [{ forms }] };
  const oracle = new Oracle(new Map([['order', baseline]]), readRulings(''));
  const { finding, suspects, traces } = oracle.assess({
    journey: 'order',
    steps: success,
    effects: stateWith(found),
    polled,
  });
  return finding ? 'finding' : suspects.length > 0 ? 'question' : traces?.length ? 'trace' : 'the same';
}

describe('in the row of a job', () => {
  const job = (column: string): readonly string[] => [`jobs ${column}=0 status=new`, `jobs ${column}=1 status=done`];

  it.each([
    ['attempts', 'attempts=3', 'trace'],
    ['retry_count', 'retry_count=2', 'trace'],
    ['attempts', 'attempts=2 last_error=reset next_attempt_at=*', 'trace'],
    ['attempts', 'attempts=2 errors.0.message=reset', 'trace'],
    ['worker_id', 'worker_id=2', 'trace'],
    ['attempts', 'attempts=0', 'question'],
    ['attempts', 'attempts=2 locked_by=main', 'question'],
    ['retry_fee', 'retry_fee=2', 'question'],
    ['requests', 'requests=2', 'question'],
    ['next_discount', 'next_discount=2', 'question'],
    ['attempt_cents', 'attempt_cents=2', 'finding'],
  ])('that has %s, %s is a %s', (column, cells, expected) => {
    expect(outcomeOf(job(column), `jobs ${cells} status=done`, ['jobs'])).toBe(expected);
  });

  it('a count is a question if no worker polls its table, or if the row never moves on', () => {
    const found = 'jobs attempts=2 status=done';
    expect(outcomeOf(job('attempts'), found)).toBe('question');
    expect(outcomeOf(job('attempts').slice(1), found, ['jobs'])).toBe('question');
  });
});

it.each([
  [['orders state=new version=0', 'orders state=paid version=1'], 'orders state=paid version=3', 'trace'],
  [['stock changed left=-1 lock_version=+1'], 'stock changed left=-1 lock_version=+3', 'trace'],
  [['stock changed left=-1 version=+1'], 'stock changed left=-2 version=+2', 'finding'],
  [['orders state=new version=0', 'orders state=paid version=1'], 'orders state=paid version=0', 'question'],
  [['orders state=new version=1', 'orders state=paid version=1'], 'orders state=paid version=2', 'question'],
  [['files name=a version=0'], 'files name=a version=1', 'question'],
  [['counters changed version=+1'], 'counters changed version=+2', 'question'],
])('a version is known by going up with each other change: after %j, %s is a %s', (usual, found, expected) => {
  expect(outcomeOf(usual, found)).toBe(expected);
});

it.each([
  [['leases expires_at=* job=a', ''], 'leases expires_at=* job=a', 'trace'],
  [['cache/lock:* value=*', ''], 'cache/lock:* value=*', 'trace'],
  [['orders locked_by=a locked_until=*', 'orders'], 'orders locked_by=a locked_until=*', 'trace'],
  [['locks job=a taken_at=*', ''], 'locks job=a taken_at=*', 'finding'],
  [['leases expires_at=+30d job=a', ''], 'leases expires_at=+30d job=a', 'finding'],
  [['orders locked_at=* locked_by=a', 'orders'], 'orders locked_at=* locked_by=a', 'question'],
  [[''], 'cache/lock:* value=*', 'question'],
  [['reservations expires_at=*', ''], 'reservations expires_at=*', 'finding'],
])('a lease has an end, and is taken without faults too: after %j, %s is a %s', (usual, found, expected) => {
  expect(outcomeOf(usual, found)).toBe(expected);
});

it.each([
  ['payment_attempts cents=5', 'payment_attempts cents=10'],
  ['job_attempts at=*', ''],
])('a table that is only named like attempts stays a question: %s and %j', (usual, found) => {
  expect(outcomeOf([usual], found, ['payment_attempts', 'job_attempts'])).toBe('question');
});
