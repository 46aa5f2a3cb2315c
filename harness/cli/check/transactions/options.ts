/** The flags of `harness check` for histories of transactions. */
import { type Level as IsolationLevel, levels as isolationLevels } from '../../../../checkers/isolation/levels.ts';
import type { TransactionModel } from '../../../../core/history/transactions/table.ts';
import { defined } from '../../../../core/util/defined.ts';
import { parseDurationMs, suggest, UsageError } from '../../../config/index.ts';
import type { Arguments, Flag } from '../../command.ts';

export const transactionModels = ['list-append', 'rw-register'] as const satisfies readonly TransactionModel[];

export const isolationFlag: Flag = {
  name: 'isolation',
  group: 'Model',
  kind: 'value',
  placeholder: 'level',
  description: `Isolation level that the database promises for transactions: ${isolationLevels.join(', ')}`,
  defaultText: 'strict-serializable, or strong-session-serializable for files without times',
};

export interface TransactionOptions {
  /** Absent: the operations tell. */
  readonly model?: TransactionModel;
  readonly promised?: IsolationLevel;
  readonly timeMs: number;
  readonly json: boolean;
  readonly quiet: boolean;
  readonly htmlFile?: string;
}

const defaultTimeMs = 60_000;
const used = new Set(['model', 'isolation', 'time-limit', 'json', 'quiet', 'html']);
/** Settings of the other models. */
const unused = [
  'initial',
  'initial-by-key',
  'nil-reads',
  'failed-cas',
  'write-answers',
  'partition',
  'order',
  'format',
  'memory-limit',
  'workers',
];

/** Does the command line ask for a check of transactions? `undefined`: the file has to tell. */
export function asksForTransactions(args: Arguments): boolean | undefined {
  const model = args['model'];
  if (transactionModels.some((name) => name === model)) return true;
  if (model === undefined) return args['isolation'] === undefined ? undefined : true;
  if (args['isolation'] === undefined) return false;
  throw new UsageError({
    code: 'invalid-arguments',
    happened: `--isolation was given together with --model ${String(model)}`,
    expected: `a model of transactions: ${transactionModels.join(' or ')}`,
  });
}

export function readTransactionOptions(args: Arguments): TransactionOptions {
  const extra = unused.find((name) => args[name] !== undefined && !used.has(name));
  if (extra !== undefined)
    throw new UsageError({
      code: 'invalid-arguments',
      happened: `--${extra} has no effect on transactions`,
      expected: `only ${[...used].map((name) => `--${name}`).join(', ')}`,
    });
  const model = transactionModels.find((name) => name === args['model']);
  const htmlFile = textOf(args, 'html');
  const promised = levelOf(textOf(args, 'isolation'));
  return {
    ...defined({ model, promised, htmlFile }),
    timeMs: durationOf(textOf(args, 'time-limit')),
    json: args['json'] === true,
    quiet: args['quiet'] === true,
  };
}

function textOf(args: Arguments, name: string): string | undefined {
  const value = args[name];
  if (Array.isArray(value))
    throw new UsageError({ code: 'given-twice', happened: `--${name} was given ${value.length} times`, expected: 'one value' });
  return typeof value === 'string' ? value : undefined;
}

/** People mean different levels by this name. */
const ambiguous = 'repeatable-read';

function levelOf(text: string | undefined): IsolationLevel | undefined {
  if (text === undefined) return undefined;
  const found = isolationLevels.find((level) => level === text);
  if (found !== undefined) return found;
  if (text === ambiguous)
    throw new UsageError({
      code: 'unknown-name',
      happened: '--isolation repeatable-read has two meanings',
      expected: 'snapshot-isolation, which PostgreSQL means by it, or serializable, which forbids write skew as well',
    });
  const suggestion = suggest(text, isolationLevels);
  throw new UsageError({
    code: 'unknown-name',
    happened: `there is no isolation level ${JSON.stringify(text)}`,
    expected: `one of ${isolationLevels.join(', ')}`,
    ...(suggestion === undefined ? {} : { advice: `--isolation ${suggestion}` }),
  });
}

function durationOf(text: string | undefined): number {
  if (text === undefined) return defaultTimeMs;
  const ms = parseDurationMs(text);
  if (ms !== undefined) return ms;
  throw new UsageError({
    code: 'invalid-value',
    happened: `--time-limit is ${JSON.stringify(text)}`,
    expected: 'a duration such as 60, 60s, 5m or 1500ms',
  });
}
