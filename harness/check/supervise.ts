/** Runs the check and returns its result, in a worker thread if it takes long. Running out of memory or time gives the verdict unknown. */
import { statSync } from 'node:fs';
import { Worker } from 'node:worker_threads';
import { modelNamed } from '../../checkers/index.ts';
import { standardInput } from '../../core/history/text-file.ts';
import { modelNames } from '../cli/check/options.ts';
import { type CheckProgress, startProgress } from '../cli/check/progress.ts';
import { UsageError } from '../config/index.ts';
import type { CheckDone, CheckMessage, CheckRequest } from './protocol.ts';
import { checkHistory } from './stages.ts';
import { freeReadingMs, longestDelayMs, stillReadingWords } from './time-left.ts';

/** The search stops itself at its time limit, but its preparation doesn't. The thread is stopped this long after the limit. */
const graceMs = 3_000;

/** An explanation gets what is left of the time limit, and at least this. */
const leastExplainMs = 500;
const unexplained = 'There was not enough time or memory to find out why. A higher --time-limit or --memory-limit allows more.';

/** A file up to this size is checked here first, because the check takes less time than the start of a thread. */
const smallBytes = 32 * 1024;
/** Signals wait while this thread is busy. */
const smallMs = 50;

export async function judge(request: CheckRequest, io: Parameters<typeof startProgress>[0], quiet: boolean): Promise<CheckDone> {
  return (await judgeSmall(request)) ?? judgeInThread(request, io, quiet);
}

/** A small compressed file can hold a long history. */
class NotSmall extends Error {}

/** `undefined`: the history isn't small, or it isn't plainly valid. A search for the reason may take long. */
async function judgeSmall({ settings, ...request }: CheckRequest): Promise<CheckDone | undefined> {
  const file = request.file === standardInput ? undefined : statSync(request.file, { throwIfNoEntry: false });
  if (file?.isFile() !== true || file.size > smallBytes) return undefined;
  let done: CheckDone | undefined;
  const limited = { ...settings, timeMs: Math.min(settings.timeMs, smallMs), workers: 1 };
  try {
    await checkHistory({ ...request, settings: limited, verdictOnly: true }, (message) => {
      if (message.kind === 'reading' && message.characters > smallBytes) throw new NotSmall();
      if (message.kind === 'done' && message.result.verdict === 'valid') done = message;
    });
  } catch (error) {
    if (!(error instanceof NotSmall)) throw error;
  }
  return done;
}

async function judgeInThread(request: CheckRequest, io: Parameters<typeof startProgress>[0], quiet: boolean): Promise<CheckDone> {
  const progress = startProgress(io, { quiet, timeLimitMs: request.settings.timeMs });
  const extension = import.meta.url.endsWith('.ts') ? 'ts' : 'js';
  const worker = new Worker(new URL(`./worker.${extension}`, import.meta.url), { workerData: request });
  try {
    return await outcomeOf(worker, request, progress);
  } finally {
    progress.stop();
    await worker.terminate();
  }
}

