import { expect, it } from 'vitest';
import type { Run } from '../../runs/index.ts';
import { inWords, whereUrlPoints } from './told.ts';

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
