import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it, onTestFinished } from 'vitest';
import { barriersIn } from '../test-support/accessible.ts';
import { findBrowser, launchBrowser } from '../test-support/browser.ts';
import { fixtureInput } from '../test-support/fixture.ts';
import { hostile } from '../test-support/small.ts';
import { compareRun, comparisonHtml } from './index.ts';

describe('a comparison', () => {
  const executable = findBrowser();
  it.skipIf(executable === undefined).each(['light', 'dark'] as const)(
    'is drawn in a %s browser, on a desktop and a phone screen, without errors or messages',
    async (colorScheme) => {
      const directory = mkdtempSync(path.join(tmpdir(), 'seamproof-compare-'));
      const browser = await launchBrowser(executable ?? '');
      onTestFinished(async () => {
        await browser.close();
        rmSync(directory, { recursive: true });
      });
      const fixture = (seed: number, label: string, outcome: 'valid' | 'invalid') =>
        compareRun(label, fixtureInput({ seed, outcome, seconds: 60, ratePerSecond: 40 }), []);
      const runs = [
        fixture(1, 'lease=1s', 'valid'),
        fixture(2, `runs/one/${hostile}`, 'valid'),
        fixture(3, hostile, 'invalid'),
      ];
      const file = path.join(directory, 'compare.html');
      writeFileSync(file, await comparisonHtml({ lead: hostile, runs }));
      for (const viewport of [
        { width: 1280, height: 900 },
        { width: 390, height: 800 },
      ]) {
        const context = await browser.newContext({ viewport, colorScheme, bypassCSP: true });
        const page = await context.newPage();
        const messages: string[] = [];
        page.on('console', (message) => messages.push(message.text()));
        page.on('pageerror', (error) => messages.push(String(error)));
        page.on('dialog', (dialog) => messages.push(dialog.message()));
        await page.goto(pathToFileURL(file).href);
        expect(await barriersIn(page)).toEqual([]);
        expect(messages).toEqual([]);
        expect(await page.locator('h1').textContent()).toMatch(
          /^lease=1s and orders, 14 Mar 2026, 09:26 UTC are valid, .* is invalid$/,
        );
        expect(await page.locator('.lanes path.run2').count()).toBe(4);
        expect(
          await page.evaluate('document.documentElement.scrollWidth - document.documentElement.clientWidth'),
        ).toBeLessThanOrEqual(0);
        const shots = process.env['SCREENSHOTS'];
        if (shots !== undefined)
          await page.screenshot({
            path: path.join(shots, `compare-${colorScheme}-${viewport.width}.png`),
            fullPage: true,
          });
        await context.close();
      }
    },
  );
});
