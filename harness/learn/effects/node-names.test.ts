import { expect, it } from 'vitest';
import type { Change } from '../../../checkers/effects/model/change.ts';
import { Masks } from './masks.ts';

const identities = {
  nodes: [
    ...['worker-1', 'worker-2'].map((name) => ({ role: 'worker', names: [name] })),
    ...['mail_out-1', 'mail_out-2'].map((name) => ({ role: 'mail_out', names: [name, name.replace('_', '-')] })),
    ...['shipping', 'billing'].map((name) => ({ role: name, names: [name] })),
  ],
  pids: [7, 4711, 4712],
};

const row = (column: string, value: string): Change[] => [
  { table: 'tasks', key: '1', kind: 'rows', is: 'added', cells: new Map([[column, value]]) },
];

function learned(column: string, values: readonly string[]) {
  const masks = new Masks(() => false);
  const runs = values.map((value) => row(column, value));
  masks.nodes.know(identities);
  masks.learn(runs);
  return { masks, questions: masks.suspect(runs) };
}

it.each([
  ['claimed_by', ['worker-1', 'worker-1', 'worker-1'], 'worker-2'],
  ['claimed_by', ['worker-1', 'worker-2', 'worker-1'], 'worker-2'],
  ['locked_by', ['worker-1:4711:0', 'worker-1:4711:3', 'worker-1:4711:0'], 'worker-2:9001:1'],
  ['lockedBy', ['1@worker-1:9f3ab2', '1@worker-1:9f3ab2', '1@worker-1:9f3ab2'], '8@worker-2:c01dfe'],
  ['owner', ['celery@mail-out-1', 'celery@mail-out-1', 'celery@mail-out-1'], 'celery@mail-out-2'],
  ['worker', ['4711', '4712', '4711'], '9001'],
  ['worker', ['shipping:7', 'shipping:7', 'shipping:7'], 'shipping:8'],
  ['token', ['worker-1:4711', 'worker-1:4711', 'worker-1:4711'], 'worker-2:9001'],
  ['note', ['paid 12, pid 4711', 'paid 12, pid 4711', 'paid 12, pid 4712'], 'paid 12, pid 9001'],
])('%s, which was %j, may have another node, and is listed as a mask', (column, values, other) => {
  const { masks, questions } = learned(column, values);
  expect(questions).toEqual([]);
  expect(masks.names).toEqual([`tasks.${column}`]);
  const later = new Masks(() => false);
  later.adopt(masks.lessons);
  for (const one of [masks, later]) expect(one.differ([row(column, values[0] ?? ''), row(column, other)])).toBe(false);
});

it.each([
  ['an amount that equals a process id', 'cents', '4711', '9422'],
  ['the same in a text', 'note', 'EUR 4711', 'EUR 9422'],
  ['the same in a column that ends in "by"', 'reduced_by', '4711', '9422'],
  ['an amount beside a node', 'note', 'paid 12 by worker-1', 'paid 24 by worker-2'],
  ['an amount behind a node', 'note', 'worker-1:1250', 'worker-2:2500'],
  ['a state beside a node', 'status', 'done:worker-1', 'failed:worker-1'],
  ['a state beside a node that has a column of its own', 'worker', 'worker-1:done', 'worker-1:failed'],
  ['a state that is also the name of a service', 'status', 'shipping', 'billing'],
  ['a low id', 'handled_by', '7', '8'],
  ['the role of the node', 'claimed_by', 'worker-1', 'mail_out-1'],
  ['that no node has the job', 'claimed_by', 'worker-1', 'null'],
  ['a longer name', 'sku', 'worker-10', 'worker-20'],
])('%s is still compared', (_, column, usual, other) => {
  const { masks } = learned(column, [usual, usual, usual]);
  expect(masks.differ([row(column, usual), row(column, other)])).toBe(true);
});

it('a column that has a node only in some runs raises a question', () => {
  expect(learned('claimed_by', ['worker-1', 'worker-1', 'ann']).questions).toEqual(['tasks.claimed_by']);
});

it('a column that has a node only while the job runs is masked too', () => {
  const { masks } = learned('state', ['done', 'done', 'done']);
  masks.learnPassing([row('claimed_by', 'worker-1'), row('claimed_by', 'worker-1')]);
  expect(masks.differ([row('claimed_by', 'worker-1'), row('claimed_by', 'worker-2')])).toBe(false);
});

it('a column stays as an earlier journey has compared it', () => {
  const { masks } = learned('note', ['hello', 'hello', 'hello']);
  masks.learn([1, 2, 3].map(() => row('note', 'worker-1')));
  expect(masks.names).toEqual([]);
});
