/** Reads and validates the flags of `harness check`, before any file is read. */
import { type ModelName, modelNamed, models } from '../../../checkers/index.ts';
import type { HistoryFormat } from '../../../core/formats/index.ts';
import { defined } from '../../../core/util/defined.ts';
import { initialByKeyOf, initialOf } from '../../check/initial-options.ts';
import { type CheckSettings, orders, partitionings } from '../../check/settings.ts';
import { parseDurationMs, suggest, UsageError } from '../../config/index.ts';
import type { Arguments, Flag } from '../command.ts';
import { isolationFlag, transactionModels } from './transactions/options.ts';

export type { CheckSettings } from '../../check/settings.ts';

export const formats = ['jsonl', 'edn', 'jepsen-log'] as const satisfies readonly HistoryFormat[];
export const modelNames = Object.keys(models) as readonly ModelName[];

export interface CheckOptions {
  /** Absent: recognized from the beginning of the file. */
  readonly format?: HistoryFormat;
  /** Whether the user chose the model. If not, the workload of the run may choose it. */
  readonly modelChosen: boolean;
  readonly settings: CheckSettings;
  readonly json: boolean;
  readonly quiet: boolean;
  readonly htmlFile?: string;
}

export const checkDefaults = {
  model: 'cas-register',
  nilReads: 'value',
  failedCas: 'ignore',
  timeLimit: '60s',
  memoryLimit: '1GB',
} as const;

const checkerFlag: Flag = {
  name: 'checker',
  group: 'Model',
  kind: 'value',
  placeholder: 'name',
  description: 'Judge by a checker of runs, such as set, bank or queue, instead of a model; see `harness list checkers`',
  defaultText: 'none',
};

export const checkFlags: readonly Flag[] = [
  {
    name: 'model',
    group: 'Model',
    kind: 'value',
    placeholder: 'name',
    description: `Kind of object that the operations work on: ${modelNames.join(', ')}; or of transactions: ${transactionModels.join(', ')}`,
    defaultText: `${checkDefaults.model}, or the model that fits the workload of the run`,
  },
  checkerFlag,
  isolationFlag,
  {
    name: 'use',
    group: 'Model',
    kind: 'list',
    placeholder: 'files',
    description: 'Files that define checkers of your own, for --checker; those of a run are known',
  },
  {
    name: 'initial',
    group: 'Model',
    kind: 'value',
    placeholder: 'json|any',
    description: 'State before the first operation, for example 0 or {"x":0,"y":0}; any: unknown, and may differ by key',
    defaultText: 'depends on the model',
  },
  {
    name: 'initial-by-key',
    group: 'Model',
    kind: 'value',
    placeholder: 'json',
    description: 'State of single keys before the first operation, for example {"x":0,"y":5}',
    defaultText: 'the same for all keys',
  },
  {
    name: 'nil-reads',
    group: 'Model',
    kind: 'value',
    placeholder: 'any|value',
    description: 'Meaning of a read that returned null: the object had no value (value), or the value is unknown (any)',
    defaultText: checkDefaults.nilReads,
  },
  {
    name: 'failed-cas',
    group: 'Model',
    kind: 'value',
    placeholder: 'ignore|observe',
    description: 'Meaning of a compare-and-set that failed: it never happened (ignore), or it found another value (observe)',
    defaultText: checkDefaults.failedCas,
  },
  {
    name: 'write-answers',
    group: 'Model',
    kind: 'value',
    placeholder: 'ignore|value',
    description:
      'Meaning of a write that returned another value than it was given: only a confirmation (ignore), or the value that was written (value)',
    defaultText: 'both; if the verdicts differ, it is unknown',
  },
  {
    name: 'partition',
    group: 'Model',
    kind: 'value',
    placeholder: 'key|tuple|none',
    description:
      'What belongs to one object: operations with the same key (key), with the same key in values [key value] (tuple), or all (none)',
    defaultText: 'key, or tuple if the reads show such values',
  },
  {
    name: 'order',
    group: 'Input',
    kind: 'value',
    placeholder: 'recorded|times',
    description: 'If times go backwards: judge by the index or the lines (recorded), or by the times',
    defaultText: 'both; if the verdicts differ, it is unknown',
  },
  {
    name: 'format',
    group: 'Input',
    kind: 'value',
    placeholder: 'name',
    description: `Format of the history: ${formats.join(', ')}`,
    defaultText: 'recognized from the beginning of the file',
  },
  {
    name: 'time-limit',
    group: 'Limits',
    kind: 'value',
    placeholder: 'duration',
    description: 'Stop the check after this time, with the verdict unknown',
    defaultText: checkDefaults.timeLimit,
  },
  {
    name: 'memory-limit',
    group: 'Limits',
    kind: 'value',
    placeholder: 'size',
    description: 'Stop the check if the search needs more memory, with the verdict unknown',
    defaultText: checkDefaults.memoryLimit,
  },
  {
    name: 'workers',
    group: 'Limits',
    kind: 'value',
    placeholder: 'n',
    description: 'Number of threads that share the keys; 1 means no extra threads',
    defaultText: 'one per CPU, at most 8, but only if the check takes long',
  },
  { name: 'json', group: 'Results', kind: 'switch', description: 'Print the result as one JSON object' },
  {
    name: 'html',
    group: 'Results',
    kind: 'value',
    placeholder: 'file',
    description: 'Also write the verdict and a picture of the violation to this HTML file',
  },
  { name: 'quiet', group: 'Results', kind: 'switch', description: 'Print only the verdict in one sentence, and no progress' },
];

