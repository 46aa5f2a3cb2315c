import { expect, it } from 'vitest';
import { trafficColumns } from './traffic-columns.ts';

const plain = {
  id: 0,
  edge: 'a->b',
  from: 'a',
  to: 'b',
  method: 'GET',
  path: '/',
  requestBytes: 0,
  responseBytes: 2 ** 33,
  receivedAt: 1.5,
  endedAt: 2,
};
const whole = {
  ...plain,
  kind: 'effect',
  key: '["held"]',
  step: 'order-1 refund',
  idempotencyKey: 'k',
  fenceScope: '',
  fencingToken: 2 ** 40,
  attempt: 1,
  round: 0,
  requestDigest: 'd',
  responseDigest: 'e',
  status: 200,
  problem: 'fenced',
  forwardedAt: 3,
  respondedAt: 4,
  outcome: 'completed',
  faults: ['held'],
} as const;
const names = Object.keys(whole) as (keyof typeof whole)[];

it('returns the properties that each of many requests had, and no others', () => {
  const store = trafficColumns();
  const requests = Array.from({ length: 10_000 }, (_, id) => ({
    ...(id % 3 === 0 ? whole : { ...plain, outcome: 'dropped' as const, faults: [] }),
    id,
  }));
  const stored = requests.map(store);
  for (const [at, request] of requests.entries()) {
    const found = names.flatMap((name) =>
      stored[at]?.[name] === undefined ? [] : [[name, stored[at][name]] as const],
    );
    expect(Object.fromEntries(found)).toEqual(request);
  }
});

it.each([0, 1, 254, 255, 256, 65_534, 65_535, 2 ** 32 - 2, 2 ** 32 - 1, 2 ** 52])(
  'keeps numbers exactly that lie %i apart, also below zero',
  (span) => {
    const store = trafficColumns();
    const tokens = Array.from({ length: 5000 }, (_, row) => [-1, span - 1, undefined][row % 3]);
    const stored = tokens.map((fencingToken) => store({ ...whole, fencingToken } as never));
    expect(stored.map(({ fencingToken }) => fencingToken)).toEqual(tokens);
  },
);
