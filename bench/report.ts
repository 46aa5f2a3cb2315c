/**
 * Measures how many frames a second Chromium draws while a report of 100,000 operations is scrolled and zoomed. The
 * page gets one input for each frame, so each frame has something new to draw.
 *
 * Try it: npm run bench:report
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { createHtmlReporter } from '../reports/html/index.ts';
import { findBrowser, launchBrowser } from '../reports/test-support/browser.ts';
import { fixtureInput } from '../reports/test-support/fixture.ts';
import { collectingOutput } from '../reports/test-support/small.ts';

const frames = 240;
const toFigure = "document.getElementById('lanes').scrollIntoView()";
const press = (key: string): string =>
  `document.body.dispatchEvent(new KeyboardEvent('keydown', { key: ${key}, bubbles: true }))`;

/** Code that runs in the page: `before` once, and `step` for each `frame`. */
const movements = {
  'scroll down and up': { before: 'scrollTo(0, 0)', step: `scrollBy(0, Math.floor(frame / 60) % 2 === 0 ? 40 : -40)` },
  'zoom in and out, from the whole run to 1/1024 of it': {
    before: toFigure,
    step: press("Math.floor(frame / 10) % 2 === 0 ? '+' : '-'"),
  },
  'move half of the run to and fro': {
    before: press("'+'"),
    step: press("frame % 2 === 0 ? 'ArrowLeft' : 'ArrowRight'"),
  },
};

const executable = findBrowser();
if (executable === undefined) throw new Error('this benchmark needs Chromium: install it, or set CHROMIUM_PATH');
const directory = await mkdtemp(path.join(tmpdir(), 'seamproof-report-'));
const browser = await launchBrowser(executable);
try {
  const input = fixtureInput({ seed: 1, outcome: 'invalid', seconds: 602, ratePerSecond: 168 });
  await createHtmlReporter([], {}).report(input, collectingOutput(directory));
  const page = await browser.newPage({ viewport: { width: 1280, height: 900 } });
  await page.goto(pathToFileURL(path.join(directory, 'report.html')).href);
  await page.waitForSelector('html[data-operations]', { state: 'attached' });
  const invoked = input.evidence.history.filter(({ type }) => type === 'invoke').length;
  console.log(`${invoked} operations, ${await page.getAttribute('html', 'data-operations')} of them in the page`);
  const rows = [];
  for (const [movement, { before, step }] of Object.entries(movements)) {
    const durationsMs = await page.evaluate<number[]>(`(async () => {
      const nextFrame = () => new Promise((resolve) => requestAnimationFrame(() => resolve(performance.now())));
      ${before};
      await nextFrame();
      const times = [await nextFrame()];
      for (let frame = 0; frame < ${frames}; frame += 1) {
        ${step};
        times.push(await nextFrame());
      }
      return times.slice(1).map((time, frame) => time - times[frame]);
    })()`);
    rows.push({
      movement,
      'frames a second': Math.round((frames * 1000) / durationsMs.reduce((sum, ms) => sum + ms, 0)),
      'slowest frame, ms': Math.round(Math.max(...durationsMs)),
    });
  }
  console.table(rows);
} finally {
  await browser.close();
  await rm(directory, { recursive: true });
}
