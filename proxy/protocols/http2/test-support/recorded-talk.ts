/** Records what passes between a real client and a real server of HTTP/2. */
import { once } from 'node:events';
import {
  type ClientHttp2Session,
  connect,
  createServer,
  type Http2Server,
  type ServerOptions,
  type SessionOptions,
} from 'node:http2';
import { type AddressInfo, connect as connectTcp, createServer as createTcpServer, type Server } from 'node:net';
import { onTestFinished } from 'vitest';

export interface Chunk {
  readonly from: 'caller' | 'callee';
  readonly bytes: Buffer;
}

export async function listen(server: Server | Http2Server): Promise<number> {
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

/** Calls `talk` with a client that is connected with the server, and returns all bytes that both have sent. */
export async function recordTalk(
  serve: (server: Http2Server) => void,
  talk: (session: ClientHttp2Session) => Promise<void>,
  { server: serverOptions, client }: { readonly server?: ServerOptions; readonly client?: SessionOptions } = {},
): Promise<readonly Chunk[]> {
  const chunks: Chunk[] = [];
  const server = createServer(serverOptions ?? {});
  serve(server);
  const port = await listen(server);
  const relay = createTcpServer((caller) => {
    const callee = connectTcp(port, '127.0.0.1');
    caller.on('data', (bytes: Buffer) => chunks.push({ from: 'caller', bytes }));
    callee.on('data', (bytes: Buffer) => chunks.push({ from: 'callee', bytes }));
    caller.pipe(callee).pipe(caller);
  });
  const session = connect(`http://127.0.0.1:${await listen(relay)}`, client);
  await talk(session);
  session.close();
  await once(session, 'close');
  return chunks;
}
