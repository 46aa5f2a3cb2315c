/**
 * Runs a check in a worker thread, and keeps its time limit. Running out of time or memory gives the verdict unknown.
 */
import { statSync } from 'node:fs';
import { Worker } from 'node:worker_threads';
import { standardInput } from '../../../core/history/text-file.ts';
import { UsageError } from '../../config/index.ts';
import type { Caller, Check, CheckRequest, FromWorker, ModelCheck } from './protocol.ts';
import { runStages } from './stages.ts';
import { freeReadingMs, longestDelayMs, stillReadingWords } from './time-left.ts';

/** A search stops itself at its time limit, but its preparation doesn't. The worker is stopped this long after it. */
const graceMs = 3_000;

/** The search for a counterexample gets what is left of the time limit, and at least this. */
const leastExplainMs = 500;
const unexplained =
  'There was not enough time or memory to find out why. A higher --time-limit or --memory-limit allows more.';

/** A file up to this size is checked here first, because the check takes less time than the start of a thread. */
const smallBytes = 32 * 1024;
/** Signals wait while this thread is busy. */
const smallMs = 50;

export async function supervise(request: CheckRequest, caller: Caller): Promise<Check> {
  const small = await checkSmall(request, caller);
  if (small !== undefined) return small;
  const extension = import.meta.url.endsWith('.ts') ? 'ts' : 'js';
  // A worker inherits the flags of Node.js, and refuses to load its file under this one.
  const flags = process.execArgv.some((flag) => flag.startsWith('--input-type')) ? { execArgv: [] } : {};
  const worker = new Worker(new URL(`./worker.${extension}`, import.meta.url), { workerData: request, ...flags });
  try {
    return await outcomeOf(worker, request, caller);
  } finally {
    await worker.terminate();
  }
}

/** A small compressed file can hold a long history. */
class NotSmall extends Error {}

/** `undefined`: the history isn't small, or it isn't plainly valid. A search for a counterexample may take long. */
async function checkSmall({ settings, ...request }: CheckRequest, caller: Caller): Promise<Check | undefined> {
  // A map may have a state, so it must see each entry only once.
  if (request.task.kind !== 'model' || request.isMapped || request.file === standardInput) return undefined;
  const file = statSync(request.file, { throwIfNoEntry: false });
  if (file?.isFile() !== true || file.size > smallBytes) return undefined;
  const limited = { ...settings, timeMs: Math.min(settings.timeMs, smallMs), workers: 1 };
  const report: Caller['report'] = (progress) => {
    if (progress.kind === 'reading' && progress.characters > smallBytes) throw new NotSmall();
  };
  try {
    const check = await runStages({ ...request, settings: limited, verdictOnly: true }, { ...caller, report });
    return check.result.verdict === 'valid' ? check : undefined;
  } catch (error) {
    if (error instanceof NotSmall) return undefined;
    throw error;
  }
}

function outcomeOf(worker: Worker, request: CheckRequest, caller: Caller): Promise<Check> {
  const { timeMs } = request.settings;
  let deadline: NodeJS.Timeout | undefined;
  let isSettled = false;
  return new Promise<Check>((resolve, reject) => {
    let stage: 'reading' | 'checking' = 'reading';
    /** When the worker began to read. Loading its code doesn't count, so that a busy machine can keep a tiny limit. */
    let since: number | undefined;
    const usedMs = (): number => performance.now() - (since ?? performance.now());
    const readMs = (): number => (stage === 'reading' ? usedMs() : 0);
    /** The result so far, once it is known that the history is invalid. */
    let decided: ModelCheck | undefined;
    const stopIn = (ms: number, why: string): void => {
      since ??= performance.now();
      clearTimeout(deadline);
      deadline = setTimeout(
        () => resolve(decided ?? stopped(request, 'time-limit', why, readMs())),
        Math.min(ms, longestDelayMs),
      );
    };
    const late = `Undecided after ${timeMs} ms, the time limit.`;
    const answer = (result: Promise<unknown>): void =>
      void result.then((value) => worker.postMessage(value)).catch(reject);
    worker.on('message', (message: FromWorker) => {
      // A message that was under way must not start a timer that keeps the process alive.
      if (isSettled) return;
      switch (message.kind) {
        case 'reading':
          if (since === undefined || message.characters === 0)
            stopIn(Math.max(timeMs - usedMs(), freeReadingMs), stillReadingWords(request.file, timeMs));
          break;
        case 'checking':
          stage = 'checking';
          stopIn(Math.max(timeMs - usedMs(), 0) + graceMs, late);
          break;
        case 'decided':
          decided = { ...message.check, notes: [...message.check.notes, unexplained] };
          stopIn(Math.max(timeMs - usedMs(), leastExplainMs), late);
          break;
        case 'explaining':
          // The verdict is certain but has not been sent, and what follows has limits of its own.
          if (decided === undefined) clearTimeout(deadline);
          break;
        case 'explained':
          decided = message.check;
          break;
        case 'map':
          return answer(caller.map(message.entries));
        case 'check':
          return answer(caller.check(message.history, message.limits));
        case 'refused':
          return reject(new UsageError(message.problem));
        case 'done':
          return resolve(message.check);
      }
      caller.report(message);
    });
    worker.on('error', (error: unknown) => {
      if (error instanceof Error && 'code' in error && error.code === 'ERR_WORKER_OUT_OF_MEMORY')
        resolve(
          decided ??
            stopped(request, 'memory-limit', `Undecided: memory ran out while ${stage} ${request.name}.`, readMs()),
        );
      else reject(error instanceof Error ? error : new Error(String(error)));
    });
    worker.on('exit', (code) =>
      reject(new Error(`the thread that checks the history exited with ${code} before it sent a result`)),
    );
  }).finally(() => {
    isSettled = true;
    clearTimeout(deadline);
  });
}

/** The outcome of a check whose worker was stopped. */
function stopped(
  { task, format = 'jsonl' }: CheckRequest,
  kind: 'time-limit' | 'memory-limit',
  summary: string,
  readMs: number,
): Check {
  const unknown = { verdict: 'unknown', summary } as const;
  if (task.kind === 'transactions') return { kind: 'stopped', notes: [], result: unknown };
  if (task.kind === 'checker')
    return { kind: 'checker', notes: [], result: { ...unknown, question: task.question, examined: {}, evidence: [] } };
  const examined = {
    operations: 0,
    ok: 0,
    fail: 0,
    info: 0,
    constraining: 0,
    partitions: 0,
    configurations: 0,
    mostHeld: 0,
  };
  const result = { ...unknown, examined, reason: { kind, message: summary } };
  return { kind: 'model', notes: [], result, format, partition: 'key', isUnread: true, readMs, checkMs: 0 };
}
