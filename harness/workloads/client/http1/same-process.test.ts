/** A client that is connected to its proxy within this process meets the same faults as any other caller. */
import { expect, onTestFinished, test } from 'vitest';
import { createProxyPlane } from '../../../../proxy/index.ts';
import { http1 } from '../../../../proxy/protocols/http1/index.ts';
import { startServer } from '../test-support/index.ts';
import type { Outcome } from '../types.ts';
import { createHttpClient } from './http.ts';

async function connected() {
  const server = await startServer();
  const port = Number(new URL(server.endpoint.url).port);
  const links = createProxyPlane({ protocol: http1, now: () => 0, onRecord: () => undefined });
  const { url } = await links.openEdge({ from: 'client', to: 'store' }, { host: '127.0.0.1', port });
  const endpoint = { node: 'store', url };
  const http = createHttpClient([endpoint], links.connect);
  onTestFinished(async () => {
    await http.close();
    await links.close();
    await server.close();
  });
  const write = (): Promise<Outcome> =>
    http.call(
      { endpoint, method: 'POST', path: '/ok', body: 1, pure: false, accept: () => 'done' },
      new AbortController().signal,
    );
  return { server, links, write };
}

test('it is refused while the node is down, and only then its operations certainly did not happen', async () => {
  const { server, write } = await connected();
  expect(await write()).toMatchObject({ type: 'ok' });
  await server.close();
  const codes = new Set<string>();
  await expect
    .poll(async () => {
      const outcome = await write();
      if (outcome.type === 'ok') return undefined;
      codes.add(`${outcome.type} ${outcome.error.code}`);
      return outcome.error.code;
    })
    .toBe('connection-refused');
  // The first attempts reached the proxy, and the client can't know how far they came.
  expect([...codes].toSorted()).toEqual(['fail connection-refused', 'info connection-lost']);
});

test('its request waits while the link is cut, and arrives when that is healed', async () => {
  const { server, links, write } = await connected();
  for (const isFirst of [true, false]) {
    const cut = links.cut(() => ['request', 'response']);
    const outcome = write();
    await new Promise((resolve) => setImmediate(resolve));
    expect(server.arrived).toHaveLength(isFirst ? 0 : 1);
    cut.heal();
    expect(await outcome).toMatchObject({ type: 'ok' });
  }
});
