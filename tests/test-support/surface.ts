/** All names that a built version of the package offers to its users. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { execa } from 'execa';
import ts from 'typescript';

interface Manifest {
  readonly bin: { readonly harness: string };
  readonly exports: Readonly<Record<string, { readonly types?: string }>>;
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

/** Such as `test --nemesis`, `nemeses kill:count` and `./target defineTarget`. */
export async function surfaceOf(root: string): Promise<readonly string[]> {
  const harness = harnessOf(root, root);
  const names = [...exportsOf(root)];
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

/** The declarations have both the values and the types. */
function exportsOf(root: string): readonly string[] {
  const entries = Object.entries(manifestOf(root).exports).flatMap(([entry, { types }]) =>
    types === undefined ? [] : { entry, file: path.join(root, types) },
  );
  const program = ts.createProgram(
    entries.map(({ file }) => file),
    { module: ts.ModuleKind.NodeNext, skipLibCheck: true },
  );
  const checker = program.getTypeChecker();
  return entries.flatMap(({ entry, file }) => {
    const module = checker.getSymbolAtLocation(program.getSourceFile(file) as ts.SourceFile) as ts.Symbol;
    return checker.getExportsOfModule(module).map(({ name }) => `${entry} ${name}`);
  });
}
