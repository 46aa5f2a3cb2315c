/**
 * Reads the list of seeded bugs of the reference pipeline. The harness never imports code of the pipeline, because the
 * system under test must not run inside the test. So a separate process imports the list and prints it.
 */
import path from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { z } from 'zod';
import type { BugEntry } from '../config/index.ts';

const bugsSchema = z.array(
  z.object({
    name: z.string(),
    description: z.string(),
    nemesis: z.string(),
    workload: z.string(),
    settings: z.record(z.string(), z.string()).exactOptional(),
    caughtBy: z.string(),
  }),
);

/** It takes a quarter of a second. On a machine that is very busy it once took more than ten. */
const deadlineMs = 60_000;

/** Returns the URL of the compiled list, even if this file itself runs from source. */
function bugListUrl(): string {
  const here = path.dirname(fileURLToPath(import.meta.url));
  const root = path.resolve(here, '../..');
  return pathToFileURL(
    path.join(path.basename(root) === 'dist' ? root : path.join(root, 'dist'), 'target-pipeline/bugs/index.js'),
  ).href;
}

export async function readSeededBugs(): Promise<readonly BugEntry[]> {
  const script = `import { bugs } from ${JSON.stringify(bugListUrl())}; process.stdout.write(JSON.stringify(bugs));`;
  // A Ctrl-C reaches the whole process group. This process is detached from it, so that it can finish while the harness
  // handles the signal.
  const options = { timeout: deadlineMs, detached: true };
  const { stdout } = await execa(process.execPath, ['--input-type=module', '--eval', script], options);
  return bugsSchema.parse(JSON.parse(stdout));
}
