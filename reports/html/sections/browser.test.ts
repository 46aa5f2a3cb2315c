/** The report of a plan in several lanes, mostly on a phone. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { joinedLanes } from '../../../harness/commands/test/parts/test-support/joined-lanes.ts';
import { loadProofs } from '../../../harness/registry.ts';
import { barriersIn } from '../../test-support/accessible.ts';
import { coveredLabels, findBrowser, launchBrowser } from '../../test-support/browser.ts';
import { collectingOutput } from '../../test-support/small.ts';
import { createHtmlReporter } from '../index.ts';

const executable = findBrowser();

describe.skipIf(executable === undefined)('the report of several lanes in a browser', () => {
  let browser: Browser;
  let directory: string;

  beforeAll(async () => {
    directory = await mkdtemp(path.join(tmpdir(), 'report-'));
    await createHtmlReporter(await loadProofs(), {}).report(await joinedLanes(), collectingOutput(directory));
    browser = await launchBrowser(executable ?? '');
  });
  afterAll(async () => {
    await browser?.close();
    await rm(directory, { recursive: true });
  });

  async function open(width = 390): Promise<Page> {
    const page = await browser.newPage({ viewport: { width, height: 844 }, hasTouch: true, bypassCSP: true });
    onTestFinished(() => page.close());
    await page.goto(pathToFileURL(path.join(directory, 'report.html')).href);
    await page.waitForSelector('html[data-operations]', { state: 'attached' });
    return page;
  }

  it('leads from each proof to what shows it, and has a heading for what was not tested', async () => {
    const page = await open();
    const reached = [];
    for (const link of await page.locator('.four-proofs a').all()) {
      await link.click();
      reached.push(await page.locator(':target').getAttribute('id'));
    }
    expect(reached).toEqual(['takeover', 'coverage', 'links', 'signals']);
    const below = await page.locator(':is(h2, h3):has-text("What wasn’t tested") + *').allTextContents();
    expect(below).toEqual([expect.stringContaining('Not compared: carts'), expect.stringContaining('it reads')]);
  });

  it('has a row for each kind of fault, with the signal that the first screen names', async () => {
    const page = await open();
    const rows = await page.locator('#signals tbody tr:visible').allInnerTexts();
    const named = rows.map((row) => row.split(/[\t\n]/));
    expect(named.map(([kind]) => kind).sort()).toEqual([
      'double-click',
      'kill',
      'lost-response',
      'pause-leader',
      'retry-storm',
    ]);
    const winners = named.flatMap(([kind, signal]) => (signal === 'no alarm' ? [] : `${signal} for ${kind}`));
    expect(winners).toContain('takeovers_total for kill');
    expect(await page.locator('.four-proofs dd').last().innerText()).toContain(`First: ${winners.join('; ')}.`);
    expect(rows.join()).toContain('Errors on api → store-19');
    expect(await page.locator('#signals details .plot[role="img"]').count()).toBe(21);
  });

  it('folds the takeovers', async () => {
    const page = await open();
    expect(await page.locator('#checkers').innerText()).not.toContain('Takeover proven');
    expect(await page.locator('.pauses > details:visible').count()).toBe(4);
    await page.locator('.checker summary', { hasText: 'efficacy' }).click();
    expect(await page.locator('p:visible', { hasText: /^Takeover proven/ }).count()).toBe(7);
  });

  it.each([390, 800, 1280])('has no barriers at %i pixels, and no label covers another or a graph', async (width) => {
    const page = await open(width);
    await page.evaluate(`dispatchEvent(new Event('beforeprint'))`);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width);
    expect(await coveredLabels(page)).toEqual([]);
    if (width === 390) expect(await barriersIn(page)).toEqual([]);
  });

  it('keeps the names of the rows of a wide table in view', async () => {
    const page = await open();
    const name = page.locator('#cost tbody th').first();
    const before = (await name.boundingBox())?.x;
    const scrolled = await page.locator('#cost .scroll').evaluate((frame) => {
      frame.scrollLeft = 1000;
      return frame.scrollLeft;
    });
    expect([scrolled > 100, (await name.boundingBox())?.x]).toEqual([true, before]);
  });

  it('marks a fault of 2 ms, zooms in at a tap on it, and lists the operation that it has met', async () => {
    const page = await open();
    const mark = page.locator('#lanes .onset[data-a="25.005"]');
    expect((await mark.boundingBox())?.width).toBeGreaterThanOrEqual(2);
    await mark.tap();
    await expect.poll(() => page.locator('#when').textContent()).toBe('1 operation met lost-response on api->store-13');
    expect(await page.locator('#ops').innerText()).toMatch(/^25\.000 s\tread\torder-500\t.*unknown\s*$/);
    expect(await page.locator('#fault option:checked').textContent()).toContain('lost-response');
    await page.reload();
    await expect.poll(() => page.locator('#when').textContent()).toMatch(/^1 operation met/);
  });

  it('lists the operations of a long fault, and not those before it, and says if a fault has met none', async () => {
    const page = await open(1280);
    await page.locator('#lanes .hatch[data-a="30.000"]').click({ force: true });
    await expect.poll(() => page.locator('#when').textContent()).toMatch(/^81 operations met pause-leader/);
    expect(await page.locator('#ops td').first().textContent()).toBe('30.000 s');
    await page.keyboard.press('Escape');
    await expect.poll(() => page.locator('#moment').isVisible()).toBe(false);
    await page.locator('#lanes .onset[data-a="50.035"]').click();
    await expect.poll(() => page.locator('#when').textContent()).toMatch(/^No operation was under way during double/);
  });
});
