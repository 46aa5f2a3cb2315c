/**
 * Takes operations from the generator when they are due, gives each to a logical process, and records its invocation
 * and completion. One pass of the loop
 *   1. records every completion that is ready and tells the generator,
 *   2. takes operations from the generator until none is due; each is recorded before it is sent,
 *   3. waits for a completion, or until the next operation is due.
 * Completions are recorded first. Otherwise an operation could seem to begin before another one that had already ended.
 */

import type { OperationEntry, Process, Recorder } from '../../../core/history/index.ts';
import type { Draft } from '../../../core/util/draft.ts';
import { type Generator, Interpreter, type Invocation } from '../generator/index.ts';
import { Calls } from './settle.ts';
import { type ClientStats, createStats, type StatsCounter } from './stats.ts';
import type { Outcome, WorkloadClient } from './types.ts';

/** Longest time that a timer can be set for. */
const maxTimerMs = 2 ** 31 - 1;
const nsPerMs = 1e6;

export interface RunClientsOptions {
  readonly generator: Generator;
  /**
   * Called once, when `generator` has ended and no operation is open. The same processes go on with the generator that
   * it returns.
   */
  readonly afterwards?: () => Promise<Generator | undefined>;
  /** Closed when the run ends. */
  readonly client: WorkloadClient;
  readonly recorder: Pick<Recorder, 'append'>;
  /** Logical processes: operations that can be open at once. */
  readonly concurrency: number;
  /** See `InterpreterOptions`. For clients that go on after others of the same run. */
  readonly firstProcess?: number;
  /** After this time the outcome of an operation is unknown, and its process number is not used again. */
  readonly opDeadlineMs: number;
  /** Nanoseconds since the run began, the clock of the recorder. */
  readonly now: () => number;
  /** Stops the run: open operations are recorded as interrupted, and the promise resolves. */
  readonly signal: AbortSignal;
}

/** Runs until the generator has no more operations and all have completed, or until the run is stopped. */
export async function runClients(options: RunClientsOptions): Promise<ClientStats> {
  try {
    return await new Promise((resolve, reject) => new ClientRun(options, resolve, reject).begin());
  } finally {
    await options.client.close();
  }
}

class ClientRun {
  readonly #options: RunClientsOptions;
  readonly #interpreter: Interpreter;
  readonly #stats: StatsCounter = createStats();
  readonly #open = new Map<Process, Invocation>();
  readonly #calls: Calls;
  readonly #resolve: (stats: ClientStats) => void;
  readonly #reject: (error: unknown) => void;
  #ready: { readonly invocation: Invocation; readonly outcome: Outcome }[] = [];
  #timer: NodeJS.Timeout | undefined;
  #scheduled = false;
  #ended = false;
  #afterwards: RunClientsOptions['afterwards'];
  #isBetweenGenerators = false;

  constructor(options: RunClientsOptions, resolve: (stats: ClientStats) => void, reject: (error: unknown) => void) {
    this.#options = options;
    this.#afterwards = options.afterwards;
    this.#resolve = resolve;
    this.#reject = reject;
    this.#calls = new Calls(options.client, options.opDeadlineMs);
    this.#interpreter = new Interpreter({
      generator: options.generator,
      concurrency: options.concurrency,
      firstProcess: options.firstProcess,
      onNote: ({ count }) => this.#stats.missed(count),
    });
  }

  begin(): void {
    this.#options.signal.addEventListener('abort', this.#onAbort, { once: true });
    this.#pass();
  }

  readonly #onAbort = (): void => this.#schedule();

  /**
   * Schedules a pass after the I/O that is ready now, so that responses that have arrived are recorded before new
   * operations are sent.
   */
  #schedule(): void {
    if (this.#scheduled) return;
    this.#scheduled = true;
    setImmediate(() => {
      this.#scheduled = false;
      this.#pass();
    });
  }

  #pass(): void {
    if (this.#ended || this.#isBetweenGenerators) return;
    clearTimeout(this.#timer);
    try {
      this.#recordReady();
      if (this.#options.signal.aborted) this.#stop();
      this.#issue();
    } catch (error) {
      // The recorder can't write, or the generator has a bug. The rest of the history would be wrong, so the run ends.
      this.#end(() => this.#reject(error));
    }
  }

  #recordReady(): void {
    const ready = this.#ready;
    this.#ready = [];
    for (const { invocation, outcome } of ready) this.#complete(invocation, outcome);
  }

  #issue(): void {
    for (;;) {
      const now = this.#options.now();
      const step = this.#interpreter.next(now);
      switch (step.kind) {
        case 'invoke':
          this.#invoke(step.invocation);
          break;
        case 'wait':
          this.#stats.waiting(step.waiting);
          if (step.until !== undefined) {
            const delayMs = Math.min(maxTimerMs, Math.ceil((step.until - now) / nsPerMs));
            this.#timer = setTimeout(() => this.#schedule(), delayMs);
          }
          return;
        case 'done':
          if (this.#open.size === 0) this.#endOrContinue();
          return;
      }
    }
  }

  #endOrContinue(): void {
    const afterwards = this.#afterwards;
    this.#afterwards = undefined;
    if (afterwards === undefined) {
      this.#end(() => this.#resolve(this.#stats.total()));
      return;
    }
    this.#isBetweenGenerators = true;
    afterwards().then(
      (generator) => {
        if (generator !== undefined) this.#interpreter.continueWith(generator);
        this.#isBetweenGenerators = false;
        this.#pass();
      },
      (error: unknown) => this.#end(() => this.#reject(error)),
    );
  }

  #invoke(invocation: Invocation): void {
    const { recorder } = this.#options;
    const { f, value, key, process, time } = invocation;
    const target = key === undefined ? { f, value, process } : { f, value, process, key };
    const entry: Draft<OperationEntry> = { process, type: 'invoke', f, value };
    if (key !== undefined) entry.key = key;
    entry.intended = time;
    this.#interpreter.invoked(recorder.append(entry));
    this.#stats.invoked(f);
    this.#open.set(process, invocation);
    this.#calls.start(target, (outcome) => {
      this.#ready.push({ invocation, outcome });
      this.#schedule();
    });
  }

  #complete(invocation: Invocation, outcome: Outcome): void {
    const { f, key, process } = invocation;
    this.#open.delete(process);
    const { type } = outcome;
    const value = outcome.value === undefined && outcome.type !== 'ok' ? invocation.value : outcome.value;
    const entry: Draft<OperationEntry> = { process, type, f, value };
    if (key !== undefined) entry.key = key;
    if (outcome.node !== undefined) entry.node = outcome.node;
    if (outcome.type !== 'ok') entry.error = outcome.error;
    const event = this.#options.recorder.append(entry);
    this.#stats.completed(f, type);
    this.#interpreter.completed(event);
  }

  /**
   * Starts no more operations. Open operations are aborted and recorded as interrupted, because their outcome is
   * unknown.
   */
  #stop(): void {
    this.#interpreter.stop();
    this.#calls.abandon();
    for (const invocation of [...this.#open.values()]) {
      const message = 'the run was stopped before the call completed';
      this.#complete(invocation, { type: 'info', error: { code: 'interrupted', message } });
    }
  }

  #end(settle: () => void): void {
    this.#ended = true;
    clearTimeout(this.#timer);
    this.#options.signal.removeEventListener('abort', this.#onAbort);
    this.#calls.abandon();
    settle();
  }
}
