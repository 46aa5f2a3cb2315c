/**
 * Performs operations with a user's own client, in a thread of its own. A client that blocks its thread or fills its
 * memory costs the operations that are open then: their outcome is unknown, and a new thread goes on.
 */
import { appendFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { isDefinite, type OperationError } from '../../../../core/history/index.ts';
import { messageOf } from '../../../../core/util/message-of.ts';
import type { Random } from '../../generator/index.ts';
import { createAffinity } from '../affinity.ts';
import type { NodePlace } from '../definition.ts';
import { Refusal } from '../refusal.ts';
import type { ClientOperation, ClientOptions, Endpoint, OperationMeaning, Outcome, WorkloadClient } from '../types.ts';
import { heartbeatMs, type Order, type Reply, type ThreadData } from './messages.ts';

export interface ThreadClientOptions extends Pick<ClientOptions, 'affinity'> {
  /** The target's file, which the thread loads again. */
  readonly file: ThreadData['file'];
  readonly packageModules: ThreadData['packageModules'];
  /** Is called for each thread that starts. */
  readonly journeys?: (() => ThreadData['journeys']) | undefined;
  readonly workload: {
    readonly name: string;
    readonly functions: Readonly<Record<string, OperationMeaning>>;
    readonly initial?: unknown;
  };
  readonly endpoints: readonly Endpoint[];
  readonly nodes?: readonly NodePlace[];
  readonly redirects?: ThreadData['redirects'];
  readonly options?: ThreadData['options'];
  readonly random: Random;
  /** Gets what the client prints. On standard output it could be taken for a result of the harness. */
  readonly logFile: string;
  /** Tells the user what the client did besides its operations. */
  readonly note: (message: string) => void;
}

export interface ThreadClient extends WorkloadClient {
  /**
   * Runs the target's `setup`, or `teardown`, on the first node that can be reached. Rejects with the reason if it
   * fails.
   */
  once(does: 'setup' | 'teardown', signal: AbortSignal): Promise<void>;
}

type Settled = Extract<Reply, { says: 'done' | 'failed' }>;

/** A thread that shows no life for so long is blocked. A large answer may take a while to read. */
const blockedAfterMs = 3000;
const memoryMb = 1024;
/** How many different messages are shown. More would hide everything else that the run prints. */
const notesMax = 10;
const closingMs = 2000;
const startingMs = 10_000;
const pollMs = 100;

/** Resolves once the file is loaded, so that no operation waits for that. Rejects with what the file threw. */
export async function startThreadClient(options: ThreadClientOptions): Promise<ThreadClient> {
  const client = new Client(options);
  await client.ready();
  return client;
}

class Client implements ThreadClient {
  readonly pureFunctions: readonly string[];
  readonly #options: ThreadClientOptions;
  readonly #affinity: ReturnType<typeof createAffinity>;
  readonly #open = new Map<number, (reply: Settled) => void>();
  #thread: Thread;
  #lastId = 0;
  readonly #noted = new Set<string>();
  #closed = false;

  constructor(options: ThreadClientOptions) {
    this.#options = options;
    this.#affinity = options.affinity ?? createAffinity(options.endpoints, options.random);
    this.pureFunctions = Object.entries(options.workload.functions).flatMap(([name, { pure }]) =>
      pure === true ? [name] : [],
    );
    this.#thread = this.#start();
  }

  ready(): Promise<void> {
    return this.#thread.ready;
  }

  async invoke(operation: ClientOperation, signal: AbortSignal): Promise<Outcome> {
    const endpoint = this.#affinity.of(operation.process);
    const reply = await this.#order((id) => ({ does: 'invoke', id, operation, endpoint }), signal);
    const outcome = this.#outcomeOf(operation, reply, endpoint.node);
    this.#affinity.after(operation.process, outcome);
    return outcome;
  }

  async once(does: 'setup' | 'teardown', signal: AbortSignal): Promise<void> {
    const began = Date.now();
    let reply = await this.#onFirstNode(does, signal);
    // A database accepts connections a moment before it serves them.
    while (
      reply.says === 'failed' &&
      reply.error.code === 'connection-refused' &&
      Date.now() - began < startingMs &&
      !signal.aborted
    ) {
      await sleep(pollMs);
      reply = await this.#onFirstNode(does, signal);
    }
    if (reply.says === 'failed') throw new Error(reply.error.message);
  }

  async #onFirstNode(does: 'setup' | 'teardown', signal: AbortSignal): Promise<Settled> {
    let reply: Settled | undefined;
    for (const endpoint of this.#options.endpoints) {
      reply = await this.#order((id) => ({ does, id, endpoint }), signal);
      // A part of it may have happened, so only a node that was never reached can be left out.
      if (reply.says === 'done' || reply.error.code !== 'connection-refused') break;
    }
    if (reply === undefined) throw new Error('there is no node');
    return reply;
  }

  async close(): Promise<void> {
    this.#closed = true;
    if (this.#open.size === 0) {
      const closing = new AbortController();
      const timer = setTimeout(() => this.#settleAll('the client did not close its connections'), closingMs);
      await this.#order((id) => ({ does: 'close', id }), closing.signal);
      clearTimeout(timer);
    }
    await this.#thread.end();
    this.#settleAll('the run has ended');
  }

  #order(order: (id: number) => Order, signal: AbortSignal): Promise<Settled> {
    const id = ++this.#lastId;
    return new Promise((resolve) => {
      const abort = (): void => this.#thread.tell({ does: 'abort', id });
      this.#open.set(id, (reply) => {
        this.#open.delete(id);
        signal.removeEventListener('abort', abort);
        resolve(reply);
      });
      signal.addEventListener('abort', abort, { once: true });
      this.#thread.tell(order(id));
    });
  }

  #start(): Thread {
    const { file, workload, nodes = [], redirects = new Map(), options = {}, logFile } = this.#options;
    const { name, functions, initial } = workload;
    return startThread(
      {
        file,
        packageModules: this.#options.packageModules,
        journeys: this.#options.journeys?.(),
        workload: { name, functions: Object.keys(functions), initial },
        nodes,
        redirects,
        options,
      },
      logFile,
      {
        onReply: (reply) => this.#open.get(reply.id)?.(reply),
        onStrayError: (message) => this.#note(`the client threw an error outside of its operations: ${message}`),
        onEnd: (reason) => {
          if (this.#closed) return;
          this.#note(`the thread of the client ended: ${reason}; a new one goes on`);
          this.#thread = this.#start();
          this.#settleAll(reason);
        },
      },
    );
  }

  #settleAll(reason: string): void {
    const error = { code: 'client-failed', message: reason } as const;
    for (const [id, settle] of [...this.#open]) settle({ says: 'failed', id, error });
  }

  #outcomeOf(operation: ClientOperation, reply: Settled, node: string): Outcome {
    const read = this.#read(operation, reply);
    if ('value' in read) return { type: 'ok', value: read.value, node };
    const isPure = this.pureFunctions.includes(operation.f);
    return { type: isPure || isDefinite(read.error.code) ? 'fail' : 'info', error: read.error, node };
  }

  /** The workload knows which results make sense. */
  #read(operation: ClientOperation, reply: Settled): { readonly value: unknown } | { readonly error: OperationError } {
    if (reply.says === 'failed') return { error: reply.error };
    const answer = reply.json === undefined ? undefined : (JSON.parse(reply.json) as unknown);
    const meaning = this.#options.workload.functions[operation.f];
    try {
      return { value: meaning === undefined ? answer : meaning.result(answer, operation) };
    } catch (error) {
      return {
        error: { code: error instanceof Refusal ? error.code : 'unexpected-response', message: messageOf(error) },
      };
    }
  }

  #note(message: string): void {
    if (this.#noted.has(message) || this.#noted.size >= notesMax) return;
    this.#noted.add(message);
    this.#options.note(
      this.#noted.size === notesMax ? `${message}; other errors of the client are not shown` : message,
    );
  }
}

