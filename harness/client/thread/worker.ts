/**
 * The thread of a user's client. It loads the target's file again, and performs operations with the functions there.
 * What they do to this thread (block it, fill its memory, throw in a callback) leaves the clock and the evidence of the
 * harness alone.
 */
import { parentPort, workerData } from 'node:worker_threads';
import { messageOf } from '../../../core/util/message-of.ts';
import { loadDefaultExport } from '../../load-module.ts';
import {
  type CallContext,
  type ClientProperties,
  callsFor,
  type InitialState,
  type OwnClient,
  type WorkloadCalls,
} from '../definition.ts';
import { importLibrary } from '../libraries.ts';
import { Refusal } from '../refusal.ts';
import { heartbeatMs, type Order, type Reply, type ThreadData } from './messages.ts';
import { plainJson } from './plain-data.ts';
import { NoSession, Sessions } from './sessions.ts';

const { file, workload, nodes, options, heartbeat } = workerData as ThreadData;
const beats = new Int32Array(heartbeat);
setInterval(() => Atomics.add(beats, 0, 1), heartbeatMs).unref();

const say = (reply: Reply): void => parentPort?.postMessage(reply);
const strayError = (error: unknown): void => say({ says: 'stray-error', message: messageOf(error) });
// Libraries emit errors of idle connections where nobody listens. That must not end the thread.
process.on('uncaughtException', strayError);
process.on('unhandledRejection', strayError);

/** Without a client, functions get the address of the node. */
const addressOnly: OwnClient = { connect: (place) => place };

interface Properties extends ClientProperties {
  readonly calls: WorkloadCalls<unknown>;
}

async function load(): Promise<Properties> {
  const properties = (await loadDefaultExport(file)) as ClientProperties;
  const functions = Object.fromEntries(workload.functions.map((name) => [name, {}]));
  const calls = callsFor(properties, { name: workload.name, functions });
  if (calls === undefined) throw new Error(`${file} has no operations for the workload ${workload.name}`);
  return { ...properties, calls };
}

function serve({ client = addressOnly, calls, teardown }: Properties): void {
  const sessions = new Sessions(client, nodes, strayError);
  const open = new Map<number, { abort(): void }>();
  const state: InitialState = { workload: workload.name, initial: workload.initial };
  const library = (name: string): Promise<unknown> => importLibrary(name, file);
  const contextOf = (signal: AbortSignal): CallContext => ({ workload: workload.name, options, signal, library });

  const invoke = async (
    { id, operation, endpoint }: Extract<Order, { does: 'invoke' }>,
    signal: AbortSignal,
  ): Promise<Reply> => {
    const { process } = operation;
    let session: unknown;
    try {
      const context = contextOf(signal);
      session = await sessions.of(process, endpoint, context);
      session = client.forOperation?.(session) ?? session;
      const json = plainJson(await calls.operations[operation.f]?.(operation, session, context));
      return { says: 'done', id, ...(json === undefined ? {} : { json }) };
    } catch (error) {
      if (error instanceof NoSession) return { says: 'failed', id, code: 'connection-refused', message: error.message };
      if (error instanceof Refusal) return { says: 'failed', id, code: error.code, message: error.message };
      if (client.isRefusal?.(error, session) === true)
        return { says: 'failed', id, code: 'refused', message: messageOf(error) };
      sessions.drop(process);
      const isLost = session !== undefined && client.isOpen?.(session) === false;
      return { says: 'failed', id, code: isLost ? 'connection-lost' : codeOf(error), message: messageOf(error) };
    } finally {
      if (signal.aborted) sessions.drop(process);
    }
  };

  const once = async (
    { does, id, endpoint }: Extract<Order, { does: 'setup' | 'teardown' }>,
    signal: AbortSignal,
  ): Promise<Reply> => {
    try {
      const session = await sessions.open(endpoint, contextOf(signal));
      try {
        await (does === 'setup' ? calls.setup?.(session, state) : teardown?.(session, state));
      } finally {
        await sessions.close(session);
      }
      return { says: 'done', id };
    } catch (error) {
      return {
        says: 'failed',
        id,
        code: error instanceof NoSession ? 'connection-refused' : 'unexpected-response',
        message: messageOf(error),
      };
    }
  };

  const obey = async (order: Order): Promise<void> => {
    if (order.does === 'abort') {
      open.get(order.id)?.abort();
      return;
    }
    if (order.does === 'close') {
      await sessions.closeAll();
      say({ says: 'done', id: order.id });
      return;
    }
    const controller = new AbortController();
    open.set(order.id, {
      abort: () => {
        // `fetch` rejects with this reason. Its name keeps a late response from counting as a wrong one.
        controller.abort(new DOMException('the deadline of the operation has passed', 'TimeoutError'));
        // The function may ignore the signal for ever. Its connection must not outlive the operation.
        if (order.does === 'invoke') sessions.drop(order.operation.process);
      },
    });
    const reply =
      order.does === 'invoke' ? await invoke(order, controller.signal) : await once(order, controller.signal);
    open.delete(order.id);
    say(reply);
  };
  parentPort?.on('message', (order: Order) => void obey(order));
}

const networkErrors: ReadonlySet<unknown> = new Set([
  'ECONNRESET',
  'ECONNREFUSED',
  'ECONNABORTED',
  'EPIPE',
  'ETIMEDOUT',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'UND_ERR_SOCKET',
]);

/** After any of them the operation may have happened. The code only says why its outcome is unknown. */
function codeOf(error: unknown): 'connection-lost' | 'timeout' | 'unexpected-response' {
  for (let cause = error; cause instanceof Error; cause = cause.cause) {
    if (cause.name === 'AbortError' || cause.name === 'TimeoutError') return 'timeout';
    if ('code' in cause && networkErrors.has(cause.code)) return 'connection-lost';
  }
  return 'unexpected-response';
}

try {
  serve(await load());
  say({ says: 'ready' });
} catch (error) {
  say({ says: 'unusable', reason: messageOf(error) });
}
