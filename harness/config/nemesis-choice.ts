/**
 * Reads `--nemesis pause-leader:hold=8s,none` into nemeses, each with all its options.
 * An option in milliseconds, such as `holdMs`, can also be given as a duration without `Ms` in the name: `hold=8s`.
 */
import { isDeepStrictEqual } from 'node:util';
import type { NemesisEntry, NemesisOptionValue } from './catalogue.ts';
import { durationSyntax, parseDurationMs } from './duration.ts';
import { explorationPlan } from './load-settings.ts';
import type { NemesisChoice } from './resolved.ts';
import type { SettingValues } from './settings.ts';
import { suggest } from './suggest.ts';
import { UsageError } from './usage-error.ts';

type NemesisInput = NonNullable<SettingValues['nemesis']>;
type GivenOptions = Readonly<Record<string, NemesisOptionValue>>;

/** The value of `--nemesis-targets`, and where it came from. */
export interface NemesisTargets {
  readonly value: string;
  readonly origin: string;
}

/** The option of a nemesis that selects the nodes to hit. */
const targetsOption = 'targets';

/**
 * `origin` names the source in messages, such as `--nemesis`. A nemesis that is given its own option `targets` ignores
 * `targets`.
 */
export function resolveNemeses(
  input: NemesisInput,
  known: readonly NemesisEntry[],
  origin: string,
  targets?: NemesisTargets,
): readonly NemesisChoice[] {
  const items = itemsOf(input, origin);
  if (items.some(({ name }) => name === explorationPlan))
    throw new UsageError({
      code: 'conflicting-settings',
      happened: `${origin}: ${explorationPlan} is a whole plan without a load, so it takes no option and no other nemesis`,
      advice: `narrow it with --only or --skip, or make two runs`,
    });
  const given = items.flatMap((item) => (isAll(item, known) ? membersFor(item, items, origin) : item));
  const choices = given.map(({ name, options }) =>
    resolveOne(name, withTargets(name, options ?? {}, known, targets), known, origin),
  );
  const repeated = choices.find((choice, position) =>
    choices.slice(0, position).some((other) => isDeepStrictEqual(other, choice)),
  );
  if (repeated !== undefined) {
    throw new UsageError({
      code: 'given-twice',
      happened: `${origin} has the nemesis "${repeated.name}" more than once`,
      expected: 'each nemesis once, or again with other options; it injects faults again and again while the load runs',
    });
  }
  return choices;
}

interface Item {
  readonly name: string;
  readonly options?: GivenOptions | undefined;
}

const itemsOf = (input: NemesisInput, origin: string): readonly Item[] =>
  input.flatMap((item): readonly Item[] =>
    typeof item === 'string' ? item.split(',').map((part) => parseItem(part.trim(), origin)) : [item],
  );

/** The nemeses that have a plan of faults. */
export const membersOfAll: readonly string[] = [
  'lost-response',
  'lost-request',
  'double-click',
  'overlapping-retry',
  'kill',
  'pause-leader',
  'retry-storm',
];

/** A user's own nemesis may have had that name first. */
const isAll = ({ name }: Item, known: readonly NemesisEntry[]): boolean =>
  name === 'all' && !known.some((entry) => entry.name === name);

export const asksForAll = (input: NemesisInput, known: readonly NemesisEntry[], origin: string): boolean =>
  itemsOf(input, origin).some((item) => isAll(item, known));

/** Without those that stand beside it, with options of their own. */
function membersFor({ options = {} }: Item, items: readonly Item[], origin: string): readonly Item[] {
  const [option] = Object.keys(options);
  if (option === undefined)
    return membersOfAll.flatMap((name) => (items.some((one) => one.name === name) ? [] : { name }));
  throw new UsageError({
    code: 'unknown-nemesis-option',
    happened: `${origin}: all has no option "${option}"`,
    expected: `options of its members: ${membersOfAll.join(', ')}`,
    advice: 'name the member beside it, as in all,retry-storm:max=10; or narrow the plan with --only or --skip',
  });
}

function withTargets(
  name: string,
  given: GivenOptions,
  known: readonly NemesisEntry[],
  targets: NemesisTargets | undefined,
): GivenOptions {
  const entry = known.find((candidate) => candidate.name === name);
  if (targets === undefined || entry === undefined) return given;
  if (!Object.hasOwn(entry.options, targetsOption)) {
    const selectable = known
      .filter(({ options }) => Object.hasOwn(options, targetsOption))
      .map((candidate) => candidate.name);
    throw new UsageError({
      code: 'conflicting-settings',
      happened: `${targets.origin} does not work with ${name}`,
      expected:
        selectable.length === 0 ? 'no targets' : `only nemeses that can hit selected nodes: ${selectable.join(', ')}`,
      ...(Object.hasOwn(entry.options, 'to') ? { advice: `${name}:from=…:to=…` } : {}),
    });
  }
  return { [targetsOption]: targets.value, ...given };
}

