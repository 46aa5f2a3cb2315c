/** The options of a check. They are validated before any file is read, and errors name each by its flag. */
import type { Checker, ModelName } from '../../../checkers/index.ts';
import { type Level as IsolationLevel, levels as isolationLevels } from '../../../checkers/isolation/levels.ts';
import type { HistoryFormat } from '../../../core/formats/index.ts';
import type { EntryMap } from '../../../core/formats/mapped/operations.ts';
import type { TransactionModel } from '../../../core/history/transactions/table.ts';
import { defined } from '../../../core/util/defined.ts';
import { suggest, UsageError } from '../../config/index.ts';
import { initialStates } from './initial-options.ts';
import { mayBeMissing } from './normalise/missing-objects.ts';
import type { TransactionTask } from './protocol.ts';
import { type CheckSettings, formats, modelNames, orders, partitionings, transactionModels } from './settings.ts';

type Optional<Options> = { readonly [Name in keyof Options]?: Options[Name] | undefined };

/** Each option has the meaning of the flag of `harness check` with that name. */
export type CheckOptions = Optional<
  Omit<CheckSettings, 'model' | 'anyInitial'> & {
    model: ModelName | TransactionModel;
    checker: string | Checker;
    isolation: IsolationLevel;
    /** `--initial any` */
    anyInitial: boolean;
    format: HistoryFormat;
    map: EntryMap;
  }
>;

export const defaultSettings = {
  model: 'cas-register',
  nilReads: 'value',
  failedCas: 'ignore',
  timeMs: 60_000,
  memoryBytes: 1e9,
} as const satisfies CheckSettings;

const flags: Readonly<Record<keyof CheckOptions, string>> = {
  model: 'model',
  checker: 'checker',
  isolation: 'isolation',
  initial: 'initial',
  anyInitial: 'initial',
  initialByKey: 'initial-by-key',
  nilReads: 'nil-reads',
  failedCas: 'failed-cas',
  writeAnswers: 'write-answers',
  partition: 'partition',
  order: 'order',
  format: 'format',
  map: 'map',
  timeMs: 'time-limit',
  memoryBytes: 'memory-limit',
  workers: 'workers',
};

export const mostWorkers = 64;

const givenIn = (options: CheckOptions): readonly (keyof CheckOptions)[] =>
  (Object.keys(options) as (keyof CheckOptions)[]).filter(
    (name) => options[name] !== undefined && !(name === 'anyInitial' && options[name] === false),
  );

/**
 * Throws a `UsageError` for an option that is wrong, or that would be ignored: the verdict would answer another
 * question.
 */
export function settingsOf(options: CheckOptions): CheckSettings {
  for (const name of givenIn(options)) named('option', name, Object.keys(flags), '');
  const { model = defaultSettings.model, checker, format, map, timeMs, memoryBytes, workers } = options;
  if (checker !== undefined) refuseBesideChecker(options, typeof checker === 'string' ? checker : checker.name);
  named('model', model, [...modelNames, ...transactionModels], '--model ');
  if (asksForTransactions(options) === true) transactionTask(options);
  oneOf('format', format, formats);
  if (map !== undefined && typeof map !== 'function')
    throw invalid('map', map, 'a function from an entry to an operation');
  if (map !== undefined && (format ?? 'jsonl') !== 'jsonl')
    throw conflict(`--map can't read --format ${format}`, 'JSON, JSON lines or CSV');
  if (timeMs !== undefined && !(typeof timeMs === 'number' && timeMs >= 0))
    throw invalid('timeMs', timeMs, 'a number of milliseconds');
  if (memoryBytes !== undefined && !(typeof memoryBytes === 'number' && memoryBytes >= 1))
    throw invalid('memoryBytes', memoryBytes, 'a number of bytes');
  if (workers !== undefined && !(Number.isInteger(workers) && workers >= 1 && workers <= mostWorkers))
    throw invalid('workers', workers, `a whole number from 1 to ${mostWorkers}`);
  const settings = {
    ...defaultSettings,
    ...defined({
      model: modelNames.find((name) => name === model),
      partition: oneOf('partition', options.partition, partitionings),
      nilReads: oneOf('nilReads', options.nilReads, ['any', 'value']),
      failedCas: oneOf('failedCas', options.failedCas, ['ignore', 'observe']),
      writeAnswers: oneOf('writeAnswers', options.writeAnswers, ['ignore', 'value']),
      order: oneOf('order', options.order, orders),
      timeMs,
      memoryBytes,
      workers,
    }),
  };
  return { ...settings, ...initialStates(options, settings) };
}

