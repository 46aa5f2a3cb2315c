/** Completes commands, flags and values of flags when the user presses Tab in a shell. */
import type { Known } from './command.ts';
import { commonFlags } from './help.ts';
import { listable } from './listable.ts';

type Names = Pick<Known, 'catalogue' | 'models' | 'formats'>;

/** `words` are the words typed so far. The first is `harness`, and the last is still unfinished. */
export function complete(
  words: readonly string[],
  { commands, ...known }: Pick<Known, 'commands'> & Names,
): readonly string[] {
  const current = words.at(-1) ?? '';
  const previous = words.at(-2) ?? '';
  const values = previous === 'list' ? listable : valuesOf(previous, known);
  if (values !== undefined) return completeLast(values, current);
  const command = commands.find(({ name }) => words.slice(1, -1).includes(name));
  const candidates =
    command === undefined
      ? commands.map(({ name }) => name)
      : [...command.flags, ...commonFlags].map(({ name }) => `--${name}`);
  return candidates.filter((candidate) => candidate.startsWith(current) && !words.slice(0, -1).includes(candidate));
}

function valuesOf(flag: string, { catalogue, models, formats }: Names): readonly string[] | undefined {
  const names = (entries: readonly { readonly name: string }[]) => entries.map(({ name }) => name);
  switch (flag) {
    case '--nemesis':
      return [...names(catalogue.nemeses), 'all'];
    case '--workload':
      return names(catalogue.workloads);
    case '--target':
      return names(catalogue.targets);
    case '--bug':
      return names(catalogue.bugs);
    case '--driver':
      return names(catalogue.drivers);
    case '--model':
      return models;
    case '--format':
      return formats;
    case '--checkers':
      return names(catalogue.checkers);
    case '--reporter':
    case '--add-reporter':
      return names(catalogue.reporters);
    default:
      return undefined;
  }
}

/** Completes the last of several values that are separated by commas. */
function completeLast(values: readonly string[], current: string): readonly string[] {
  const comma = current.lastIndexOf(',') + 1;
  const head = current.slice(0, comma);
  return values.filter((value) => value.startsWith(current.slice(comma))).map((value) => head + value);
}
