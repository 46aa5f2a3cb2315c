/**
 * Keeps Playwright from starting the servers that the run has started. It gets a configuration that wraps the team's.
 * A script that Node.js preloads adds `--config`, so this also works behind `npm test` or a shell script.
 */
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { playwrightConfigs } from '../../../system/index.ts';

/** A JSON list of projects, which then run in place of what the command chooses. */
export const projectsVariable = 'SEAMPROOF_PLAYWRIGHT_PROJECTS';

const patienceVariable = 'SEAMPROOF_PLAYWRIGHT_PATIENCE';

/** Raises the time-outs of the configuration to these: that of a test, and those of one action or assertion. */
export const withTimeOuts = (testMs: number, stepMs: number): Readonly<Record<string, string>> => ({
  [patienceVariable]: JSON.stringify([testMs + stepMs, stepMs].map(Math.round)),
});

/** Writes the script into `folder`, and returns the variables that load it. `ports`: of the servers to leave out. */
export function withoutWebServers(folder: string, ports: readonly number[] | 'all'): { readonly NODE_OPTIONS: string } {
  const file = path.resolve(folder, 'preload.cjs');
  mkdirSync(folder, { recursive: true });
  copyFileSync(new URL('playwright-preload.cjs', import.meta.url), file);
  const settings = { ports, names: playwrightConfigs, projectsVariable, patienceVariable };
  writeFileSync(path.resolve(folder, 'preload.json'), JSON.stringify(settings));
  return { NODE_OPTIONS: `${process.env['NODE_OPTIONS'] ?? ''} --require ${JSON.stringify(file)}`.trim() };
}
