/** Places hooks for nodes that are processes of this machine. */
import { chmodSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { real } from '../../../core/util/paths.ts';
import type { RunDriver } from '../../../drivers/index.ts';
import type { TargetNode } from '../../system/index.ts';
import type { DeployOptions } from './options.ts';
import type { SpecOf } from './start-in-order.ts';

/** A node that can't read its hook would not start, and those of root run as another user. */
const isOpenToAll = (folder: string): boolean =>
  (statSync(folder).mode & 0o001) !== 0 && (path.dirname(folder) === folder || isOpenToAll(path.dirname(folder)));

export function withHooks(
  specOf: SpecOf,
  { hooks, driver, runDirectory, atEnd }: DeployOptions & { readonly driver: RunDriver },
  nodes: readonly TargetNode[],
): SpecOf {
  if (hooks === undefined || driver.sharesFiles !== true) return specOf;
  // File watchers pass over a name with a dot, and CI uploads nothing of `data`.
  const root = path.join(real(path.resolve(runDirectory)), 'data', '.hooks');
  mkdirSync(root, { recursive: true });
  atEnd(() => rmSync(root, { recursive: true, force: true, maxRetries: 2 }));
  if (process.getuid?.() === 0 && !isOpenToAll(root)) return specOf;
  const write = (name: string, text: string): void => {
    for (const node of nodes) {
      const file = path.join(root, node.name, name);
      writeFileSync(`${file}.new`, text);
      renameSync(`${file}.new`, file);
    }
  };
  const notesOf = (node: string): string => path.join(root, node, 'notes');
  for (const { name } of nodes) {
    mkdirSync(notesOf(name), { recursive: true });
    chmodSync(notesOf(name), 0o733);
  }
  for (const [name, text] of Object.entries(hooks.files)) write(name, text);
  const take = (node: string): readonly string[] =>
    readdirSync(notesOf(node)).map((name) => {
      const file = path.join(notesOf(node), name);
      const text = readFileSync(file, 'utf8');
      rmSync(file);
      return text;
    });
  hooks.placed({
    write: async (name, text) => write(name, text),
    takeNotes: async () => new Map(nodes.map(({ name }) => [name, take(name)])),
    readFile: (_node, file) => readFile(driver.addresses?.inView?.(file) ?? file, 'utf8').catch(() => undefined),
  });
  return (node, command) =>
    specOf(node, (placement) => {
      const given = command(placement);
      if (given === undefined) return undefined;
      // Nodes inherit the variables of the harness, except this one.
      const own = { ...process.env, NODE_OPTIONS: undefined, ...given.env };
      return { ...given, env: { ...given.env, ...hooks.variablesFor(path.join(root, node.name), own) } };
    });
}
