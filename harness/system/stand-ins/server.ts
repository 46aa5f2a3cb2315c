/** Serves HTTP and HTTPS on one port of the loopback interface. Only proxies call it. */
import { once } from 'node:events';
import { createServer as createHttpServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { createServer as createTlsServer, TLSSocket } from 'node:tls';
import type { Address, TlsIdentity } from '../../../proxy/index.ts';

export interface WholeRequest {
  readonly scheme: 'http' | 'https';
  readonly method: string;
  /** With the query. */
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Buffer;
}

export interface WholeResponse {
  readonly status: number;
  readonly headers: Headers;
  readonly body: Buffer;
}

export interface ServerOptions {
  /** Absent: only HTTP. */
  readonly identity: TlsIdentity | undefined;
  /** Never rejects. */
  respond(request: WholeRequest): Promise<WholeResponse>;
  mistake(text: string): void;
}

export interface Served {
  readonly address: Address;
  /** Where calls go instead that come to one of these ports of the outside name. */
  readonly atPorts?: ReadonlyMap<number, Address>;
  pendingWork?(): string | undefined;
  close(): void;
}

const host = '127.0.0.1';
const tlsHandshake = 0x16;
const bodyMegabytesMax = 16;
/** Other errors of the parser can come from a fault that cuts a request short. */
const otherProtocol: readonly unknown[] = ['HPE_INVALID_METHOD', 'HPE_PAUSED_H2_UPGRADE'];
/** Node.js frames the body itself. */
const framing = new Set(['content-length', 'transfer-encoding']);

export async function serve(options: ServerOptions): Promise<Served> {
  const { identity, mistake } = options;
  // Closing an idle connection would race with the caller's next request: a fault that nobody has asked for.
  const http = createHttpServer({ keepAliveTimeout: 0 }, (request, response) => exchange(request, response, options));
  http.on('clientError', ({ code }: NodeJS.ErrnoException, socket) => {
    if (otherProtocol.includes(code)) mistake('was called in another protocol than HTTP/1, which is all it speaks');
    socket.destroy();
  });
  const tls = identity && createTlsServer(identity, (socket) => http.emit('connection', socket));
  const sockets = new Set<Socket>();
  const server = createServer({ noDelay: true }, (socket) => {
    sockets.add(socket.on('error', () => undefined).on('close', () => sockets.delete(socket)));
    socket.once('data', (first: Buffer) => {
      socket.pause().unshift(first);
      if (tls !== undefined && first[0] === tlsHandshake) tls.emit('connection', socket);
      else http.emit('connection', socket.resume());
    });
  });
  await once(server.listen({ host, port: 0, backlog: 4096 }), 'listening');
  return {
    address: { host, port: (server.address() as AddressInfo).port },
    close() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}

/** A request that has arrived whole is handled even if its caller has gone. One that was cut short never is. */
function exchange(request: IncomingMessage, response: ServerResponse, { respond, mistake }: ServerOptions): void {
  const { method = '', url: path = '', socket } = request;
  const scheme = socket instanceof TLSSocket ? 'https' : 'http';
  const headers = Object.fromEntries(Object.entries(request.headers).map(([name, value]) => [name, String(value)]));
  const chunks: Buffer[] = [];
  let bytes = 0;
  request.on('data', (chunk: Buffer) => {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes <= bodyMegabytesMax * 2 ** 20) return;
    mistake(`got a body of more than ${bodyMegabytesMax} MB, which it can't keep`);
    request.destroy();
  });
  request.on('end', () => {
    void respond({ scheme, method, path, headers, body: Buffer.concat(chunks) }).then((whole) => {
      response.statusCode = whole.status;
      for (const [name, value] of whole.headers) if (!framing.has(name)) response.appendHeader(name, value);
      response.end(whole.body);
    });
  });
}
