/**
 * Shards the keys of a history over several threads. Each key is a separate object (linearizability is local: Herlihy
 * and Wing 1990, §3.3). So one key without a linearization decides the verdict, and the check need not wait for the
 * other keys.
 *
 *     await checkLinearizableInParallel(history, { model: models['cas-register'], limits, workers: 4 })
 */
import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import type { Operation } from '../../../core/history/index.ts';
import { type Model, modelNamed } from '../../models/index.ts';
import { checkOneMeaning } from '../check.ts';
import { judgeMeanings } from '../meanings.ts';
import { realTimeOrder } from '../prepare/calls.ts';
import type { LinearizabilityOptions, LinearizabilityResult } from '../result.ts';
import type { FromWorker } from './protocol.ts';
import { type KeyWorker, spreadKeys } from './spread.ts';

/**
 * Sending most keys to another thread takes longer than judging them. Threads help only if the search is long, which
 * the check can't know in advance. So it begins in the caller's thread, with enough time for a history that needs
 * little search.
 */
const callerThreadMs = 500;
const callerThreadMsPerOperation = 1.5e-3;
/** The check of a shorter history begins in the caller's thread even if the caller sets `workers`. */
const manyOperations = 20_000;
const maxWorkers = 8;

/** The options of a check that spreads the keys over worker threads. */
export interface ParallelOptions<S> extends LinearizabilityOptions<S> {
  /**
   * The maximum number of threads. 1: only the caller's thread. Default: one for each processor, up to 8, used only if
   * a check takes long.
   */
  readonly workers?: number;
}

/** Like `checkLinearizable`. If several keys violate the model, the result may describe any one of them. */
export async function checkLinearizableInParallel<S>(
  operations: readonly Operation[],
  options: ParallelOptions<S>,
): Promise<LinearizabilityResult> {
  const meanings = judgeMeanings(operations, options);
  let next = meanings.next();
  while (next.done !== true)
    next = meanings.next(await checkOneMeaningInParallel(next.value.operations, next.value.options));
  return next.value;
}

/** Like `checkLinearizableInParallel`, for a history in which each answer has one meaning. */
export async function checkOneMeaningInParallel<S>(
  operations: readonly Operation[],
  { workers: requestedWorkers, ...options }: ParallelOptions<S>,
): Promise<LinearizabilityResult> {
  const workers = requestedWorkers ?? defaultWorkers();
  if (workers < 2 || !isKeyed(options.model) || !hasSeveralKeys(operations))
    return checkOneMeaning(operations, options);
  const { limits } = options;
  if (requestedWorkers === undefined || operations.length < manyOperations) {
    const timeMs = Math.min(callerThreadMs + callerThreadMsPerOperation * operations.length, limits.timeMs);
    const result = checkOneMeaning(operations, { ...options, limits: { ...limits, timeMs } });
    if (result.reason?.kind !== 'time-limit' || timeMs === limits.timeMs) return result;
  }
  // Which of several clients came first concerns all keys at once.
  if (!realTimeOrder(operations).exact) return checkOneMeaning(operations, options);
  try {
    return (await spreadKeys(operations, options, workers, startWorker)) ?? checkOneMeaning(operations, options);
  } catch (error) {
    // The history has a value that can't be sent to another thread, for example a function. This thread can still judge
    // it.
    if (error instanceof DOMException && error.name === 'DataCloneError') return checkOneMeaning(operations, options);
    throw error;
  }
}

function defaultWorkers(): number {
  return Math.min(availableParallelism(), maxWorkers);
}

/**
 * True if threads can judge the keys separately: the model is a built-in one, which a thread finds by name, and has one
 * state for each key.
 */
function isKeyed<S>(model: Model<S>): boolean {
  const known: unknown = modelNamed(model.name);
  return known === model && model.partition === undefined;
}

function hasSeveralKeys(operations: readonly Operation[]): boolean {
  const first = operations.find(({ key }) => key !== undefined)?.key;
  return operations.some(({ key }) => key !== undefined && key !== first);
}

function startWorker(): KeyWorker {
  const extension = import.meta.url.endsWith('.ts') ? 'ts' : 'js';
  const worker = new Worker(new URL(`./keys-worker.${extension}`, import.meta.url));
  return {
    post: (message, transfer) => worker.postMessage(message, transfer),
    listen(onMessage) {
      worker.on('message', (message: FromWorker) => onMessage(message));
      worker.on('error', (error: unknown) =>
        onMessage({ kind: 'died', error: error instanceof Error ? error : new Error(String(error)) }),
      );
    },
    stop: async () => {
      await worker.terminate();
    },
  };
}