export function readCheckOptions(args: Arguments): CheckOptions {
  const model = textOf(args, 'model');
  const format = textOf(args, 'format');
  const initial = textOf(args, 'initial');
  const htmlFile = textOf(args, 'html');
  const partition = textOf(args, 'partition');
  const workers = textOf(args, 'workers');
  const order = textOf(args, 'order');
  const byKey = textOf(args, 'initial-by-key');
  const writeAnswers = textOf(args, 'write-answers');
  const settings = {
    model: chosenModel(model ?? checkDefaults.model),
    ...(partition === undefined ? {} : { partition: oneOf('partition', partition, partitionings) }),
  };
  return {
    ...(format === undefined ? {} : { format: oneOf('format', format, formats) }),
    modelChosen: model !== undefined,
    settings: {
      ...settings,
      ...(initial === undefined ? {} : initialOf(initial, settings)),
      ...(byKey === undefined ? {} : { initialByKey: initialByKeyOf(byKey, settings) }),
      nilReads: oneOf('nil-reads', textOf(args, 'nil-reads') ?? checkDefaults.nilReads, ['any', 'value']),
      failedCas: oneOf('failed-cas', textOf(args, 'failed-cas') ?? checkDefaults.failedCas, ['ignore', 'observe']),
      ...(writeAnswers === undefined ? {} : { writeAnswers: oneOf('write-answers', writeAnswers, ['ignore', 'value']) }),
      ...(order === undefined ? {} : { order: oneOf('order', order, orders) }),
      timeMs: durationOf(textOf(args, 'time-limit') ?? checkDefaults.timeLimit),
      memoryBytes: bytesOf(textOf(args, 'memory-limit') ?? checkDefaults.memoryLimit),
      ...(workers === undefined ? {} : { workers: workersOf(workers) }),
    },
    json: args['json'] === true,
    quiet: args['quiet'] === true,
    ...defined({ htmlFile }),
  };
}

function textOf(args: Arguments, name: string): string | undefined {
  const value = args[name];
  if (Array.isArray(value))
    throw new UsageError({ code: 'given-twice', happened: `--${name} was given ${value.length} times`, expected: 'one value' });
  return typeof value === 'string' ? value : undefined;
}

function chosenModel(name: string): ModelName {
  if (modelNamed(name) !== undefined) return name as ModelName;
  const suggestion = suggest(name, [...modelNames, ...transactionModels]);
  throw new UsageError({
    code: 'unknown-name',
    happened: `there is no model ${JSON.stringify(name)}`,
    expected: `one of ${[...modelNames, ...transactionModels].join(', ')}`,
    ...(suggestion === undefined ? {} : { advice: `--model ${suggestion}` }),
  });
}

function oneOf<const T extends string>(flag: string, value: string, allowed: readonly T[]): T {
  const found = allowed.find((one) => one === value);
  if (found !== undefined) return found;
  throw new UsageError({
    code: 'invalid-value',
    happened: `--${flag} is ${JSON.stringify(value)}`,
    expected: `one of ${allowed.join(', ')}`,
  });
}

function durationOf(text: string): number {
  const ms = parseDurationMs(text);
  if (ms !== undefined) return ms;
  throw new UsageError({
    code: 'invalid-value',
    happened: `--time-limit is ${JSON.stringify(text)}`,
    expected: 'a duration such as 60, 60s, 5m or 1500ms',
  });
}

const bytesPerUnit: Readonly<Record<string, number>> = { B: 1, KB: 1e3, MB: 1e6, GB: 1e9, KIB: 1024, MIB: 1024 ** 2, GIB: 1024 ** 3 };

function bytesOf(text: string): number {
  const [, amount = '', unit = ''] = /^(\d+(?:\.\d+)?)\s*([kmg]i?b|b)$/i.exec(text.trim()) ?? [];
  const bytes = Math.round(Number(amount) * (bytesPerUnit[unit.toUpperCase()] ?? 0));
  if (bytes >= 1) return bytes;
  throw new UsageError({
    code: 'invalid-value',
    happened: `--memory-limit is ${JSON.stringify(text)}`,
    expected: 'a size such as 512MB, 1GB or 2GiB',
  });
}

const mostWorkers = 64;

function workersOf(text: string): number {
  const workers = /^\d+$/.test(text) ? Number(text) : 0;
  if (workers >= 1 && workers <= mostWorkers) return workers;
  throw new UsageError({
    code: 'invalid-value',
    happened: `--workers is ${JSON.stringify(text)}`,
    expected: `a whole number from 1 to ${mostWorkers}`,
  });
}
