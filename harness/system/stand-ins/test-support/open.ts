/** Starts one stand-in for a test, without proxies. */
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { onTestFinished } from 'vitest';
import type { StandIn } from '../definition.ts';
import { type StandInsOptions, type StartedStandIns, startStandIns } from '../start.ts';

export type Opened = StartedStandIns & { readonly host: string; readonly port: number; readonly url: string };

export async function openStandIn(
  name: string,
  definition: StandIn,
  options: Partial<StandInsOptions> = {},
): Promise<Opened> {
  const ignore = (): void => undefined;
  const usual = { identity: undefined, now: () => 0, onCall: ignore, onMistake: ignore, atEnd: onTestFinished };
  const started = await startStandIns({ [name]: definition }, { ...usual, urlsOf: async () => [], ...options });
  const { host, port } = started.addresses.get(name) ?? { host: '', port: 0 };
  return { ...started, host, port, url: `http://${host}:${port}` };
}

/** Resolves with its URL. */
export async function served(listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}
