/** One test of a suite of Playwright, in Chromium. `explore-suites.deep.test.ts` has the whole suites. */
import path from 'node:path';
import { expect, it, vi } from 'vitest';
import { findBrowser } from '../reports/test-support/browser.ts';
import { explored } from './test-support/explored.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';

const folder = path.join(import.meta.dirname, 'suites');
const chromium = findBrowser();

it.runIf(chromium !== undefined && hasOwnNetworksAnd('redis-server'))(
  'a browser test finds a payment that is booked twice',
  { timeout: 400_000 },
  async () => {
    vi.stubEnv('CHROMIUM', chromium);
    const { verdict, summary, endings, journeys } = await explored({
      target: path.join(folder, 'target.ts'),
      command: [path.join(import.meta.dirname, '../node_modules/.bin/playwright'), 'test', '-c', folder],
      targetOption: 'MISTAKE=pays-again',
      only: 'pays: lost-response shop>redis',
      failFast: true,
    });
    expect([verdict, journeys.map(({ name }) => name)], summary).toEqual(['invalid', ['pays']]);
    expect(endings).toMatchObject([{ kind: 'doubled', told: 'success' }]);
  },
);
