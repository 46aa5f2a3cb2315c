import { createRequire } from 'node:module';
import path from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { temporaryDirectory } from '../../../../tests/test-support/whole-run.ts';
import { withoutWebServers } from './playwright-wrapper.ts';

it('keeps the base URL that Playwright takes from the port of a webServer', () => {
  const folder = temporaryDirectory();
  onTestFinished(folder.remove);
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv('PLAYWRIGHT_TEST_BASE_URL', '');
  withoutWebServers(folder.path, 'all');
  const { wrap } = createRequire(import.meta.url)(path.join(folder.path, 'preload.cjs'));
  const wrapped = wrap({ webServer: { command: 'npm start', port: 4173 } }, '/shop/playwright.config.js');
  expect([wrapped.webServer, process.env['PLAYWRIGHT_TEST_BASE_URL']]).toEqual([[], 'http://localhost:4173']);
});
