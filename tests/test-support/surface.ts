/** All names that the command line of a built version offers to its users. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { execa } from 'execa';

interface Manifest {
  readonly bin: { readonly harness: string };
}

type Harness = (line: string) => Promise<{ exitCode?: number | undefined; stdout: string; stderr: string }>;

const manifestOf = (root: string): Manifest => JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8'));

export const harnessOf =
  (root: string, cwd: string): Harness =>
  (line) =>
    execa(process.execPath, [path.join(root, manifestOf(root).bin.harness), ...line.split(' ')], {
      cwd,
      reject: false,
      env: { NO_COLOR: '1' },
    });

/** Such as `test --nemesis` and `nemeses kill:count`. */
export async function surfaceOf(root: string): Promise<readonly string[]> {
  const harness = harnessOf(root, root);
  const names: string[] = [];
  const { stdout: help } = await harness('--help');
  const commands = /^Commands\n(.*?)\n\n/ms.exec(help)?.[1]?.match(/(?<=^ {2})[a-z]+/gm) ?? [];
  for (const command of commands) {
    // A sentence may name a flag of another command, as in "without --nemesis".
    const flags = (await harness(`${command} --help`)).stdout.match(/(?<! [a-z]+ )--[a-z][a-z-]+/g) ?? [];
    names.push(command, ...flags.map((flag) => `${command} ${flag}`));
  }
  for (const kind of /nemeses(?:,\s+[a-z]+)+/.exec(help)?.[0].split(/,\s+/) ?? []) {
    const listed: readonly { name: string; options?: object }[] = JSON.parse(
      (await harness(`list ${kind} --json`)).stdout,
    )[kind];
    for (const { name, options = {} } of listed)
      names.push(`${kind} ${name}`, ...Object.keys(options).map((option) => `${kind} ${name}:${option}`));
  }
  return names;
}
