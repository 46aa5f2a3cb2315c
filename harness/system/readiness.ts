/** Asks a node whether it is ready, where its target gives no function for that. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { request } from 'undici';
import { withDeadline } from '../../core/util/deadline.ts';
import { messageOf } from '../../core/util/message-of.ts';
import { hostAndPortOf } from '../workloads/index.ts';
import { expectsHttp, type Ports } from './ports.ts';

const readyTimeoutMs = 2000;
const handshakeMs = 500;
const accepts = 'tcp';
const anyResponse = '';
const needsTls = 'it speaks TLS: give its port `tls: true`';

/** What shows that a node is ready if its target doesn't say: a database gives no answer to HTTP. */
export function usualSign(ports: Ports | undefined): string {
  return expectsHttp(ports) ? anyResponse : accepts;
}

/**
 * With a path, the response must have a 2xx status. Without one any response is enough: a node that responds with 404
 * is running.
 */
export function isReady(url: string, sign: string, signal: AbortSignal): Promise<boolean> {
  return withDeadline(signal, readyTimeoutMs, async (deadline) => {
    if (sign === accepts) {
      const socket = connect({ ...hostAndPortOf(url), signal: deadline });
      await once(socket, 'connect').finally(() => socket.destroy());
      return true;
    }
    const { statusCode, body } = await request(`${url}${sign === anyResponse ? '/' : sign}`, {
      signal: deadline,
    }).catch(async (error: unknown) => Promise.reject(await explained(error, url, deadline)));
    // nginx and Go respond in plain text that they expect TLS.
    if (statusCode !== 400) await body.dump();
    else if (/\bHTTPS\b/.test(await body.text()) && (await lacksTls(url, deadline))) throw new Error(needsTls);
    return sign === anyResponse || (statusCode >= 200 && statusCode < 300);
  });
}

async function explained(cause: unknown, url: string, signal: AbortSignal): Promise<unknown> {
  const { code = '', name } = cause as Partial<NodeJS.ErrnoException>;
  if (code === 'ERR_SSL_WRONG_VERSION_NUMBER')
    return new Error("it doesn't speak TLS, although its port says `tls`", { cause });
  if (!['UND_ERR_SOCKET', 'ECONNRESET'].includes(code) && name !== 'HTTPParserError') return cause;
  if (await lacksTls(url, signal)) return new Error(needsTls, { cause });
  return new Error(`${messageOf(cause)}; if it doesn't speak HTTP, say \`ready: 'tcp'\``, { cause });
}

/** Is the URL one without TLS, although the node completes a handshake? */
async function lacksTls(url: string, signal: AbortSignal): Promise<boolean> {
  if (!url.startsWith('http:')) return false;
  const socket = connectTls({ ...hostAndPortOf(url), rejectUnauthorized: false }).on('error', () => undefined);
  try {
    await withDeadline(signal, handshakeMs, (deadline) => once(socket, 'secureConnect', { signal: deadline }));
    return true;
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}
