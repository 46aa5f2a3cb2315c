/**
 * An acceptor that recovers from a full disk. After a failed append, the acceptor's memory holds more than its disk, so
 * it must not respond any more. It is replaced by a new acceptor that reads its state from the disk, as after a
 * restart.
 *
 * After a failed *sync* the log stays closed. The kernel may have dropped the data and still return it to readers
 * (Rebello et al., "Can Applications Recover from fsync Failures?", ATC 2020). An operator has to check the disk and
 * restart the node.
 */
import type { Runtime } from '../runtime/port.ts';
import { Acceptor, type AcceptorOptions } from './acceptor.ts';
import { AppendRefusedError } from './write-ahead-log.ts';

/** The methods of an acceptor that serve requests, and `close`. */
export type AcceptorPort = Pick<Acceptor, 'prepare' | 'accept' | 'read' | 'raiseFence' | 'scan' | 'fences' | 'close'>;

/** The replica could not write to its disk. The request had no effect and never will. */
export class ReplicaRefusesError extends Error {
  override readonly name = 'ReplicaRefusesError';
}

/**
 * Pause before each attempt to open the log again. Each attempt reads the whole log, so it must not be made too often.
 */
const reopenPauseMs = 250;

export async function openRecoveringAcceptor(runtime: Runtime, options: AcceptorOptions): Promise<AcceptorPort> {
  let acceptor: Acceptor | undefined = await Acceptor.open(runtime, options);
  let reopening: Promise<void> = Promise.resolve();
  const closed = new AbortController();

  const reopen = async (failed: Acceptor): Promise<void> => {
    await failed.close();
    while (!closed.signal.aborted) {
      await runtime.timers.sleep(reopenPauseMs, closed.signal).catch(() => undefined);
      try {
        acceptor = await Acceptor.open(runtime, options);
        return;
      } catch (error) {
        runtime.log.error('wal.reopen-failed', { replica: options.replica, message: String(error) });
      }
    }
  };

  const current = (): Acceptor => {
    if (acceptor === undefined) throw new ReplicaRefusesError('The disk refused a write; the log is being reopened.');
    return acceptor;
  };

  const withAcceptor = async <Result>(work: (acceptor: Acceptor) => Promise<Result>): Promise<Result> => {
    const used = current();
    try {
      return await work(used);
    } catch (error) {
      if (!(error instanceof AppendRefusedError)) throw error;
      if (acceptor === used) {
        runtime.log.error('wal.append-refused', { replica: options.replica, message: error.message });
        acceptor = undefined;
        reopening = reopen(used);
      }
      throw new ReplicaRefusesError(error.message, { cause: error });
    }
  };

  return {
    prepare: (request) => withAcceptor((acceptor) => acceptor.prepare(request)),
    accept: (request) => withAcceptor((acceptor) => acceptor.accept(request)),
    read: (key) => withAcceptor((acceptor) => acceptor.read(key)),
    raiseFence: (fence, from) => withAcceptor((acceptor) => acceptor.raiseFence(fence, from)),
    scan: (query) => withAcceptor((acceptor) => acceptor.scan(query)),
    fences: () => current().fences(),
    close: async () => {
      closed.abort();
      await reopening;
      await acceptor?.close();
    },
  };
}
