/** Suites of Playwright and pytest as they are, each with five tests of which one only reads. */
import path from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { findBrowser } from '../reports/test-support/browser.ts';
import { explored } from './test-support/explored.ts';
import { hasPythonModule } from './test-support/needs.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';

const folder = path.join(import.meta.dirname, 'suites');
const target = path.join(folder, 'target.ts');
const chromium = findBrowser();
const playwright = [path.join(import.meta.dirname, '../node_modules/.bin/playwright'), 'test', '-c', folder];
const pytest = ['python3', '-B', '-m', 'pytest', '-p', 'no:cacheprovider', folder];
const only = 'lost-response shop>redis';

describe.runIf(hasOwnNetworksAnd('redis-server'))('a suite', { timeout: 900_000 }, () => {
  describe.each([
    ['Playwright', playwright, 'pays', 'sees-the-home-page', chromium !== undefined],
    ['pytest', pytest, 'test_pays', 'test_home_page', hasPythonModule('pytest')],
  ])('of %s', (_, command, paying, reading, isThere) => {
    it.runIf(isThere)('has its bug found under the name of the test', async () => {
      vi.stubEnv('CHROMIUM', chromium);
      const found = await explored({ target, command, only, targetOption: 'MISTAKE=pays-again' });
      expect([found.verdict, found.journeys.length], found.summary).toEqual(['invalid', 4]);
      expect(found.endings).toMatchObject([
        { kind: 'doubled', command: expect.stringContaining(`--only '${paying}: `) },
      ]);
      expect(found.notices).toContain(`these tests write nothing, and are left out: ${reading}`);
    });

    it.runIf(isThere)('has no ending once that is repaired, and one test is learned alone', async () => {
      vi.stubEnv('CHROMIUM', chromium);
      const { verdict, summary, endings, journeys } = await explored({ target, command, only: `${paying}: lost-re` });
      expect([verdict, endings, journeys.length], summary).toEqual(['valid', [], 1]);
    });
  });
});