function parseItem(item: string, origin: string): { readonly name: string; readonly options: GivenOptions } {
  const [name = '', ...assignments] = item.split(':');
  if (name === '') {
    throw new UsageError({
      code: 'invalid-value',
      happened: `${origin} has an empty name`,
      expected: 'names separated by single commas',
    });
  }
  const options = new Map<string, string | boolean>();
  for (const assignment of assignments) {
    const equals = assignment.indexOf('=');
    const option = equals === -1 ? assignment : assignment.slice(0, equals);
    if (option === '' || options.has(option)) {
      throw new UsageError({
        code: 'invalid-value',
        happened: `${origin}: cannot read the options in "${item}"`,
        expected: 'name:option=value:option=value, each option once',
      });
    }
    options.set(option, equals === -1 ? true : assignment.slice(equals + 1));
  }
  return { name, options: Object.fromEntries(options) };
}

function resolveOne(name: string, given: GivenOptions, known: readonly NemesisEntry[], origin: string): NemesisChoice {
  const entry = known.find((candidate) => candidate.name === name);
  if (entry === undefined) throw unknownNemesis(name, known, origin);
  const options = new Map(Object.entries(entry.options).map(([option, definition]) => [option, definition.default]));
  for (const [option, value] of Object.entries(given)) {
    const [key, resolved] = resolveOption(entry, option, value, origin);
    options.set(key, resolved);
  }
  return { name, options: Object.fromEntries(options) };
}

function resolveOption(
  entry: NemesisEntry,
  option: string,
  value: NemesisOptionValue,
  origin: string,
): readonly [string, NemesisOptionValue] {
  const asDuration = !Object.hasOwn(entry.options, option) && Object.hasOwn(entry.options, `${option}Ms`);
  const key = asDuration ? `${option}Ms` : option;
  const definition = Object.hasOwn(entry.options, key) ? entry.options[key] : undefined;
  if (definition === undefined) throw unknownOption(entry, option, origin);
  const parsed = asDuration ? durationOf(value) : parseLike(definition.default, value, key.endsWith('Ms'));
  const { values } = definition;
  if (parsed !== undefined && (values?.includes(String(parsed)) ?? true)) return [key, parsed];
  const ofType = asDuration ? durationSyntax : expectation(definition.default, key.endsWith('Ms'));
  throw new UsageError({
    code: 'invalid-value',
    happened: `${origin}: ${entry.name}:${option} is ${JSON.stringify(value)}`,
    expected: values === undefined ? ofType : `one of ${values.join(', ')}`,
  });
}

function durationOf(value: NemesisOptionValue): number | undefined {
  if (typeof value === 'boolean') return undefined;
  // `parseDurationMs` rejects 0, because a run can't last 0 ms. But a fault may hold for 0 ms, which means no longer
  // than it needs.
  return /^0(ms|s|m|h)?$/.test(String(value)) ? 0 : parseDurationMs(value);
}

/** Reads a value in the type of the option's default: number, boolean or string. */
function parseLike(
  example: NemesisOptionValue,
  value: NemesisOptionValue,
  isMilliseconds: boolean,
): NemesisOptionValue | undefined {
  if (typeof value === typeof example) return typeof value === 'number' && !Number.isFinite(value) ? undefined : value;
  if (typeof value !== 'string') return undefined;
  if (typeof example === 'boolean') return value === 'true' ? true : value === 'false' ? false : undefined;
  if (/^-?\d+(\.\d+)?$/.test(value)) return Number(value);
  return isMilliseconds ? parseDurationMs(value) : undefined;
}

function expectation(example: NemesisOptionValue, isMilliseconds: boolean): string {
  if (isMilliseconds) return 'milliseconds, or a duration with a unit, such as 8s';
  if (typeof example === 'number') return 'a number';
  return typeof example === 'boolean' ? 'true or false' : 'text';
}

function unknownNemesis(name: string, known: readonly NemesisEntry[], origin: string): UsageError {
  const suggestion = suggest(
    name,
    known.map((entry) => entry.name),
  );
  return new UsageError({
    code: 'unknown-name',
    happened: `${origin}: there is no nemesis "${name}"`,
    expected: `one of ${known.map((entry) => entry.name).join(', ')}`,
    advice: suggestion ?? 'harness list nemeses',
  });
}

function unknownOption(entry: NemesisEntry, option: string, origin: string): UsageError {
  const names = Object.keys(entry.options);
  const suggestion = suggest(option, [
    ...names,
    ...names.filter((name) => name.endsWith('Ms')).map((name) => name.slice(0, -2)),
  ]);
  return new UsageError({
    code: 'unknown-nemesis-option',
    happened: `${origin}: ${entry.name} has no option "${option}"`,
    expected: names.length === 0 ? 'no options' : `one of ${names.join(', ')}`,
    ...(suggestion === undefined ? {} : { advice: `${entry.name}:${suggestion}=…` }),
  });
}
