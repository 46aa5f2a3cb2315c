/**
 * Times a whole plan with default flags beside another build, and says how busy the cores were. It needs PostgreSQL
 * and curl. It runs the repaired examples/payouts, and a further project that has an `order.sh` and its packages.
 *
 * Try it: npm run bench:plan -- <a built checkout of the last release> [<a further project>]
 */
import { spawnSync } from 'node:child_process';
import { chmodSync, cpSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { cpus, tmpdir } from 'node:os';
import path from 'node:path';
import { repairPayouts } from '../tests/test-support/repair-payouts.ts';

const root = path.resolve(import.meta.dirname, '..');
const [peer = root, project] = process.argv.slice(2).map((given) => path.resolve(given));

function ticks(): { readonly idle: number; readonly all: number } {
  const times = cpus().map((cpu) => cpu.times);
  const sum = (numbers: readonly number[]): number => numbers.reduce((total, one) => total + one, 0);
  return { idle: sum(times.map(({ idle }) => idle)), all: sum(times.flatMap((one) => Object.values(one))) };
}

function secondsOf(folder: string, checkout: string): number {
  const words = [path.join(checkout, 'dist/harness/cli/main.js'), 'test', '--nemesis', 'all', '--', 'sh', 'order.sh'];
  const [beganAt, before] = [performance.now(), ticks()];
  const { status, stdout, stderr } = spawnSync(process.execPath, words, { cwd: folder, encoding: 'utf8' });
  const [seconds, after] = [(performance.now() - beganAt) / 1000, ticks()];
  // An earlier build may have a question, which takes no time.
  if (status !== 0 && (checkout === root || status !== 2))
    throw new Error(`the plan was not valid:\n${stdout || stderr}`);
  const busy = Math.round(100 * (1 - (after.idle - before.idle) / (after.all - before.all)));
  console.log(`  ${checkout === root ? 'this' : 'other'} build: ${seconds.toFixed(0)} s, cores ${busy} % busy`);
  return seconds;
}

function compare(source: string, prepare?: (folder: string) => void): void {
  const folder = mkdtempSync(path.join(tmpdir(), 'seamproof-plan-'));
  try {
    cpSync(source, folder, { recursive: true, verbatimSymlinks: true });
    // Under root, nodes run as an unprivileged user.
    chmodSync(folder, 0o755);
    prepare?.(folder);
    console.log(path.basename(source));
    const own = secondsOf(folder, root);
    console.log(`  ratio: ${(own / secondsOf(folder, peer)).toFixed(2)}`);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

compare(path.join(root, 'examples/payouts'), (folder) => {
  symlinkSync(path.join(root, 'node_modules'), path.join(folder, 'node_modules'));
  repairPayouts(folder);
});
if (project !== undefined) compare(project);
