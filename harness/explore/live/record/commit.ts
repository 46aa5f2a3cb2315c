import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

const gitMs = 5000;

/** The commit that is checked out in the working directory. `undefined`: there is no git, or no repository. */
export function currentCommit(): Promise<string | undefined> {
  return promisify(execFile)('git', ['rev-parse', '--verify', 'HEAD'], { timeout: gitMs }).then(
    ({ stdout }) => stdout.trim(),
    () => undefined,
  );
}
