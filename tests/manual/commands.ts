/** The pages on commands and exit codes, from what `--help` prints. */
import type { CommandDescription, Flag } from '../../harness/cli/command.ts';
import { commandLoaders } from '../../harness/cli/commands.ts';
import { settingFlags } from '../../harness/cli/config-of.ts';
import { flagLabel, usageOf } from '../../harness/cli/help.ts';
import { exitCodes, settingGroups, worstExitCode } from '../../harness/config/index.ts';
import { registry } from '../../harness/registry.ts';
import { code, codes, paragraphs, prose, table } from './markdown.ts';

const heading = (title: string, label = title): string => `[${label}](#${title.toLowerCase().replaceAll(' ', '-')})`;
const settingsOf = (group: string): readonly Flag[] => settingFlags.filter((flag) => flag.group === group);
const groups = [...new Set([...settingGroups, ...settingFlags.map(({ group }) => group)])];
const isAmong = (flags: readonly Flag[], { name, description, defaultText }: Flag): boolean =>
  flags.some((flag) => flag.name === name && flag.description === description && flag.defaultText === defaultText);

function flagTable(flags: readonly Flag[]): string {
  return table(
    ['flag', 'meaning', 'default'],
    flags.map((flag) => [code(flagLabel(flag)), prose(flag.description), prose(flag.defaultText ?? '')]),
  );
}

/** The flags that aren't settings, and that several commands have with the same meaning. */
function sharedAmong(commands: readonly CommandDescription[]): readonly Flag[] {
  const all = commands.flatMap(({ flags }) => flags).filter((flag) => !isAmong(settingFlags, flag));
  return all.filter((flag, at) => !isAmong(all.slice(0, at), flag) && isAmong(all.slice(at + 1), flag));
}

function sharedLine(command: CommandDescription, shared: readonly Flag[]): string | false {
  const names = (flags: readonly Flag[]): string => codes(flags.map(({ name }) => `--${name}`));
  const taken = shared.filter((flag) => isAmong(command.flags, flag));
  const lacking = shared.filter((flag) => !isAmong(command.flags, flag));
  if (taken.length === 0) return false;
  if (lacking.length === 0) return `${heading('Shared flags')}: all.`;
  return `${heading('Shared flags')}: ${lacking.length < taken.length ? `all but ${names(lacking)}` : names(taken)}.`;
}

function section(command: CommandDescription, shared: readonly Flag[]): string {
  const settings = groups.flatMap((group) => {
    const taken = settingsOf(group).filter((flag) => isAmong(command.flags, flag));
    const which = taken.length === settingsOf(group).length ? 'all' : codes(taken.map(({ name }) => `--${name}`));
    return taken.length === 0 ? [] : [`${heading(group)} (${which})`];
  });
  return paragraphs(
    `## harness ${command.name}`,
    `${prose(command.summary)}.`,
    `Usage: ${code(`harness ${usageOf(command)}`)}`,
    ...command.examples.map(({ line, explanation }) => `    # ${explanation}\n    ${line}`),
    flagTable(command.flags.filter((flag) => !isAmong([...settingFlags, ...shared], flag))),
    sharedLine(command, shared),
    settings.length > 0 && `Settings: ${settings.join(', ')}.`,
  );
}

export async function commandsPage(): Promise<string> {
  const commands = await Promise.all(Object.values(commandLoaders).map((load) => load()));
  const shared = sharedAmong(commands);
  return paragraphs(
    '# Commands and flags',
    'Run a command with `npx harness`. Each takes `--help`, and ends with an [exit code](exit-codes.md).',
    table(
      ['command', 'what it does'],
      commands.map(({ name, summary }) => [heading(`harness ${name}`, code(name)), prose(summary)]),
    ),
    ...commands.map((command) => section(command, shared)),
    '## Shared flags',
    flagTable(shared),
    '## Settings',
    'Several commands share these flags. Except for `--config`, each is also an environment variable and a key of `harness.config.ts`: `--read-quorum 2`, `SEAMPROOF_READ_QUORUM=2` and `{ readQuorum: 2 }` mean the same. The flag wins over the variable, and the variable over the file.',
    ...groups.flatMap((group) => [`### ${group}`, flagTable(settingsOf(group))]),
    ...(['driver', 'reporter'] as const).flatMap((kind) => [
      kind === 'driver' ? '## Drivers' : '## Reporters',
      table(
        [code(`--${kind}`), 'meaning'],
        registry[`${kind}s`].map(({ name, description }) => [code(name), prose(description)]),
      ),
    ]),
  );
}

export function exitCodesPage(): string {
  const all = Object.values(exitCodes);
  const bySeverity = all.map((one) => one.code).sort((a, b) => (worstExitCode([a, b]) === a ? 1 : -1));
  return paragraphs(
    '# Exit codes',
    table(
      ['code', 'meaning'],
      all.map((one) => [String(one.code), prose(one.meaning)]),
    ),
    `If one command makes several runs, the most serious code wins. From the least to the most serious: ${bySeverity.join(', ')}.`,
  );
}
