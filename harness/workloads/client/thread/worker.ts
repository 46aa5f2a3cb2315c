/**
 * The thread of a user's client. It loads the target's file again, and performs operations with the functions there.
 * What they do to this thread (block it, fill its memory, throw in a callback) leaves the clock and the evidence of the
 * harness alone.
 */
import { parentPort, workerData } from 'node:worker_threads';
import { messageOf } from '../../../../core/util/message-of.ts';
import { loadExports } from '../../../user-code/index.ts';
import {
  type CallContext,
  type ClientProperties,
  callsFor,
  type InitialState,
  type OwnClient,
  type WorkloadCalls,
} from '../definition.ts';
import { importLibrary } from '../libraries.ts';
import { heartbeatMs, type Order, type Reply, type ThreadData } from './messages.ts';
import { perform } from './perform.ts';
import { NoSession, Sessions } from './sessions.ts';
import { interceptConnections } from './sockets.ts';

const { file, packageModules, journeys, workload, nodes, redirects, options, heartbeat } = workerData as ThreadData;
interceptConnections(redirects);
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
  const exported = file === undefined ? {} : await loadExports(file, packageModules);
  const properties = (exported['default'] ?? {}) as ClientProperties;
  if (journeys !== undefined) {
    const { serveJourneys } = await import('../../journeys/performer/serve.ts');
    const further = await Promise.all(journeys.files.map((one) => loadExports(one, packageModules)));
    serveJourneys(journeys.port, [exported, ...further]);
  }
  const functions = Object.fromEntries(workload.functions.map((name) => [name, {}]));
  const calls = callsFor(properties, { name: workload.name, functions });
  if (calls === undefined) throw new Error(`${file} has no operations for the workload ${workload.name}`);
  return { ...properties, calls };
}

function serve({ client = addressOnly, calls, teardown }: Properties): void {
  const sessions = new Sessions(client, nodes, strayError);
  const open = new Map<number, AbortController>();
  const performer = { client, operations: calls.operations, sessions };
  const state: InitialState = { workload: workload.name, initial: workload.initial };
  const library = (name: string): Promise<unknown> => importLibrary(name, file ?? '');
  const contextOf = (signal: AbortSignal): CallContext => ({ workload: workload.name, options, signal, library });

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
      const code = error instanceof NoSession ? 'connection-refused' : 'unexpected-response';
      return { says: 'failed', id, error: { code, message: messageOf(error) } };
    }
  };

  const obey = async (order: Order): Promise<void> => {
    if (order.does === 'abort') {
      // `fetch` rejects with this reason.
      open.get(order.id)?.abort(new DOMException('the deadline of the operation has passed', 'TimeoutError'));
      return;
    }
    if (order.does === 'close') {
      await sessions.closeAll();
      say({ says: 'done', id: order.id });
      return;
    }
    const controller = new AbortController();
    open.set(order.id, controller);
    const { signal } = controller;
    const reply = await (order.does === 'invoke' ? perform(performer, order, contextOf(signal)) : once(order, signal));
    open.delete(order.id);
    say(reply);
  };
  parentPort?.on('message', (order: Order) => void obey(order));
}

try {
  serve(await load());
  say({ says: 'ready' });
} catch (error) {
  say({ says: 'unusable', reason: messageOf(error) });
}
