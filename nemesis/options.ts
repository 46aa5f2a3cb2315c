/** Reads the options of a planned fault, and fills in the defaults of its nemesis. */
import type { Nemesis, PlannedFault } from './nemesis.ts';

type Widened<Default> = Default extends string ? string : Default extends number ? number : boolean;

type OptionValues<Definitions extends Nemesis['options']> = {
  readonly [Name in keyof Definitions]: Widened<Definitions[Name]['default']>;
};

/**
 * Options that are absent get their default. Throws if a value has another type than its default, or is none of the
 * option's `values`.
 */
export function readOptions<const Definitions extends Nemesis['options']>(
  fault: Pick<PlannedFault, 'nemesis' | 'options'>,
  definitions: Definitions,
): OptionValues<Definitions> {
  const values = Object.entries(definitions).map(([name, definition]) => {
    const value = fault.options[name] ?? definition.default;
    if (typeof value !== typeof definition.default) {
      throw new Error(`${fault.nemesis}: ${name} is ${JSON.stringify(value)}; expected a ${typeof definition.default}`);
    }
    if (definition.values?.includes(String(value)) === false)
      throw new Error(`${fault.nemesis}: ${name}=${value}; expected one of ${definition.values.join(', ')}`);
    return [name, value] as const;
  });
  return Object.fromEntries(values) as OptionValues<Definitions>;
}

/**
 * An option in milliseconds, or its default. For estimates: a value of a wrong type is ignored here and rejected by
 * `readOptions`.
 */
export function millisecondsOf(
  options: PlannedFault['options'],
  name: string,
  definition: { readonly default: number },
): number {
  const value = options[name];
  return typeof value === 'number' ? value : definition.default;
}

/** The default of every option of a nemesis. */
export function defaultsOf({ options }: Nemesis): PlannedFault['options'] {
  return Object.fromEntries(Object.entries(options).map(([name, definition]) => [name, definition.default]));
}
