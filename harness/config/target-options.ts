/**
 * Reads options such as `--target-option paymentConcurrency=2`. Each target defines its own, and they change how it is
 * started.
 */
import type { NemesisOptionValue, TargetEntry } from './catalogue.ts';
import type { NemesisChoice } from './resolved.ts';
import { suggest } from './suggest.ts';
import { UsageError } from './usage-error.ts';

export interface TargetOptionSources {
  /** `name=value`, as given. */
  readonly given: readonly string[];
  readonly target: TargetEntry | undefined;
  /** A nemesis may need options other than the target's defaults. Options that the user gives win. */
  readonly nemeses: readonly NemesisChoice[];
  /** Names the source in messages, for example `--target-option`. */
  readonly origin: string;
}

/** Returns only the options that differ from the target's defaults. */
export function resolveTargetOptions({
  given,
  target,
  nemeses,
  origin,
}: TargetOptionSources): Readonly<Record<string, NemesisOptionValue>> {
  const options = target?.options ?? {};
  const resolved = new Map<string, NemesisOptionValue>();
  for (const { name } of nemeses) {
    for (const [option, { under }] of Object.entries(options)) {
      const value = under?.[name];
      if (value !== undefined) resolved.set(option, value);
    }
  }
  for (const assignment of given) {
    const [, option = '', text = ''] = /^([^=]+)=(.+)$/.exec(assignment) ?? [];
    if (option === '') {
      throw new UsageError({ code: 'invalid-value', happened: `${origin} is "${assignment}"`, expected: 'name=value' });
    }
    const definition = Object.hasOwn(options, option) ? options[option] : undefined;
    if (definition === undefined) throw unknownOption(option, Object.keys(options), target?.name ?? '', origin);
    const value = parseLike(definition.default, text);
    if (value === undefined) {
      const expected = typeof definition.default === 'boolean' ? 'true or false' : 'a whole number from 1 up';
      throw new UsageError({ code: 'invalid-value', happened: `${origin}: ${option} is "${text}"`, expected });
    }
    if (definition.values?.includes(text) === false) {
      const expected = `one of ${definition.values.join(', ')}`;
      throw new UsageError({ code: 'invalid-value', happened: `${origin}: ${option} is "${text}"`, expected });
    }
    resolved.set(option, value);
  }
  return Object.fromEntries([...resolved].filter(([option, value]) => options[option]?.default !== value));
}

/** Reads the text in the type of the option's default. */
function parseLike(example: NemesisOptionValue, text: string): NemesisOptionValue | undefined {
  if (typeof example === 'string') return text;
  if (typeof example === 'boolean') return text === 'true' ? true : text === 'false' ? false : undefined;
  const number = Number(text);
  return /^\d+$/.test(text) && number > 0 && Number.isSafeInteger(number) ? number : undefined;
}

function unknownOption(option: string, names: readonly string[], target: string, origin: string): UsageError {
  const suggestion = suggest(option, names);
  return new UsageError({
    code: 'unknown-target-option',
    happened: `${origin}: the target ${target} has no option "${option}"`,
    expected: names.length === 0 ? 'no options' : `one of ${names.join(', ')}`,
    ...(suggestion === undefined ? {} : { advice: `${suggestion}=…` }),
  });
}
