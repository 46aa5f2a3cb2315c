import { expect, it } from 'vitest';
import type { SeenSeam } from '../../plan/seams.ts';
import { contextOf } from './seam-context.ts';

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

it("takes a job's write for none of the poll that its node was serving, unless that GET writes", () => {
  const seams = [
    seam('api>db', 'UPDATE jobs (poll)', [0, 1], {}, true),
    seam('client>api', 'GET /orders/:id', [2, 5]),
    seam('api>db', 'COMMIT', [3, 4], { effect: 'applied' }),
    seam('client>api', 'GET /orders/:id #2', [6, 7]),
  ];
  const [, get, commit] = seams as [SeenSeam, SeenSeam, SeenSeam];
  expect([get, commit].map((one) => contextOf(one, seams))).toEqual([{}, {}]);
  expect([get, commit].map((one) => contextOf(one, seams, [get.name]))).toEqual([
    { isWritingRead: true },
    { during: 'while api serves GET /orders/:id' },
  ]);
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