function outcomeOf(worker: Worker, request: CheckRequest, progress: CheckProgress): Promise<CheckDone> {
  const { file, settings } = request;
  return new Promise((resolve, reject) => {
    let checking = false;
    /** When the thread began to read. The time limit counts from then. */
    let since: number | undefined;
    const leftMs = (): number => settings.timeMs - (performance.now() - (since ?? performance.now()));
    let deadline: NodeJS.Timeout | undefined;
    /** The result so far, once it is known that the history is invalid. */
    let decided: CheckDone | undefined;
    const settle = (act: () => void): void => {
      clearTimeout(deadline);
      act();
    };
    const stopIn = (ms: number, outcome: () => CheckDone): void => {
      clearTimeout(deadline);
      deadline = setTimeout(() => resolve(outcome()), Math.min(ms, longestDelayMs));
    };
    worker.on('message', (message: CheckMessage) => {
      switch (message.kind) {
        case 'reading':
          // Loading the code doesn't count, so that a busy machine can still read a small file under a tiny limit.
          if (since === undefined || message.characters === 0) {
            since ??= performance.now();
            stopIn(Math.max(leftMs(), freeReadingMs), () => stillReading(request, settings.timeMs - leftMs()));
          }
          progress.reading(message.characters);
          return;
        case 'checking':
          checking = true;
          since ??= performance.now();
          progress.checking(message.operations);
          stopIn(Math.max(leftMs(), 0) + graceMs, () => undecided('time-limit', `Undecided after ${settings.timeMs} ms, the time limit.`));
          return;
        case 'decided': {
          const { done } = message;
          decided = { ...done, warnings: [...done.warnings, unexplained] };
          stopIn(Math.max(leftMs(), leastExplainMs), () => decided ?? done);
          progress.explaining();
          return;
        }
        case 'explaining':
          if (decided === undefined) clearTimeout(deadline);
          progress.explaining();
          return;
        case 'explained':
          decided = message.done;
          return;
        case 'malformed':
          settle(() => reject(malformed(file, message.line, message.message)));
          return;
        case 'unreadable':
          settle(() => reject(unreadable(file, message.message)));
          return;
        case 'done':
          settle(() => resolve(message));
      }
    });
    worker.on('error', (error: unknown) => {
      const exhausted = error instanceof Error && 'code' in error && error.code === 'ERR_WORKER_OUT_OF_MEMORY';
      const during = checking ? 'checking' : 'reading';
      if (exhausted && decided !== undefined) {
        const done = decided;
        settle(() => resolve(done));
        return;
      }
      settle(() =>
        exhausted
          ? resolve(undecided('memory-limit', `Undecided: memory ran out while ${during} ${file}.`))
          : reject(error instanceof Error ? error : new Error(String(error))),
      );
    });
    worker.on('exit', (code) =>
      settle(() => reject(new Error(`the thread that checks the history exited with ${code} before it sent a result`))),
    );
  });
}

export const unreadable = (file: string, why: string): UsageError =>
  new UsageError({ code: 'history-unreadable', happened: `${file} cannot be read: ${why}` });

/** Returns the error for a file with a malformed line. */
export function malformed(file: string, line: number | undefined, message: string): UsageError {
  const [, unknown] = /has no function ("[^"]*")/.exec(message) ?? [];
  if (unknown !== undefined) return unknownFunction(file, line, message, JSON.parse(unknown) as string);
  const at = line === undefined ? file : `${file}, line ${line}`;
  const [, expected, got] = /^(?:(expected .*?), (got .*))$/s.exec(message) ?? [];
  return new UsageError({
    code: 'history-unreadable',
    happened: expected === undefined ? `${at}: ${message}` : `${at}: ${got ?? ''}`,
    ...(expected === undefined
      ? { expected: 'a history: every invocation followed by at most one completion of the same process' }
      : { expected: expected.replace(/^expected /, '') }),
  });
}

function unknownFunction(file: string, line: number | undefined, message: string, f: string): UsageError {
  const happened = `${file}${line === undefined ? '' : `, line ${line}`}: ${message}`;
  // No model fits most transactions: they append to lists. The message doesn't say what these do.
  if (f === 'txn') {
    return new UsageError({
      code: 'history-unreadable',
      happened,
      expected: 'operations on one object',
      advice: '--model list-append or --model rw-register, which judge how transactions are isolated',
    });
  }
  const fitting = modelNames.filter((name) => modelNamed(name)?.functions.includes(f));
  return new UsageError({
    code: 'history-unreadable',
    happened,
    expected: 'a history in which the model knows all operations',
    ...(fitting.length === 0 ? {} : { advice: fitting.map((name) => `--model ${name}`).join(' or ') }),
  });
}

function stillReading({ file, format, settings }: CheckRequest, readMs: number): CheckDone {
  const message = stillReadingWords(file, settings.timeMs);
  return { ...undecided('time-limit', message), format: format ?? 'jsonl', readMs };
}

function undecided(kind: 'time-limit' | 'memory-limit', message: string): CheckDone {
  return {
    kind: 'done',
    format: 'jsonl',
    warnings: [],
    partition: 'key',
    result: {
      verdict: 'unknown',
      summary: message,
      examined: { operations: 0, ok: 0, fail: 0, info: 0, constraining: 0, partitions: 0, configurations: 0, mostHeld: 0 },
      reason: { kind, message },
    },
    isUnread: true,
    readMs: 0,
    checkMs: 0,
  };
}
