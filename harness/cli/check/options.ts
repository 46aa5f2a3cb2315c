/** The flags of `harness check`. They are only parsed here: `checkFile` says whether their values make sense. */
import { levels as isolationLevels } from '../../../checkers/isolation/levels.ts';
import { parseExactly } from '../../../core/formats/index.ts';
import { defined } from '../../../core/util/defined.ts';
import {
  type CheckOptions,
  type CheckSettings,
  defaultSettings,
  formats,
  meaninglessWithChecker,
  modelNames,
  mostWorkers,
  settingsOf,
  transactionModels,
} from '../../commands/check/index.ts';
import { parseDurationMs, UsageError } from '../../config/index.ts';
import type { Arguments, Flag } from '../command.ts';

export interface CheckFlags {
  /** Without the map, which has to be loaded first. */
  readonly options: CheckOptions;
  readonly settings: CheckSettings;
  readonly mapFile?: string;
  readonly json: boolean;
  readonly quiet: boolean;
  readonly htmlFile?: string;
}

const checkerFlag: Flag = {
  name: 'checker',
  group: 'Model',
  kind: 'value',
  placeholder: 'name',
  description:
    'Judge by a checker of runs, such as set, bank or queue, instead of a model; see `harness list checkers`',
  defaultText: 'none',
};

export const checkFlags: readonly Flag[] = [
  {
    name: 'model',
    group: 'Model',
    kind: 'value',
    placeholder: 'name',
    description: `Kind of object that the operations work on: ${modelNames.join(', ')}; or of transactions: ${transactionModels.join(', ')}`,
    defaultText: `${defaultSettings.model}, or the model that fits the workload of the run`,
  },
  checkerFlag,
  {
    name: 'isolation',
    group: 'Model',
    kind: 'value',
    placeholder: 'level',
    description: `Isolation level that the database promises for transactions: ${isolationLevels.join(', ')}`,
    defaultText: 'strict-serializable, or strong-session-serializable for files without times',
  },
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
    description:
      'State before the first operation, for example 0 or {"x":0,"y":0}; any: unknown, and may differ by key',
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
    defaultText: defaultSettings.nilReads,
  },
  {
    name: 'failed-cas',
    group: 'Model',
    kind: 'value',
    placeholder: 'ignore|observe',
    description:
      'Meaning of a compare-and-set that failed: it never happened (ignore), or it found another value (observe)',
    defaultText: defaultSettings.failedCas,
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
    name: 'map',
    group: 'Input',
    kind: 'value',
    placeholder: 'file',
    description:
      'File whose default export turns each entry of any JSON or CSV file into an operation; nothing is guessed then',
    defaultText: 'none',
  },
  {
    name: 'time-limit',
    group: 'Limits',
    kind: 'value',
    placeholder: 'duration',
    description: 'Stop the check after this time, with the verdict unknown',
    defaultText: `${defaultSettings.timeMs / 1e3}s`,
  },
  {
    name: 'memory-limit',
    group: 'Limits',
    kind: 'value',
    placeholder: 'size',
    description: 'Stop the check if the search needs more memory, with the verdict unknown',
    defaultText: `${defaultSettings.memoryBytes / 1e9}GB`,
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
  {
    name: 'quiet',
    group: 'Results',
    kind: 'switch',
    description: 'Print only the verdict in one sentence, and no progress',
  },
];

export function readCheckOptions(args: Arguments): CheckFlags {
  const parsed = <T>(name: string, parse: (text: string) => T): T | undefined => {
    const text = textOf(args, name);
    return text === undefined ? undefined : parse(text);
  };
  const anyInitial = textOf(args, 'initial') === 'any';
  const options = {
    model: textOf(args, 'model'),
    checker: textOf(args, 'checker'),
    isolation: textOf(args, 'isolation'),
    initial: anyInitial
      ? undefined
      : parsed('initial', (text) => jsonOf('initial', text, '0, null, \'"a"\' or \'{"x":0}\'')),
    anyInitial,
    initialByKey: parsed('initial-by-key', (text) => jsonOf('initial-by-key', text, '{"x":0,"y":5}')),
    nilReads: textOf(args, 'nil-reads'),
    failedCas: textOf(args, 'failed-cas'),
    writeAnswers: textOf(args, 'write-answers'),
    partition: textOf(args, 'partition'),
    order: textOf(args, 'order'),
    format: textOf(args, 'format'),
    timeMs: parsed('time-limit', durationOf),
    memoryBytes: parsed('memory-limit', bytesOf),
    workers: parsed('workers', workersOf),
  } as CheckOptions;
  const htmlFile = textOf(args, 'html');
  if (options.checker !== undefined && htmlFile !== undefined) throw meaninglessWithChecker('html');
  return {
    options,
    settings: settingsOf(options),
    json: args['json'] === true,
    quiet: args['quiet'] === true,
    ...defined({ htmlFile, mapFile: textOf(args, 'map') }),
  };
}

function textOf(args: Arguments, name: string): string | undefined {
  const value = args[name];
  if (Array.isArray(value))
    throw new UsageError({
      code: 'given-twice',
      happened: `--${name} was given ${value.length} times`,
      expected: 'one value',
    });
  return typeof value === 'string' ? value : undefined;
}

/** Parses the text in the same way as the values in a history, because it's compared with them. */
function jsonOf(flag: string, text: string, example: string): unknown {
  try {
    return parseExactly(text);
  } catch (cause) {
    throw new UsageError(
      {
        code: 'invalid-value',
        happened: `--${flag} is ${JSON.stringify(text)}`,
        expected: `JSON, for example ${example}`,
      },
      { cause },
    );
  }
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

const bytesPerUnit: Readonly<Record<string, number>> = {
  B: 1,
  KB: 1e3,
  MB: 1e6,
  GB: 1e9,
  KIB: 1024,
  MIB: 1024 ** 2,
  GIB: 1024 ** 3,
};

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

function workersOf(text: string): number {
  if (/^\d+$/.test(text)) return Number(text);
  throw new UsageError({
    code: 'invalid-value',
    happened: `--workers is ${JSON.stringify(text)}`,
    expected: `a whole number from 1 to ${mostWorkers}`,
  });
}
