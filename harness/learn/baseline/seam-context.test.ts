import { expect, it } from 'vitest';
import { actorsIn } from '../../plan/races/actors.ts';
import type { SeenSeam } from '../../plan/seams.ts';
import { contextOf, meetsStepByChance, overlapsByChance } from './seam-context.ts';

function seam(link: string, request: string, [atMs, respondedAt]: number[], more = {}, isPoll = false): SeenSeam {
  const [from, to] = link.split('>');
  const record = {
    from,
    to,
    protocol: to === 'db' ? 'postgres' : 'http1',
    path: request,
    receivedAt: atMs,
    respondedAt,
    ...more,
  };
  return { from, to, request, name: request.replace(/ #\d+$/, ''), atMs, isPoll, record } as SeenSeam;
}

it('a seam has its statement, and the request or job in which it came', () => {
  const seams = [
    seam('client>api', 'POST /orders', [0, 5]),
    seam('api>db', 'UPDATE orders #2', [1, 2], { path: "UPDATE orders\n  SET paid = $1, pin = 'it''s 7'" }),
    seam('api>db', 'COMMIT', [6, 7]),
    seam('worker>db', 'UPDATE jobs (poll)', [8, 9], { path: `select ${'a, '.repeat(70)}` }, true),
    seam('worker>mail', 'POST /send', [10, 11]),
  ];
  expect(seams.map((one) => contextOf(one, seams))).toEqual([
    {},
    { statement: 'UPDATE orders SET paid = $1, pin = ?', during: 'while api serves POST /orders' },
    { during: 'after api has answered POST /orders' },
    {},
    { during: 'after worker has got work by UPDATE jobs (poll)' },
  ]);
});

it('names no request if its caller was serving two', () => {
  const seams = [
    seam('client>api', 'GET /a', [0, 5]),
    seam('client>api', 'GET /b', [1, 5]),
    seam('api>db', 'COMMIT', [2, 3]),
  ];
  expect(contextOf(seams[2] as SeenSeam, seams)).toEqual({});
});

it("takes a job's write for none of the request that its node was serving, if another run has them apart", () => {
  const runWith = (atMs: number) => [
    seam('client>api', 'GET /orders/:id', [2, 5]),
    seam('api>db', 'COMMIT', [atMs, 9]),
  ];
  const own = runWith(3);
  const commit = own[1] as SeenSeam;
  expect([4, 7].map((atMs) => overlapsByChance(commit, own, [own, runWith(atMs), []]))).toEqual([false, true]);
  expect(contextOf({ ...commit, isBesideRequest: true }, own)).toEqual({});
});

it('marks the GETs that write', () => {
  const get = seam('client>api', 'GET /confirm', [2, 5]);
  expect([contextOf(get, [get]), contextOf(get, [get], [get.name])]).toEqual([{}, { isWritingRead: true }]);
});

it.each([
  [
    'postgres',
    String.raw`UPDATE "users" SET a = 'C:\', b = 'pin', c = E'p\'in', d = $$pin$$, e = $x$pin`,
    'UPDATE "users" SET a = ?, b = ?, c = ?, d = ?, e = ?',
  ],
  ['mysql', String.raw`UPDATE users SET a = "pin", b = 'p\'in', c = "pi`, 'UPDATE users SET a = ?, b = ?, c = ?'],
])('a statement of %s has no literals', (protocol, path, statement) =>
  expect(contextOf(seam('api>db', 'UPDATE users', [1, 2], { protocol, path }), [])).toEqual({ statement }),
);

it.each([
  [1, ['INSERT orders']],
  [13, ['INSERT orders', 'INSERT shipments']],
])(
  "leaves a job's write out of the races of a step unless the step always has it: at %i ms in another run",
  (atMs, names) => {
    const runWith = (shippedMs: number) => [
      seam('worker>db', 'UPDATE jobs (poll)', [0, 0], {}, true),
      seam('client>api', 'POST /orders', [10, 15]),
      seam('api>db', 'INSERT orders', [11, 12]),
      seam('worker>db', 'INSERT shipments', [shippedMs, shippedMs]),
    ];
    const own = runWith(13);
    const seams = own.map((one) => ({ ...one, isBesideStep: meetsStepByChance(one, own, [own, runWith(atMs)]) }));
    const actors = actorsIn({ seams, writingReads: [] } as never, (role) => Number(role !== 'client'));
    expect(actors.find(({ is }) => is === 'step')?.trace.requests.map((one) => one.seam.name)).toEqual(names);
  },
);
