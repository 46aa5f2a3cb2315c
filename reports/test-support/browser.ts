/** Finds and starts Chromium for tests of HTML pages. */

import { existsSync } from 'node:fs';
import { type Browser, chromium, type Page } from 'playwright-core';
import { lacking } from '../../tests/test-support/needs.ts';

const candidates = ['/usr/bin/chromium', '/usr/bin/chromium-browser', '/usr/bin/google-chrome'];

export function findBrowser(): string | undefined {
  const found = [process.env['CHROMIUM_PATH'] ?? '', ...candidates].find((path) => path !== '' && existsSync(path));
  if (found === undefined) lacking('tests of reports in a browser', 'apt-get install chromium, or set CHROMIUM_PATH');
  return found;
}

export function launchBrowser(executablePath: string): Promise<Browser> {
  const quiet = [
    '--disable-gpu',
    '--disable-quic',
    '--no-first-run',
    '--disable-background-networking',
    '--disable-component-update',
    '--disable-sync',
  ];
  return chromium.launch({ executablePath, args: ['--headless', '--no-sandbox', ...quiet] });
}

/** The labels of graphs over time that lie on another label, on a graph, or on the mark of a fault. */
export function coveredLabels(page: Page): Promise<readonly string[]> {
  return page.locator('.lane').evaluateAll((lanes) =>
    lanes.flatMap((lane) => {
      const boxes = [...lane.querySelectorAll('text, svg.time, canvas, .onset')].map((element) => ({
        text: element.tagName === 'text' ? element.textContent : '',
        // The box of a graph is that of its frame, wherever its marks are.
        box: (element.tagName === 'svg' ? element.parentElement : element).getBoundingClientRect(),
      }));
      return boxes.flatMap(({ text, box: a }) => {
        const covers = ({ box: b }: (typeof boxes)[number]): boolean =>
          a !== b && a.left < b.right && b.left < a.right && a.top + 1 < b.bottom && b.top + 1 < a.bottom;
        return text !== '' && boxes.some(covers) ? `${lane.firstChild.textContent}: ${text}` : [];
      });
    }),
  );
}
