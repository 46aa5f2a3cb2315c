/** TLS on top of the sockets of a link. To a protocol, the results are ordinary sockets that it can end and reset. */
import { isIP, type Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { connect, createSecureContext, createServer, type SecureContext, type TLSSocket } from 'node:tls';
import type { Dial } from '../dial.ts';
import type { Wishes } from './client-hello.ts';

/** The server's private key and its certificates, as PEM. */
export interface TlsIdentity {
  readonly key: string;
  readonly cert: string;
}

/** Over a stream, Node.js takes a turn of the event loop for each write. */
const flushTurnsMax = 4;

let clientContext: SecureContext | undefined;

/**
 * Speaks TLS to the callee. The result emits `connect` after the handshake. It accepts any certificate: the callee is
 * the system under test, at the address that the driver gave.
 */
export function encrypt(raw: Socket, { serverName, alpn }: Wishes): TLSSocket {
  clientContext ??= createSecureContext();
  const socket = connect({
    socket: streamOf(raw),
    secureContext: clientContext,
    rejectUnauthorized: false,
    ...(alpn.length === 0 ? {} : { ALPNProtocols: [...alpn] }),
    ...(serverName === undefined || isIP(serverName) !== 0 ? {} : { servername: serverName }),
  });
  socket.once('secureConnect', () => socket.emit('connect'));
  return resettable(socket, raw);
}

export function encrypting(dial: Dial, wishes: Wishes): Dial {
  return () => {
    const raw = dial();
    // The ClientHello is written at once, and a socket takes nothing before `connect`.
    raw.socket.cork();
    const socket = encrypt(raw.socket, wishes);
    return {
      socket,
      connect: () => {
        if (!socket.destroyed) raw.connect().uncork();
        return socket;
      },
    };
  };
}

export interface Decrypting {
  readonly identity: TlsIdentity;
  /** What the caller has sent of its handshake. */
  readonly hello: Buffer;
  /** The protocol that the callee has chosen. */
  readonly alpn: string | undefined;
  ready(socket: TLSSocket): void;
  failed(error: Error): void;
}

/** Speaks TLS to the caller, as the server. */
export function decrypt(raw: Socket, { identity, hello, alpn, ready, failed }: Decrypting): void {
  const stream = streamOf(raw);
  stream.push(hello);
  createServer({ ...identity, ...(alpn === undefined ? {} : { ALPNProtocols: [alpn] }) })
    .on('secureConnection', (socket) => ready(resettable(socket, raw)))
    .on('tlsClientError', failed)
    .emit('connection', stream);
}

/** Given the socket itself, Node.js would take its handle, which the sockets of clients in this process don't have. */
function streamOf(raw: Socket): Duplex {
  const stream = new Duplex({
    read: () => void raw.resume(),
    write: (bytes: Buffer, _, done) => void raw.write(bytes, done),
    final: (done) => void raw.end(() => done()),
    destroy: (error, done) => {
      raw.destroy();
      done(error);
    },
  });
  raw.on('data', (bytes: Buffer) => void (stream.push(bytes) || raw.pause()));
  raw.on('end', () => stream.push(null));
  raw.on('error', (error) => stream.destroy(error));
  // After an orderly end, the stream may still have bytes to give.
  raw.on('close', () => void (raw.readableEnded || stream.destroy()));
  return stream;
}

/** `TLSSocket.resetAndDestroy` throws. What was written before the reset still leaves, as on a plain socket. */
function resettable(socket: TLSSocket, raw: Socket): TLSSocket {
  const reset = (turns: number): void => {
    if (socket.writableLength > 0 && turns < flushTurnsMax) setImmediate(reset, turns + 1);
    else {
      raw.resetAndDestroy();
      socket.destroy();
    }
  };
  const destroy = socket.destroy.bind(socket);
  let isResetting = false;
  socket.resetAndDestroy = () => {
    isResetting = true;
    Object.assign(socket, { writable: false }).removeAllListeners('data');
    reset(0);
    return socket;
  };
  socket.destroy = (error) => {
    if (isResetting) raw.resetAndDestroy();
    return destroy(error);
  };
  return socket;
}
