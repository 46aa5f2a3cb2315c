/** Gives each logical client a session of its own, and throws away those that may be broken. */
import type { Process } from '../../../core/history/index.ts';
import type { CallContext, ClientPlace, NodePlace, OwnClient } from '../definition.ts';
import { hostAndPortOf } from '../places.ts';
import type { Endpoint } from '../types.ts';

/** No session could be opened, so the operation never began. */
export class NoSession extends Error {}

interface Entry {
  readonly node: string;
  readonly session: Promise<unknown>;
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
  async of(process: Process, endpoint: Endpoint, context: CallContext): Promise<unknown> {
    const known = this.#entries.get(process);
    if (known?.node === endpoint.node) {
      const opened = await known.session;
      if (this.#client.isOpen?.(opened) !== false) return opened;
    }
    if (known !== undefined) this.drop(process);
    const session = this.open(endpoint, context);
    this.#entries.set(process, { node: endpoint.node, session });
    try {
      return await session;
    } catch (error) {
      if (this.#entries.get(process)?.session === session) this.#entries.delete(process);
      throw error;
    }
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

  drop(process: Process): void {
    const entry = this.#entries.get(process);
    if (entry === undefined) return;
    this.#entries.delete(process);
    entry.session.then(
      (session) => this.close(session),
      () => undefined,
    );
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
    await Promise.all(
      entries.map(async ({ session }) => {
        const opened = await session.then(
          (value) => ({ value }),
          () => undefined,
        );
        if (opened !== undefined) await this.close(opened.value);
      }),
    );
  }

  #placeOf(endpoint: Endpoint): ClientPlace {
    return { ...endpoint, ...hostAndPortOf(endpoint.url), nodes: this.#nodes };
  }
}
