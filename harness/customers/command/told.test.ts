import { expect, it } from 'vitest';
import { Secrets } from '../../../core/secrets/index.ts';
import type { Run } from '../../runs/index.ts';
import { inWords, responsesInWords, whereUrlPoints } from './told.ts';

const run = { secrets: { shown: (lines: readonly string[]) => lines } } as unknown as Run;
const after = (...lastLines: string[]): string =>
  inWords({ isSuccess: false, exit: '1', how: 'failed', lastLines }, run);

it("quotes Jest's assertion, and not its totals", () => {
  expect(after('expect(received).toBe(expected)', 'Expected: 201', 'Received: 500', 'Tests: 1', 'Time: 7 s')).toContain(
    'Expected: 201 ⏎ Received: 500")',
  );
});

it.each([
  [{ admin: 9000, api: 8080, db: 5432 }, '; $SEAMPROOF_URL points at admin, not at api (localhost:8080)'],
  [{ admin: 9000, db: 5432 }, ''],
])('says where the URL points only if another service publishes a port: %j', (ports, expected) => {
  const all = Object.entries(ports);
  const target = {
    clientRole: 'admin',
    nodes: () => all.map(([name]) => ({ name, role: name })),
    ports: Object.fromEntries(all.map(([name, port]) => [name, { port }])),
    project: { hostsOf: () => new Map(all.map(([name, port]) => [name, { published: [{ port }] }])) },
  };
  expect(whereUrlPoints({ target, deploymentOptions: {} } as never)).toBe(expected);
});

it('quotes the last lines of any other command', () => {
  expect(after('a', 'b', 'c', 'd', 'at main')).toBe('failed ("b ⏎ c ⏎ d")');
});

it.each([
  [false, [201, 422], ['its last request, GET /1, got 422 {"error":"no sku","password":"***"}']],
  [
    false,
    [500, undefined],
    [expect.stringMatching(/^GET \/0 got 500 \{/), 'its last request, GET /1, got no response'],
  ],
  [true, [500, 200], [expect.stringMatching(/^GET \/0 got 500 \{/)]],
  [true, [404, 200], []],
])('shows the responses that may explain a failure: success %s after %j', (isSuccess, statuses, expected) => {
  const sent = statuses.map((status, at) => ({ receivedAt: at, name: `GET /${at}`, ...(status && { status }) }));
  const watch = { bodyOf: () => '{"error":"no sku","password":"hunter2hunter2"}' };
  expect(responsesInWords({ run: { secrets: new Secrets() } as Run, sent, watch }, { isSuccess })).toEqual(expected);
});

it.each([
  ['{"session":"9f3kQ2xT","total":12345678}', '{"session":"***","total":12345678}'],
  ['aGk5.eyJ1IjoxfQ', '***'],
])('shows no token of a response: %s', (body, shown) => {
  const ran = { run: { secrets: new Secrets() } as Run, watch: { bodyOf: () => body } };
  const sent = [{ receivedAt: 0, name: 'POST /login', status: 200 }];
  expect(responsesInWords({ ...ran, sent }, { isSuccess: false })).toEqual([
    `its last request, POST /login, got 200 ${shown}`,
  ]);
});