interface Thread {
  /** Rejects with the reason if the file can't be used. */
  readonly ready: Promise<void>;
  tell(order: Order): void;
  end(): Promise<void>;
}

interface Listener {
  onReply(reply: Settled): void;
  onStrayError(message: string): void;
  /** The thread ended although nobody asked it to. */
  onEnd(reason: string): void;
}

function startThread(data: Omit<ThreadData, 'heartbeat'>, logFile: string, listener: Listener): Thread {
  const heartbeat = new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT);
  const extension = import.meta.url.endsWith('.ts') ? 'ts' : 'js';
  const worker = new Worker(new URL(`./worker.${extension}`, import.meta.url), {
    workerData: { ...data, heartbeat } satisfies ThreadData,
    transferList: data.journeys === undefined ? [] : [data.journeys.port],
    resourceLimits: { maxOldGenerationSizeMb: memoryMb },
    stdout: true,
    stderr: true,
  });
  for (const output of [worker.stdout, worker.stderr])
    output.on('data', (text: Buffer) => appendFileSync(logFile, text));
  let isReady = false;
  let hasEnded = false;
  let lives: NodeJS.Timeout | undefined;
  const end = (reason: string): void => {
    if (hasEnded) return;
    hasEnded = true;
    clearInterval(lives);
    void worker.terminate();
    listener.onEnd(reason);
  };
  const ready = new Promise<void>((resolve, reject) => {
    worker.on('message', (reply: Reply) => {
      if (hasEnded) return;
      if (reply.says === 'ready') {
        isReady = true;
        lives = watchLife(new Int32Array(heartbeat), () => end(`its code blocked it for ${blockedAfterMs / 1000} s`));
        resolve();
      } else if (reply.says === 'unusable') {
        reject(new Error(reply.reason));
      } else if (reply.says === 'stray-error') {
        listener.onStrayError(reply.message);
      } else {
        listener.onReply(reply);
      }
    });
    const ended = (reason: string): void => {
      if (isReady) end(reason);
      else reject(new Error(reason));
    };
    worker.on('error', (error) => ended(messageOf(error)));
    worker.on('exit', (code) => ended(`it exited with code ${code}`));
  });
  ready.catch(() => undefined);
  return {
    ready,
    tell: (order) => worker.postMessage(order),
    end: async () => {
      hasEnded = true;
      clearInterval(lives);
      await worker.terminate();
    },
  };
}

/** Calls `onBlocked` once the beats stop. Only time in which this thread itself was awake counts. */
function watchLife(beats: Int32Array, onBlocked: () => void): NodeJS.Timeout {
  let seen = -1;
  let silentMs = 0;
  return setInterval(() => {
    const now = Atomics.load(beats, 0);
    silentMs = now === seen ? silentMs + heartbeatMs : 0;
    seen = now;
    if (silentMs >= blockedAfterMs) onBlocked();
  }, heartbeatMs).unref();
}
