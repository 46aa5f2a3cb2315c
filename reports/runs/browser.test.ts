import { appendFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { type RunsServer, serveRuns } from '../../harness/cli/serve/server.ts';
import { storeRun } from '../../harness/commands/test/parts/test-support/joined-lanes.ts';
import { loadRules, registry } from '../../harness/registry.ts';
import { createHtmlReporter } from '../html/index.ts';
import { barriersIn } from '../test-support/accessible.ts';
import { coveredLabels, findBrowser, launchBrowser } from '../test-support/browser.ts';
import { firstLane, secondLane } from '../test-support/lanes.ts';
import { collectingOutput, hostile, smallInput, smallResult } from '../test-support/small.ts';
import { runEntry } from './entry.ts';

const executable = findBrowser();
const rules = await loadRules();

describe.skipIf(executable === undefined)('the page of runs in a browser', () => {
  let browser: Browser;
  let directory: string;
  let server: RunsServer;

  const write = (id: string, name: string, text: string): void => {
    mkdirSync(path.join(directory, id), { recursive: true });
    writeFileSync(path.join(directory, id, name), text);
  };

  beforeAll(async () => {
    directory = mkdtempSync(path.join(tmpdir(), 'runs-'));
    for (let minute = 1; minute <= 6; minute += 1) {
      const verdict = minute % 3 === 0 ? 'invalid' : 'valid';
      const checkers = {
        shop: smallResult({ verdict, summary: `Order ${minute} ${verdict === 'valid' ? 'is there' : hostile}.` }),
      };
      const run = {
        startedAtIso: `2026-12-21T11:0${minute}:00.000Z`,
        seed: 100 + minute,
        nemeses: [minute < 4 ? 'kill' : 'pause'],
      };
      const id = `shop/2026-12-21T11-0${minute}-00-000Z`;
      write(id, 'run.json', '{}');
      write(id, 'summary.json', JSON.stringify(runEntry(smallInput(checkers, { run }), rules)));
      write(id, 'report.html', '<h1>the report</h1>');
    }
    server = await serveRuns(directory, 0, registry);
    browser = await launchBrowser(executable ?? '');
  });
  afterAll(async () => {
    await browser?.close();
    await server?.close();
    rmSync(directory, { recursive: true });
  });

  async function open(
    options: BrowserContextOptions = {},
  ): Promise<{ readonly page: Page; readonly problems: readonly string[] }> {
    const context = await browser.newContext({ viewport: { width: 1280, height: 900 }, ...options });
    const page = await context.newPage();
    const problems: string[] = [];
    page.on('console', (message) => problems.push(message.text()));
    page.on('pageerror', (error) => problems.push(String(error)));
    page.on('dialog', (dialog) => problems.push(dialog.message()));
    await page.goto(server.url);
    return { page, problems };
  }
  const shown = (page: Page): Promise<number> => page.locator('#runs > li:visible').count();

  it.each([
    { width: 1280, colorScheme: 'light' },
    { width: 390, colorScheme: 'dark' },
  ] as const)('has no errors and no barriers at $width pixels, $colorScheme', async ({ width, colorScheme }) => {
    const { page, problems } = await open({ viewport: { width, height: 844 }, colorScheme, bypassCSP: true });
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width);
    expect(await barriersIn(page)).toEqual([]);
    expect(problems).toEqual([]);
    await page.context().close();
  });

  it('finds runs by words and by verdict', async () => {
    const { page } = await open();
    expect(await shown(page)).toBe(6);
    await page.getByRole('button', { name: /^Invalid/ }).click();
    expect(await shown(page)).toBe(2);
    await page.getByRole('searchbox').fill('pause 106');
    expect(await shown(page)).toBe(1);
    await page.getByRole('searchbox').fill('nothing like this');
    expect(await page.getByText('No run matches.').isVisible()).toBe(true);
    await page.context().close();
  });

  it('compares the two runs that were chosen last, and leads to a report', async () => {
    const { page } = await open();
    const runs = page.locator('#runs > li');
    for (const position of [0, 1, 2]) {
      await runs.nth(position).locator('summary').click();
      await runs.nth(position).getByRole('button', { name: 'Compare' }).click();
    }
    expect(await page.locator('#compared tr.differs', { hasText: 'Seed' }).textContent()).toBe('Seed105104');
    expect(await page.getByRole('link', { name: 'Compare their graphs' }).getAttribute('href')).toMatch(
      /^\/compare\?run=shop%2F/,
    );
    await runs.nth(1).getByRole('link').first().click();
    await page.getByRole('heading', { name: 'the report' }).waitFor();
    await page.context().close();
  });

  it('has the same controls and the same runs after Back', async () => {
    const { page } = await open();
    await page.getByRole('button', { name: /^Valid/ }).click();
    await page.getByRole('searchbox').fill('pause');
    await page.getByRole('combobox').selectOption('violations');
    const state = async () => [
      await page.locator('[aria-pressed="true"]').textContent(),
      await page.getByRole('searchbox').inputValue(),
      await page.getByRole('combobox').inputValue(),
      await page.locator('.trend svg.plot').innerHTML(),
      await shown(page),
    ];
    const before = await state();
    await page.locator('#runs > li:visible .say a').first().click();
    await page.getByRole('heading', { name: 'the report' }).waitFor();
    await page.goBack();
    expect([before.at(-1), await state()]).toEqual([2, before]);
    await page.context().close();
  });

  it('leads back from a report and a comparison, shows the faults of each run, and names a missing file', async () => {
    const ids = ['plan/2026-12-21T10-00-00-000Z', 'plan/2026-12-21T10-01-00-000Z'] as const;
    onTestFinished(() => rmSync(path.join(directory, 'plan'), { recursive: true }));
    for (const [at, evidence] of [firstLane(), secondLane()].entries()) {
      const run = await storeRun(
        { ...smallInput({ a: smallResult() }), evidence },
        path.join(directory, ids[at] ?? ''),
      );
      await createHtmlReporter([], rules).report(run, collectingOutput(run.run.runDirectory));
    }
    const { page, problems } = await open({ viewport: { width: 390, height: 844 } });
    const comesBack = async (): Promise<void> => {
      await page.getByRole('link', { name: 'All runs' }).click();
      await page.getByRole('heading', { name: 'Runs' }).waitFor();
    };
    await page.goto(`${server.url}files/${ids[0]}/report.html`);
    await comesBack();
    const comparison = `${server.url}compare?run=${ids[0]}&run=${ids[1]}`;
    await page.goto(comparison);
    const rows = await page.locator('.lane', { hasText: 'Faults of' }).all();
    expect(await Promise.all(rows.map((row) => row.locator('.hatch').count()))).toEqual([7, 8]);
    expect([await page.locator('.tint').count(), await coveredLabels(page), problems]).toEqual([0, [], []]);
    await comesBack();
    rmSync(path.join(directory, ids[1], 'history.jsonl'));
    expect((await page.goto(comparison))?.status()).toBe(422);
    expect(await page.locator('main').innerText()).toContain('history.jsonl is missing');
    await comesBack();
    await page.context().close();
  });

  it('draws another figure of the trend', async () => {
    const { page } = await open();
    const heights = () =>
      page.locator('.bar-of-run').evaluateAll((bars) => bars.map((bar) => bar.getAttribute('height')));
    const before = await heights();
    await page.getByRole('combobox').selectOption('violations');
    expect(await heights()).not.toEqual(before);
    await page.context().close();
  });

  it('lists all runs without JavaScript, and no control', async () => {
    const { page } = await open({ javaScriptEnabled: false });
    expect(await shown(page)).toBe(6);
    expect(await page.locator('button:visible, input:visible, select:visible').count()).toBe(0);
    await page.context().close();
  });

  it('follows a run under way, and shows its report when it has ended', async () => {
    const id = 'shop/2026-12-21T12-00-00-000Z';
    write(id, 'begun.json', '{}');
    write(id, 'schedule.json', '{"warmUpMs": 1000, "cleanBeforeMs": 1000, "faultsMs": 0, "cleanAfterMs": 0}');
    write(id, 'history.jsonl', '{"index":0,"time":1000000000,"process":0,"type":"invoke","f":"read","value":null}\n');
    const { page, problems } = await open({ viewport: { width: 390, height: 844 }, bypassCSP: true });
    await page.getByText(/^0 ms of 2\.0 s · no fault now/).waitFor();
    const fault = { index: 1, time: 2e9, process: 'nemesis', type: 'info', f: 'kill' };
    const line = JSON.stringify({ ...fault, value: { fault: 'kill-1', phase: 'inject' } });
    appendFileSync(path.join(directory, id, 'history.jsonl'), `${line}\n`);
    await page.getByText(/^1\.0 s of 2\.0 s · now: kill-1/).waitFor();
    expect(await page.locator('.progress .done').getAttribute('style')).toBe('width: 50%;');
    write(id, 'attempts.jsonl', '');
    write(`${id}/lane-2/latest`, 'begun.json', '{}');
    await page.getByText(/^First lane: 1\.0 s · now: kill-1/).waitFor();
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);
    expect([await barriersIn(page), problems]).toEqual([[], []]);
    write(id, 'report.html', '<h1>it has ended</h1>');
    write(id, 'summary.json', JSON.stringify(runEntry(smallInput({ a: smallResult() }), rules)));
    write(id, 'run.json', '{}');
    await page.getByRole('heading', { name: 'it has ended' }).waitFor();
    expect(server.hasServedReport()).toBe(true);
    await page.context().close();
    rmSync(path.join(directory, id), { recursive: true });
  });
});
