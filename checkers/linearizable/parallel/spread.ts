/** Scatter and gather: judges each shard in its own thread, and combines the results into one. */
import type { Operation } from '../../../core/history/index.ts';
import { type HistoryProblem, pairPositions } from '../prepare/calls.ts';
import type { LinearizabilityOptions, LinearizabilityResult, UnknownReason } from '../result.ts';
import {
  type Examined,
  linearizable,
  notAHistory,
  nothingExamined,
  nothingRead,
  unknown,
  vacuous,
} from '../verdicts.ts';
import type { FromWorker, ShardQuestion, ToWorker } from './protocol.ts';
import { buffersOf, shardByKey } from './shards.ts';

/** A thread that judges keys. Tests replace it. */
export interface KeyWorker {
  post(message: ToWorker, transfer: readonly ArrayBuffer[]): void;
  listen(onMessage: (message: FromWorker | Died) => void): void;
  stop(): Promise<void>;
}

export interface Died {
  readonly kind: 'died';
  readonly error: Error;
}

/**
 * Judges the keys of a history in several threads. `undefined`: the history has only one key, so threads can't share
 * the work.
 */
export async function spreadKeys<S>(
  operations: readonly Operation[],
  options: LinearizabilityOptions<S>,
  workers: number,
  startWorker: () => KeyWorker,
): Promise<LinearizabilityResult | undefined> {
  // A function can't be sent to a thread. The threads report a violation with a message instead.
  const { model, limits, onViolation, ...rest } = options;
  const deadline = Date.now() + limits.timeMs;
  const paired = pairPositions(operations);
  if ('problem' in paired) return notAHistory(paired.problem);
  const shards = shardByKey(operations, paired.calls, workers);
  if (shards.length < 2) return undefined;
  const question: ShardQuestion = { ...rest, limits, model: model.name };
  const heldKilobytes = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT * shards.length));
  const shared = { deadline, memoryBytes: limits.memoryBytes, heldKilobytes };
  const threads = shards.map(startWorker);
  try {
    return await new Promise((resolve, reject) => {
      const onMessage = collect(threads, limits.memoryBytes, { settle: resolve, onViolation });
      for (const [slot, shard] of shards.entries()) {
        const thread = threads[slot] as KeyWorker;
        thread.listen((message) => {
          if (message.kind === 'died' && !isOutOfMemory(message.error)) reject(message.error);
          else onMessage(slot, message);
        });
        thread.post({ kind: 'shard', shard, question, shared, slot }, buffersOf(shard));
      }
    });
  } finally {
    await Promise.all(threads.map((thread) => thread.stop()));
  }
}

function isOutOfMemory(error: Error): boolean {
  return 'code' in error && error.code === 'ERR_WORKER_OUT_OF_MEMORY';
}

interface Listener {
  settle(result: LinearizabilityResult): void;
  readonly onViolation: ((found: LinearizabilityResult) => void) | undefined;
}

/**
 * Waits until all threads have split their shards, then tells them to judge. Calls `settle` after the counterexample of
 * the first violation, or after the last result.
 */
function collect(
  threads: readonly KeyWorker[],
  memoryBytes: number,
  { settle, onViolation }: Listener,
): (slot: number, message: FromWorker | Died) => void {
  const cuts = new Map<number, Examined>();
  const problems: HistoryProblem[] = [];
  let pendingCuts = threads.length;
  let pendingResults = 0;
  let configurations = 0;
  let mostHeld = 0;
  let exhausted: UnknownReason | undefined;
  let hasAnswers = false;
  let isViolated = false;

  const examined = (): Examined => ({ ...[...cuts.values()].reduce(sum, nothingExamined), configurations, mostHeld });
  const beginJudging = (): void => {
    const [first] = problems.sort((a, b) => a.position - b.position);
    if (first !== undefined) {
      settle(notAHistory(first));
      return;
    }
    pendingResults = cuts.size;
    for (const slot of cuts.keys()) threads[slot]?.post({ kind: 'judge' }, []);
    if (pendingResults === 0) end();
  };
  const end = (): void => {
    const all = examined();
    if (exhausted !== undefined) settle(unknown(exhausted, all));
    else if (all.constraining === 0) settle(vacuous(all));
    else settle(hasAnswers ? linearizable(all) : nothingRead(all));
  };
  return (slot, message) => {
    switch (message.kind) {
      case 'cut':
        cuts.set(slot, message.examined);
        break;
      case 'problem':
        problems.push(message.problem);
        break;
      case 'died':
        exhausted ??= {
          kind: 'memory-limit',
          message: `Undecided within ${memoryBytes} bytes, the memory limit: a thread ran out of memory.`,
        };
        break;
      case 'violation':
        if (!isViolated) onViolation?.({ ...message.found, examined: examined() });
        isViolated = true;
        return;
      case 'judged': {
        const { verdict, reason, examined: own } = message.result;
        configurations += own.configurations;
        // The largest number of one search, not the sum, as in a check with one thread.
        mostHeld = Math.max(mostHeld, own.mostHeld);
        if (verdict === 'invalid') {
          settle({ ...message.result, examined: examined() });
          return;
        }
        if (verdict === 'valid') hasAnswers = true;
        if (reason !== undefined && reason.kind !== 'vacuous') exhausted ??= reason;
        break;
      }
      default:
        message satisfies never;
    }
    if (pendingCuts > 0) {
      pendingCuts -= 1;
      if (pendingCuts === 0) beginJudging();
    } else {
      pendingResults -= 1;
      if (pendingResults === 0) end();
    }
  };
}

function sum(a: Examined, b: Examined): Examined {
  return {
    operations: a.operations + b.operations,
    ok: a.ok + b.ok,
    fail: a.fail + b.fail,
    info: a.info + b.info,
    constraining: a.constraining + b.constraining,
    partitions: a.partitions + b.partitions,
    // The threads have not searched anything yet.
    configurations: 0,
    mostHeld: 0,
  };
}
