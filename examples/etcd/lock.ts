import { defineTarget, refused } from 'seamproof';
import { cluster } from './cluster.ts';

/** The shortest lease that etcd grants. */
const leaseSeconds = 2;

const base64 = (text: string): string => Buffer.from(text).toString('base64');

interface Holder {
  readonly url: string;
  /** The lease under which this client last asked for the lock. */
  lease?: string;
}

interface Response {
  readonly ID: string;
  readonly key: string;
  readonly kvs?: readonly { readonly create_revision: string }[];
  readonly succeeded?: true;
}

async function call({ url }: Holder, path: string, body: object, signal: AbortSignal): Promise<Response> {
  const response = await fetch(`${url}/v3/${path}`, { method: 'POST', body: JSON.stringify(body), signal });
  if (!response.ok) throw new Error(await response.text());
  return (await response.json()) as Response;
}

const { requests: _registers, ...nodes } = cluster({ serializable: false });

/** A lock of etcd. What it protects is one key, which could as well be a row of a database. */
export default defineTarget<Holder>({
  ...nodes,
  name: 'etcd-lock',
  options: {
    token: {
      default: 'checked',
      values: ['none', 'ignored', 'checked'],
      description:
        'none: the lock gives no token; ignored: it does, but the resource takes any; checked: the resource refuses an old one',
    },
  },
  // A delay of either kind is like a pause of the holder: right after it got the lock, or right before its write
  // arrives.
  classify: (_method, path) => {
    if (path === '/v3/kv/range') return { kind: 'acquired' };
    return path === '/v3/kv/put' || path === '/v3/kv/txn' ? { kind: 'use' } : {};
  },
  client: { connect: ({ url }) => ({ url }) },
  operations: {
    acquire: async ({ key = '' }, holder, { options, signal }) => {
      holder.lease = (await call(holder, 'lease/grant', { TTL: leaseSeconds }, signal)).ID;
      const lock = await call(holder, 'lock/lock', { name: base64(key), lease: holder.lease }, signal);
      // etcd 3.4 also grants the lock to a client whose lease ran out while it waited. Its key is gone then.
      const [own] = (await call(holder, 'kv/range', { key: lock.key }, signal)).kvs ?? [];
      if (own === undefined) throw refused('the lease ran out while the client waited');
      return options['token'] === 'none' ? null : Number(own.create_revision);
    },
    use: async ({ key, value: token }, holder, { options, signal }) => {
      // etcd compares bytes, so all tokens get the same length.
      const write = { key: base64(`resource-of-${key}`), value: base64(String(token).padStart(16, '0')) };
      if (options['token'] !== 'checked') return call(holder, 'kv/put', write, signal);
      // One step compares the token and stores it.
      const isOld = { ...write, target: 'VALUE', result: 'GREATER' };
      const outcome = await call(holder, 'kv/txn', { compare: [isOld], failure: [{ request_put: write }] }, signal);
      if (outcome.succeeded === true) throw refused('the resource has seen a newer token');
      return outcome;
    },
    release: (_operation, holder, { signal }) => call(holder, 'lease/revoke', { ID: holder.lease }, signal),
  },
});
