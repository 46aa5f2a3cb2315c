/** Serves SMTP on two ports of the loopback interface, and accepts every login and every mail. Only proxies call it. */
import { once } from 'node:events';
import type { AddressInfo, Socket } from 'node:net';
import type { Readable } from 'node:stream';
import { SMTPServer } from 'smtp-server';
import { mailBytesMax, type SentMail } from '../../../core/contracts/mails.ts';
import { nsOf } from '../../../core/util/nanoseconds.ts';
import type { Address } from '../../../proxy/index.ts';
import type { Served, ServerOptions } from './server.ts';

export interface MailServerOptions extends Pick<ServerOptions, 'identity' | 'mistake'> {
  readonly name: string;
  /** If a server offers a login, Nodemailer fails with empty credentials. */
  readonly hasLogin: boolean;
  now(): number;
  /** The reply waits for it. Never rejects. */
  accept(mail: SentMail): Promise<void>;
}

/** The ports at which providers expect TLS from the first byte (RFC 8314). At all others, a client says STARTTLS. */
const implicitTlsPorts = [465, 2465];
const host = '127.0.0.1';
/** A mail is no request before its content. So for this long, a new connection keeps the system from being quiet. */
const handshakeMs = 1000;
const tlsHandshake = 0x16;

export async function serveMail(options: MailServerOptions): Promise<Served> {
  const { name, identity, hasLogin, mistake, now, accept } = options;
  /** With the time at which each connected. */
  const sockets = new Map<Socket, number>();
  const servers: SMTPServer[] = [];
  const refuseOtherProtocol = (first: Buffer): void => {
    if (first[0] === tlsHandshake)
      mistake(
        `was called with TLS from the first byte, which it expects only at port ${implicitTlsPorts.join(' or ')}`,
      );
    else if (/^\S+ \S+ HTTP\//.test(first.toString('latin1')))
      mistake('was called by HTTP, but speaks SMTP; for the HTTP API of a provider, use standIn({ routes })');
  };
  const listen = async (secure: boolean): Promise<Address> => {
    const smtp = new SMTPServer({
      ...identity,
      name,
      secure,
      logger: false,
      disabledCommands: [...(identity === undefined ? ['STARTTLS'] : []), ...(hasLogin ? [] : ['AUTH'])],
      disableReverseLookup: true,
      lenientAddressParsing: true,
      // Closing an idle connection would be a fault that the run has not planned.
      socketTimeout: 2 ** 31 - 1,
      authMethods: ['PLAIN', 'LOGIN', 'CRAM-MD5', 'XOAUTH2'],
      authOptional: true,
      allowInsecureAuth: true,
      onAuth: (_login, _session, done) => done(null, { user: 'anybody' }),
      onData(stream, { envelope: { mailFrom, rcptTo } }, done) {
        const envelope = { from: mailFrom === false ? '' : mailFrom.address, to: rcptTo.map(({ address }) => address) };
        onWhole(stream, (content) => void accept({ ...envelope, content }).then(() => done()));
      },
    });
    servers.push(smtp);
    // Faults break connections at any moment.
    smtp.on('error', () => undefined);
    smtp.server.on('connection', (socket: Socket) => {
      sockets.set(socket, now());
      socket.on('error', () => undefined).on('close', () => sockets.delete(socket));
      // A listener of `data` alone would start the flow before the server reads.
      if (!secure) socket.once('resume', () => socket.once('data', refuseOtherProtocol));
    });
    await once(smtp.server.listen({ host, port: 0, backlog: 4096 }), 'listening');
    return { host, port: (smtp.server.address() as AddressInfo).port };
  };
  const [address, withTls] = [await listen(false), identity && (await listen(true))];
  return {
    address,
    atPorts: new Map(withTls && implicitTlsPorts.map((port) => [port, withTls])),
    pendingWork: () =>
      [...sockets.values()].some((at) => now() - at < nsOf(handshakeMs)) ? `a new connection to ${name}` : undefined,
    close() {
      for (const { server } of servers) server.close();
      for (const socket of sockets.keys()) socket.destroy();
    },
  };
}

/** A mail that is cut short never ends. */
function onWhole(stream: Readable, then: (content: Buffer) => void): void {
  const chunks: Buffer[] = [];
  let bytes = 0;
  stream.on('data', (chunk: Buffer) => {
    if (bytes < mailBytesMax) chunks.push(chunk);
    bytes += chunk.length;
  });
  stream.on('end', () => then(Buffer.concat(chunks)));
}
