import { defineTarget, type Membership, type OtherNodes, type TargetDefinition } from 'seamproof/target';

/** The gateway of etcd takes keys and values in base64. */
const base64 = (value: unknown): string => Buffer.from(JSON.stringify(value)).toString('base64');

const peerUrl = (host: string): string => `http://${host}:2380`;

/** A node that is being stopped responds with 408 to requests that it had begun. */
const statuses = { 408: 'indeterminate' } as const;

const nodes = ['etcd-1', 'etcd-2', 'etcd-3'];

interface Member {
  readonly ID: string;
  readonly peerURLs: readonly string[];
}

/** Asks one of these nodes for its members, or to change them. */
async function ask(
  { addresses }: OtherNodes,
  what: 'list' | 'add' | 'remove',
  body: object,
  signal: AbortSignal,
): Promise<readonly Member[]> {
  const [url = ''] = addresses.values();
  const response = await fetch(`${url}/v3/cluster/member/${what}`, {
    method: 'POST',
    body: JSON.stringify(body),
    signal,
  });
  if (!response.ok) throw new Error(await response.text());
  const { members } = (await response.json()) as { readonly members: readonly Member[] };
  return members;
}

/** A node that has been added has no name until it starts, so its URL tells which one it is. */
const membership: Membership = {
  members: async (others, signal) => {
    const members = await ask(others, 'list', {}, signal);
    return nodes.filter((node) => members.some(({ peerURLs }) => peerURLs.includes(peerUrl(others.hostOf(node)))));
  },
  leave: async ({ name }, others, signal) => {
    const members = await ask(others, 'list', {}, signal);
    const member = members.find(({ peerURLs }) => peerURLs.includes(peerUrl(others.hostOf(name))));
    if (member !== undefined) await ask(others, 'remove', { ID: member.ID }, signal);
  },
  join: async ({ name }, others, signal) => {
    if (!(await membership.members(others, signal)).includes(name))
      await ask(others, 'add', { peerURLs: [peerUrl(others.hostOf(name))] }, signal);
  },
};

/** Three nodes of etcd. With `serializable`, each node answers reads from its own copy, which may be old. */
export function cluster({ serializable }: { readonly serializable: boolean }): TargetDefinition {
  return defineTarget({
    name: serializable ? 'etcd-serializable' : 'etcd',
    nodes: { etcd: 3 },
    clientRole: 'etcd',
    // Each node has a network of its own, so all can serve the same ports. The first is the one that clients call.
    ports: { etcd: { client: { port: 2379 }, peer: { port: 2380 } } },
    start: ({ name }, { host, dataDirectory, hostOf }, { joins }) => ({
      argv: [
        'etcd',
        ...['--name', name, '--data-dir', dataDirectory],
        ...['--listen-client-urls', `http://${host}:2379`, '--advertise-client-urls', `http://${hostOf(name)}:2379`],
        ...['--listen-peer-urls', peerUrl(host), '--initial-advertise-peer-urls', peerUrl(hostOf(name))],
        ...['--initial-cluster', (joins ?? nodes).map((node) => `${node}=${peerUrl(hostOf(node))}`).join(',')],
        ...['--initial-cluster-state', joins === undefined ? 'new' : 'existing'],
      ],
      env: {},
    }),
    ready: '/health',
    membership,
    requests: {
      read: ({ key }) => ({
        method: 'POST',
        path: '/v3/kv/range',
        body: { key: base64(key), serializable },
        statuses,
        accept: ({ kvs = [] }) => {
          const [found] = kvs as readonly { readonly value: string }[];
          return found === undefined ? null : JSON.parse(Buffer.from(found.value, 'base64').toString());
        },
      }),
      write: ({ key, value }) => ({
        method: 'POST',
        path: '/v3/kv/put',
        body: { key: base64(key), value: base64(value) },
        statuses,
      }),
    },
  });
}