function refuseBesideChecker(options: CheckOptions, checker: string): void {
  if (options.model !== undefined)
    throw conflict(
      '--checker and --model are both given',
      'only one of the two: a model judges linearizability, a checker asks its own question',
    );
  const ofModels = [
    'initial',
    'anyInitial',
    'initialByKey',
    'failedCas',
    'writeAnswers',
    'isolation',
    ...(mayBeMissing(checker) ? [] : ['nilReads']),
  ];
  const ignored = givenIn(options).find((name) => ofModels.includes(name));
  if (options.partition === 'none') throw meaninglessWithChecker('partition none');
  if (ignored !== undefined) throw meaninglessWithChecker(flags[ignored]);
}

export const meaninglessWithChecker = (flag: string): UsageError =>
  conflict(`--${flag} has no meaning with --checker`, `--model in place of --checker, or no --${flag}`);

/** Do the options ask for a check of transactions? `undefined`: the file has to tell. */
export function asksForTransactions({ model, checker, isolation, map }: CheckOptions): boolean | undefined {
  if (transactionModels.some((name) => name === model)) return true;
  if (isolation === undefined) return (model ?? checker ?? map) === undefined ? undefined : false;
  if (model === undefined) return true;
  throw new UsageError({
    code: 'invalid-arguments',
    happened: `--isolation was given together with --model ${model}`,
    expected: `a model of transactions: ${transactionModels.join(' or ')}`,
  });
}

export function transactionTask(options: CheckOptions): TransactionTask {
  const ignored = givenIn(options).find((name) => name !== 'model' && name !== 'isolation' && name !== 'timeMs');
  if (ignored !== undefined) {
    const expected = 'only --model, --isolation, --time-limit, --json, --quiet, --html';
    throw new UsageError({
      code: 'invalid-arguments',
      happened: `--${flags[ignored]} has no effect on transactions`,
      expected,
    });
  }
  const { isolation: promised } = options;
  if (String(promised) === 'repeatable-read') {
    throw new UsageError({
      code: 'unknown-name',
      happened: '--isolation repeatable-read has two meanings',
      expected: 'snapshot-isolation, which PostgreSQL means by it, or serializable, which forbids write skew as well',
    });
  }
  if (promised !== undefined) named('isolation level', promised, isolationLevels, '--isolation ');
  return {
    kind: 'transactions',
    ...defined({ model: transactionModels.find((name) => name === options.model), promised }),
  };
}

export function checkerNamed(name: string, checkers: readonly Checker[]): Checker {
  const names = checkers.map((checker) => checker.name);
  return checkers[named('checker', name, names, '--checker ')] as Checker;
}

/** The position of `name` among `names`. `prefix`: what stands before a similar name in the advice. */
function named(what: string, name: string, names: readonly string[], prefix: string): number {
  if (names.includes(name)) return names.indexOf(name);
  const suggestion = typeof name === 'string' ? suggest(name, names) : undefined;
  throw new UsageError({
    code: 'unknown-name',
    happened: `there is no ${what} ${JSON.stringify(name)}`,
    expected: `one of ${names.join(', ')}`,
    ...(suggestion === undefined ? {} : { advice: `${prefix}${suggestion}` }),
  });
}

function oneOf<const T extends string>(
  option: keyof CheckOptions,
  value: T | undefined,
  allowed: readonly T[],
): T | undefined {
  if (value === undefined || allowed.includes(value)) return value;
  throw invalid(option, value, `one of ${allowed.join(', ')}`);
}

const invalid = (option: keyof CheckOptions, value: unknown, expected: string): UsageError =>
  new UsageError({ code: 'invalid-value', happened: `--${flags[option]} is ${JSON.stringify(value)}`, expected });

const conflict = (happened: string, expected: string): UsageError =>
  new UsageError({ code: 'conflicting-settings', happened, expected });
