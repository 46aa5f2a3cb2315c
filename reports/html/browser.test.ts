import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { loadProofs, loadRules } from '../../harness/registry.ts';
import { barriersIn } from '../test-support/accessible.ts';
import { coveredLabels, findBrowser, launchBrowser } from '../test-support/browser.ts';
import { chargedTwice } from '../test-support/checkout.ts';
import { fixtureInput } from '../test-support/fixture.ts';
import { collectingOutput, hostile } from '../test-support/small.ts';
import type { ReportInput } from '../types.ts';
import { createHtmlReporter } from './index.ts';

const executable = findBrowser();
const fixture = { seed: 1, outcome: 'invalid', seconds: 60, ratePerSecond: 60 } as const;

interface Opened {
  readonly page: Page;
  /** Console messages, uncaught errors and policy violations (Chromium reports those on the console). */
  readonly problems: readonly string[];
  /** The URLs that the page requested, apart from its own. */
  readonly requests: readonly string[];
}

describe.skipIf(executable === undefined)('the HTML report in a browser', () => {
  let browser: Browser;
  let directory: string;
  let address: string;

  beforeAll(async () => {
    directory = await mkdtemp(path.join(tmpdir(), 'report-'));
    address = pathToFileURL(path.join(directory, 'report.html')).href;
    await createHtmlReporter(await loadProofs(), await loadRules()).report(
      withHostileEvidence(fixtureInput(fixture)),
      collectingOutput(directory),
    );
    browser = await launchBrowser(executable ?? '');
  });
  afterAll(async () => {
    await browser?.close();
    await rm(directory, { recursive: true });
  });

  async function open(options: BrowserContextOptions = {}, hash = ''): Promise<Opened> {
    const context = await browser.newContext({ viewport: { width: 1280, height: 900 }, ...options });
    const page = await context.newPage();
    const problems: string[] = [];
    const requests: string[] = [];
    page.on('console', (message) => problems.push(message.text()));
    page.on('pageerror', (error) => problems.push(String(error)));
    page.on('dialog', (dialog) => problems.push(`dialog: ${dialog.message()}`));
    page.on('request', (request) => void (request.url().startsWith(address) || requests.push(request.url())));
    await page.goto(address + hash);
    if (options.javaScriptEnabled !== false) await page.waitForSelector('html[data-operations]', { state: 'attached' });
    return { page, problems, requests };
  }

  const rowsOfMoment = (page: Page) => page.locator('#ops tr');
  const isShown = (page: Page) => page.locator('#moment').isVisible();

  it('fits a story on a phone, and opens its folded rows', async () => {
    const input = chargedTwice('invalid', 'a-long-name'.repeat(8));
    const { runDirectory } = input.run;
    await createHtmlReporter([], await loadRules()).report(input, collectingOutput(runDirectory));
    const page = await browser.newPage({ viewport: { width: 390, height: 844 }, bypassCSP: true });
    await page.goto(pathToFileURL(path.join(runDirectory, 'report.html')).href);
    await page.getByText('INSERT orders and 1 more').click();
    expect(await page.getByText('SELECT carts').isVisible()).toBe(true);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);
    expect(await barriersIn(page)).toEqual([]);
  });

  it('fits a long run with many faults on a phone, and keeps its times apart', async () => {
    const input = fixtureInput({ ...fixture, seconds: 420, ratePerSecond: 2 });
    const [first] = input.evidence.faults;
    const faults = Array.from({ length: 20 }, (_, at) => ({
      ...first,
      id: `fault-${at}`,
      targets: ['a node with a long name '.repeat(4)],
    }));
    const folder = await mkdtemp(path.join(directory, 'long-'));
    const long = { ...input, evidence: { ...input.evidence, faults } } as ReportInput;
    await createHtmlReporter(await loadProofs(), await loadRules()).report(long, collectingOutput(folder));
    const page = await browser.newPage({ viewport: { width: 390, height: 844 } });
    await page.goto(pathToFileURL(path.join(folder, 'report.html')).href);
    await page.waitForSelector('#fault');
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);
    const times = await page
      .locator('#lanes .axis text:visible')
      .evaluateAll((all) => all.map((one) => one.getBoundingClientRect().toJSON()));
    expect(times.length).toBeGreaterThan(2);
    expect(times.filter(({ left }, at) => left < (times[at - 1]?.right ?? 0))).toEqual([]);
    await page.close();
  });

  it.each([
    { width: 1280, colorScheme: 'light' },
    { width: 1280, colorScheme: 'dark' },
    { width: 390, colorScheme: 'light' },
    { width: 390, colorScheme: 'dark' },
  ] as const)(
    'opens from disk at $width pixels, $colorScheme, without errors, requests or barriers',
    async ({ width, colorScheme }) => {
      const { page, problems, requests } = await open({
        viewport: { width, height: 844 },
        colorScheme,
        bypassCSP: true,
      });
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width);
      const graphs = await page
        .locator('#lanes .lane > .plot, #lanes .lane > canvas:not([hidden])')
        .evaluateAll((all) => all.map((one) => one.getBoundingClientRect().x));
      expect(new Set(graphs).size, 'all lanes share one time axis').toBe(1);
      expect(await barriersIn(page)).toEqual([]);
      expect(problems).toEqual([]);
      expect(requests).toEqual([]);
      expect(await page.locator('#clients canvas').isVisible()).toBe(true);
      await page.context().close();
    },
  );

  it('keeps the labels of the latency off its dots, also when zoomed', async () => {
    const { page } = await open({ viewport: { width: 390, height: 844 } }, '#t=14-30');
    expect(await page.locator('#lanes text').allTextContents()).toContain('100 ms');
    expect(await coveredLabels(page)).toEqual([]);
    await page.context().close();
  });

  it('does not run scripts that are not its own, and shows hostile evidence as text', async () => {
    const { page, problems } = await open();
    expect(await page.locator('img').count()).toBe(0);
    expect(await page.locator('script').count()).toBe(2);
    expect(await page.locator('.claim', { hasText: '</script><script>alert(1)</script>' }).count()).toBeGreaterThan(0);
    expect(problems).toEqual([]);
    await page.addScriptTag({ content: 'window.smuggled = true' }).catch(() => undefined);
    expect(await page.evaluate('"smuggled" in window')).toBe(false);
    expect(problems.join('\n')).toContain('Content Security Policy');
    await page.context().close();
  });

  it('shows without JavaScript what broke, when, its picture, the graphs and the figures, but no control', async () => {
    const { page } = await open({ javaScriptEnabled: false });
    for (const text of [
      'during pause-leader on order-1',
      'accepts it',
      'What did the faults cost?',
      'Clean, before faults',
    ])
      expect(await page.getByText(text).first().isVisible(), text).toBe(true);
    expect(await page.locator('#lanes path.served').first().isVisible()).toBe(true);
    expect(await page.locator('button:visible, select:visible').count()).toBe(0);
    await page.context().close();
  });

  it('leads from a violation to its operations, and the address keeps the moment', async () => {
    const { page } = await open();
    expect(await isShown(page)).toBe(false);
    await page
      .getByRole('link', { name: /Show the moment/ })
      .first()
      .click();
    await expect.poll(() => rowsOfMoment(page).count()).toBeGreaterThan(3);
    expect(await page.locator('#when').textContent()).toMatch(/^\d+ operations from [\d.]+ s to [\d.]+ s/);
    const { hash } = new URL(page.url());
    expect(hash).toMatch(/^#t=[\d.]+-[\d.]+$/);
    const shared = await open({}, hash);
    await expect.poll(() => shared.page.locator('#when').textContent()).toBe(await page.locator('#when').textContent());
    await shared.page.context().close();
    await page.context().close();
  });

  it('zooms every lane to a fault, and back to the whole run', async () => {
    const { page } = await open();
    const places = () =>
      page
        .locator('#lanes rect.hatch, #lanes svg.time')
        .evaluateAll((all) => all.map((one) => one.outerHTML.slice(0, 200)));
    const before = await places();
    const fault = page.getByRole('button', { name: /^pause-leader/ }).first();
    await fault.click();
    await expect.poll(() => fault.getAttribute('aria-pressed')).toBe('true');
    const zoomed = await places();
    expect(zoomed.every((one, position) => one !== before[position])).toBe(true);
    await page.getByRole('button', { name: 'Whole run' }).click();
    await expect.poll(() => isShown(page)).toBe(false);
    await page.context().close();
  });

  it('can be used with the keyboard alone', async () => {
    const { page } = await open();
    await page.keyboard.press('Tab');
    expect(await page.evaluate('document.activeElement.textContent')).toBe('Skip to the report');
    await page.getByRole('button', { name: 'Worst violation' }).focus();
    await page.keyboard.press('Enter');
    await expect.poll(() => isShown(page)).toBe(true);
    const time = () => page.locator('#when').textContent();
    for (const key of ['+', 'ArrowLeft', 'ArrowRight', '-']) {
      const before = await time();
      await page.keyboard.press(key);
      await expect.poll(time, { message: key }).not.toBe(before);
    }
    await page.keyboard.press('Escape');
    await expect.poll(() => isShown(page)).toBe(false);
    await page.context().close();
  });

  it('says under the pointer what happened at that moment, and a drag selects a time', async () => {
    const { page } = await open();
    const load = page.locator('#lanes svg', { has: page.locator('path.served') }).first();
    await load.scrollIntoViewIfNeeded();
    const { x, y, width } = (await load.boundingBox()) ?? { x: 0, y: 0, width: 0 };
    await page.mouse.move(x + width / 2, y + 20);
    await expect.poll(() => page.locator('#now').textContent()).toMatch(/^[\d.]+ s: .*, \d+ served and \d+ not/);
    await page.mouse.down();
    await page.mouse.move(x + width * 0.6, y + 20, { steps: 3 });
    await page.mouse.up();
    await expect.poll(() => rowsOfMoment(page).count()).toBeGreaterThan(3);
    // Keys are packed as steps from one to the next, so a mistake would show the key of another operation.
    const orders = (await rowsOfMoment(page).allInnerTexts())
      .map((row) => row.split('\t'))
      .filter(([, f]) => f === 'place-order');
    const { history } = fixtureInput(fixture).evidence;
    expect(orders.length).toBeGreaterThan(0);
    for (const [at = '', , key] of orders) {
      const near = history.filter(
        ({ type, time, intended = time }) =>
          type === 'invoke' && Math.abs(intended / 1e9 - Number.parseFloat(at)) < 0.002,
      );
      expect(near.map((invocation) => invocation.key)).toContain(key);
    }
    await page.context().close();
  });

  it('unfolds its evidence before it is printed', async () => {
    const { page } = await open();
    const closed = page.locator('details:not([open])');
    expect(await closed.count()).toBeGreaterThan(0);
    await page.evaluate(`dispatchEvent(new Event('beforeprint'))`);
    expect(await closed.count()).toBe(0);
    await page.context().close();
  });
});

function withHostileEvidence(input: ReportInput): ReportInput {
  const result = {
    verdict: 'invalid',
    question: hostile,
    summary: hostile,
    examined: { [hostile]: 1 },
    evidence: [
      {
        kind: 'violation',
        summary: hostile,
        logLines: [{ node: hostile, line: hostile }],
        data: { [hostile]: hostile, clause: hostile },
      },
    ],
  } as const;
  const history = input.evidence.history.map((operation) =>
    operation.f === 'cancel-order' ? { ...operation, f: hostile } : operation,
  );
  return {
    run: { ...input.run, name: hostile, target: hostile, versions: { [hostile]: hostile } },
    evidence: { ...input.evidence, history },
    verdict: { ...input.verdict, checkers: { ...input.verdict.checkers, [hostile]: result } },
  };
}
