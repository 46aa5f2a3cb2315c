/** Reads the databases of a running system directly, past the proxies. */
import { within } from '../../../core/util/deadline.ts';
import { hostAndPortOf, importLibrary, type StoreQuery } from '../../workloads/index.ts';
import type { OtherLogin, Pool, StoreService } from './kind.ts';
import { type Access, accessIn, accessTo } from './login.ts';

type Named = Pick<StoreQuery, 'kind' | 'store'>;

export interface Stores {
  query(query: StoreQuery): Promise<unknown>;
  mayRemoveData(query: StoreQuery): boolean;
  pool(store: Named, login?: OtherLogin): Promise<Pool>;
  close(): Promise<void>;
}

/** Throws if there is no such role or node. `url` leads directly to its main port. */
export type FindStore = (name: string) => StoreService & { readonly url: string };

const closingMs = 1000;

/** Libraries are looked for beside `file`. */
export function openStores(find: FindStore, file: string): Stores {
  const pools = new Map<string, Promise<Pool>>();
  const accessOf = ({ kind, store }: Named, asRoot?: boolean): Access & { readonly url: string } => {
    const url = store.includes('://') ? new URL(store) : undefined;
    const service = find(url?.hostname ?? store);
    if (url?.port && service.port !== undefined && Number(url.port) !== service.port)
      throw new Error(`only the main port of ${url.hostname} can be read, which is ${service.port}`);
    return { ...(url === undefined ? accessTo(kind, store, service, asRoot) : accessIn(kind, url)), url: service.url };
  };
  const open = async (named: Named, { asRoot, ...other }: OtherLogin): Promise<Pool> => {
    const { kind, login, url } = accessOf(named, asRoot);
    const loaded = (await importLibrary(kind.library, file)) as { readonly default: never };
    return kind.connect(loaded.default, { ...login, ...other, ...hostAndPortOf(url) });
  };
  const pool: Stores['pool'] = (named, login = {}) => {
    const name = JSON.stringify([named.kind, named.store, login]);
    const opened = pools.get(name) ?? open(named, login);
    pools.set(name, opened);
    return opened;
  };
  return {
    pool,
    async query(query) {
      if (typeof query.store !== 'string' || typeof query.text !== 'string' || !Array.isArray(query.values))
        throw new TypeError("expected a service first, as in t.sql('db', 'select … where id = $1', [id])");
      return (await pool(query)).query(query.text, query.values);
    },
    mayRemoveData: (query) => accessOf(query).kind.mayRemoveData(query.text),
    async close() {
      await Promise.allSettled(
        [...pools.values()].map((opened) =>
          within(
            closingMs,
            opened.then(({ close }) => close()),
          ),
        ),
      );
    },
  };
}
