/**
 * Measures `--changed` beside the whole plan, on a marketplace with twenty tests, and what ten times as many tests
 * cost. It needs PostgreSQL and pytest.
 *
 * Try it: npm run bench:gate; only the rows with one of some texts in their name: npm run bench:gate -- handler
 */
import { readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { type ExploreOptions, explore } from 'seamproof';
import type { Exploration } from '../core/evidence/exploration.ts';
import { changes, command, makeProject } from './gate/project.ts';

type Change = keyof typeof changes;

const wanted = process.argv.slice(2);
const home = process.cwd();

async function measure(change: Change | undefined, options: ExploreOptions, copies = 1): Promise<object> {
  const folder = makeProject(change);
  process.chdir(folder);
  process.env['COPIES'] = String(copies);
  try {
    const beganAt = performance.now();
    const { verdict, summary, runDirectory } = await explore({ command, horizon: 2, ...options });
    const seconds = Math.round((performance.now() - beganAt) / 1000);
    const file = path.join(runDirectory, 'exploration.json');
    const { trials, journeys, lanes = 1, phasesMs } = JSON.parse(readFileSync(file, 'utf8')) as Exploration;
    console.log(`  ${summary}\n  phases of the first lane, in ms: ${JSON.stringify(phasesMs)}`);
    const made = trials.filter(({ status }) => status === 'made').length;
    return { verdict, seconds, 'tests learned': journeys.length, trials: made, lanes };
  } finally {
    process.chdir(home);
    rmSync(folder, { recursive: true });
  }
}

const cases: readonly (readonly [string, () => Promise<object>])[] = [
  ['the whole plan', () => measure(undefined, {})],
  ...(Object.keys(changes) as Change[]).map(
    (name) => [name, () => measure(name, { changed: 'main', failFast: true })] as const,
  ),
  ['200 tests', () => measure(undefined, {}, 10)],
];
const rows: Record<string, object> = {};
for (const [name, run] of cases.filter(([one]) => wanted.length === 0 || wanted.some((text) => one.includes(text)))) {
  console.log(`${name} …`);
  rows[name] = await run();
}
console.table(rows);
