/** Gives each logical client a session of its own, and throws away those that may be broken. */
import type { Process } from '../../../../core/history/index.ts';
import type { CallContext, ClientPlace, NodePlace, OwnClient } from '../definition.ts';
import { hostAndPortOf } from '../places.ts';
import type { Endpoint } from '../types.ts';
import { watchingConnections } from './sockets.ts';

/** No session could be opened, so the operation never began. */
export class NoSession extends Error {}

interface Entry {
  readonly node: string;
  readonly session: unknown;
  /** How often the connections that `connect` opened have ended: in all, and before an operation that succeeded. */
  readonly ends: { all: number; survived: number };
}

/** The session of one operation. A read may end after its deadline, when its client has the next session already. */
export interface Lease {
  readonly session: unknown;
  /** Has a connection of the session ended, without the session having worked since? */
  isDisconnected(): boolean;
  succeeded(): void;
  /** Closes this session, and never a later one. */
  drop(): void;
}

export class Sessions {
  readonly #client: OwnClient;
  readonly #nodes: readonly NodePlace[];
  readonly #onStrayError: (error: unknown) => void;
  readonly #entries = new Map<Process, Entry>();

  constructor(client: OwnClient, nodes: readonly NodePlace[], onStrayError: (error: unknown) => void) {
    this.#client = client;
    this.#nodes = nodes;
    this.#onStrayError = onStrayError;
  }

  /** Rejects with `NoSession` if the client can't connect before the signal aborts. */
  async lease(process: Process, endpoint: Endpoint, context: CallContext): Promise<Lease> {
    const entry = await this.#entryOf(process, endpoint, context);
    const { session, ends } = entry;
    const endsBefore = ends.all;
    const drop = (): void => this.#drop(process, entry);
    // The function may ignore the signal for ever. Its connection must not outlive the operation.
    context.signal.addEventListener('abort', drop, { once: true });
    return {
      session,
      isDisconnected: () => ends.all > ends.survived,
      succeeded: () => {
        ends.survived = endsBefore;
      },
      drop,
    };
  }

  async #entryOf(process: Process, endpoint: Endpoint, context: CallContext): Promise<Entry> {
    const known = this.#entries.get(process);
    if (known?.node === endpoint.node && this.#client.isOpen?.(known.session) !== false) return known;
    if (known !== undefined) this.#drop(process, known);
    const ends = { all: 0, survived: 0 };
    const session = await watchingConnections(
      () => this.open(endpoint, context),
      () => {
        ends.all += 1;
      },
    );
    // What ended while the session was opened, such as a request to log in, isn't its connection.
    ends.survived = ends.all;
    const entry = { node: endpoint.node, session, ends };
    this.#entries.set(process, entry);
    return entry;
  }

  async open(endpoint: Endpoint, context: CallContext): Promise<unknown> {
    const { signal } = context;
    const aborted = new Promise<never>((_, reject) => {
      signal.addEventListener('abort', () => reject(new NoSession('no connection before the deadline')), {
        once: true,
      });
    });
    aborted.catch(() => undefined);
    const opening = (async () => this.#client.connect(this.#placeOf(endpoint), context))();
    try {
      return await Promise.race([opening, aborted]);
    } catch (error) {
      // It may still open, too late for this operation.
      opening.then(
        (late) => this.close(late),
        () => undefined,
      );
      throw error instanceof NoSession
        ? error
        : new NoSession(error instanceof Error ? error.message : String(error), { cause: error });
    }
  }

  #drop(process: Process, entry: Entry): void {
    if (this.#entries.get(process) !== entry) return;
    this.#entries.delete(process);
    void this.close(entry.session);
  }

  /** Never rejects: a broken connection can't be closed properly. */
  async close(session: unknown): Promise<void> {
    try {
      await this.#client.close?.(session);
    } catch (error) {
      this.#onStrayError(error);
    }
  }

  async closeAll(): Promise<void> {
    const entries = [...this.#entries.values()];
    this.#entries.clear();
    await Promise.all(entries.map(({ session }) => this.close(session)));
  }

  #placeOf(endpoint: Endpoint): ClientPlace {
    return { ...endpoint, ...hostAndPortOf(endpoint.url), nodes: this.#nodes };
  }
}
