/** `harness list` prints all names of one kind, such as all nemeses, with their descriptions. */

import path from 'node:path';
import { tableText } from '../../../core/util/table.ts';
import { type Catalogue, exitCodes, isTargetFile, membersOfAll, suggest, UsageError } from '../../config/index.ts';
import { findTarget } from '../../system/index.ts';
import { describeTarget, loadCatalogue } from '../catalogue.ts';
import type { Arguments, Command, CommandContext } from '../command.ts';
import { registryFor, settingFlags } from '../config-of.ts';
import { type Listable, listable } from '../listable.ts';

export const listCommand: Command = {
  name: 'list',
  positionals: '<what>',
  summary: `List everything of one kind: ${listable.join(', ')}`,
  flags: [
    ...settingFlags.filter(({ name }) => ['target', 'use', 'config'].includes(name)),
    { name: 'json', group: 'Results', kind: 'switch', description: 'Print the result as one JSON object' },
  ],
  examples: [
    {
      line: 'harness list nemeses',
      explanation: 'show all kinds of faults, their options, and how their effect is proven',
    },
  ],
  run: async (args, context) => {
    const { io } = context;
    const what = listableOf(String(args['what']));
    const catalogue = await catalogueFor(args, context);
    io.stdout(
      args['json'] === true
        ? `${JSON.stringify({ schemaVersion: 1, [what]: catalogue[what] })}\n`
        : describe(what, catalogue),
    );
    return exitCodes.valid.code;
  },
};

/** With what the user's own files define. */
async function catalogueFor(args: Arguments, context: CommandContext): Promise<Catalogue> {
  const registry = await registryFor(args, context);
  const catalogue = await loadCatalogue(registry, context.known.catalogue.bugs);
  const target = args['target'];
  if (typeof target !== 'string' || !isTargetFile(target)) return catalogue;
  const own = describeTarget(await findTarget(path.resolve(context.workingDirectory, target), registry, target));
  return { ...catalogue, targets: [...catalogue.targets, own] };
}

function listableOf(word: string): Listable {
  const found = listable.find((name) => name === word);
  if (found !== undefined) return found;
  const suggestion = suggest(word, listable);
  throw new UsageError({
    code: 'unknown-name',
    happened: `there is no list of "${word}"`,
    expected: `one of ${listable.join(', ')}`,
    ...(suggestion === undefined ? {} : { advice: `harness list ${suggestion}` }),
  });
}

function describe(what: Listable, catalogue: Catalogue): string {
  if (what === 'nemeses') return describeNemeses(catalogue);
  if (what === 'bugs') return describeBugs(catalogue);
  if (what === 'targets') return describeTargets(catalogue);
  const entries = catalogue[what] ?? [];
  return tableText(entries.map(({ name, description }) => [name, description]));
}

function describeNemeses({ nemeses }: Catalogue): string {
  const entries = nemeses.map(({ name, description, provenBy, options }) => {
    const lines = [name, `  ${description}`, `  proven by: ${provenBy}`];
    for (const [option, definition] of Object.entries(options))
      lines.push(`  :${option}=${definition.default}  ${definition.description}`);
    return `${lines.join('\n')}\n`;
  });
  return [...entries, `all\n  One plan of faults with ${membersOfAll.join(', ')}.\n`].join('\n');
}

function describeTargets({ targets }: Catalogue): string {
  const entries = targets.map(({ name, description, options = {} }) => {
    const lines = [name, `  ${description}`];
    for (const [option, definition] of Object.entries(options)) {
      lines.push(`  --target-option ${option}=${definition.default}  ${definition.description}`);
    }
    return `${lines.join('\n')}\n`;
  });
  return entries.join('\n');
}

function describeBugs({ bugs }: Catalogue): string {
  const entries = bugs.map(({ name, description, nemesis, workload, settings = {}, caughtBy }) => {
    const more = Object.entries(settings).map(([flag, value]) => ` --${flag} ${value}`);
    const command = `harness test --bug ${name} --nemesis ${nemesis} --workload ${workload}${more.join('')}`;
    return `${name}\n  ${description}\n  caught by: ${caughtBy}\n  ${command}\n`;
  });
  return entries.join('\n');
}
