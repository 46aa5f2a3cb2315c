import { expect, it } from 'vitest';
import { watchSiblingPorts } from './sibling-ports.ts';

it('leads a port to the first process that opens it, except for those that open it too', async () => {
  const nodes = ['web', 'billing-1', 'billing-2'].map((name) => ({ name, role: name.replace(/-\d/, '') }));
  const open = new Set(['billing-1']);
  const routes: Record<string, string> = {};
  const addresses = {
    listenersOf: (node: string) => (open.has(node) ? [{ host: '127.0.0.1', port: 4000 }] : []),
    routeLocalhost(node: string, _port: number, { proxy = 'itself' }) {
      routes[node] = proxy;
    },
  };
  const look = watchSiblingPorts({
    nodes,
    target: { project: { application: { roles: ['web', 'billing'] } } },
    driver: { prepare: true, addresses, listenHost: () => '' },
    plane: { link: ({ to }: { to: string }) => ({ listen: async () => to }) },
    places: new Map(),
    ends: {},
    sleep: () => new Promise(() => undefined),
    atEnd: () => undefined,
  } as never);
  await look?.();
  expect(routes).toEqual({ web: 'billing-1', 'billing-1': 'itself' });
  open.add('web');
  await look?.();
  expect(routes).toEqual({ web: 'itself', 'billing-1': 'itself' });
});
