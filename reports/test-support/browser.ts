/** Finds and starts Chromium for tests of HTML pages. */

import { existsSync } from 'node:fs';
import { type Browser, chromium } from 'playwright-core';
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
