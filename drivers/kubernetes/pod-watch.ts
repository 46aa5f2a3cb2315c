/** Knows the pods of the namespace as they are now. */
import { EventEmitter } from 'node:events';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Api } from './api.ts';
import type { List, Pod } from './objects.ts';

const watchAgainMs = 200;

export class PodWatch extends EventEmitter<{ change: [] }> {
  /** By uid. */
  readonly all = new Map<string, Pod>();
  readonly #api: Api;
  #end: Error | undefined;

  constructor(api: Api) {
    super();
    this.#api = api;
    this.setMaxListeners(0);
  }

  async start(lost: (reason: unknown) => void): Promise<void> {
    this.#follow(await this.#list()).catch(lost);
  }

  /** Resolves with the first result of `find` that is true as a condition, or with `undefined` after `timeoutMs`. */
  until<Found>(find: () => Found | false | undefined, timeoutMs?: number): Promise<Found | undefined> {
    return new Promise((resolve, reject) => {
      const settle = (found?: Found): void => {
        clearTimeout(timer);
        this.off('change', look);
        if (this.#end === undefined) resolve(found);
        else reject(this.#end);
      };
      const look = (): void => {
        const found = find() || undefined;
        if ((found ?? this.#end) !== undefined) settle(found);
      };
      const timer = timeoutMs === undefined ? undefined : setTimeout(settle, timeoutMs);
      this.on('change', look);
      look();
    });
  }

  /** Every wait rejects from now on. */
  stop(reason: Error): void {
    this.#end ??= reason;
    this.emit('change');
  }

  async #list(): Promise<string> {
    const { items, metadata } = await this.#api.ask<List<Pod>>('GET', 'pods');
    this.all.clear();
    for (const pod of items) this.all.set(pod.metadata.uid, pod);
    this.emit('change');
    return metadata.resourceVersion;
  }

  async #follow(first: string): Promise<void> {
    for (let version = first; this.#end === undefined; version = await this.#list()) {
      const input = await this.#api.stream(`pods?watch=true&resourceVersion=${version}`);
      try {
        for await (const line of createInterface({ input })) {
          const { type, object } = JSON.parse(line) as { readonly type: string; readonly object: Pod };
          if (type === 'DELETED') this.all.delete(object.metadata.uid);
          else if (type !== 'ERROR') this.all.set(object.metadata.uid, object);
          this.emit('change');
        }
      } catch {
        // Servers and load balancers end every watch at some time. The next list shows whether the cluster is gone.
      }
      await sleep(watchAgainMs, undefined, { ref: false });
    }
  }
}
