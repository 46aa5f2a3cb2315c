/** One attempt of `t.fetch`: a request with its cookies and redirects, and what its end says of its effect. */

import { brotliDecompressSync, unzipSync } from 'node:zlib';
import { Cookie, CookieJar } from 'tough-cookie';
import { Agent, type Dispatcher } from 'undici';
import type { Gist } from '../../../../core/evidence/index.ts';
import { defined } from '../../../../core/util/defined.ts';
import { messageOf } from '../../../../core/util/message-of.ts';
import { answerIn, fieldsIn, firstErrorIn, type GraphqlRequest, masked } from '../../../../proxy/index.ts';
import type { Attempted, HttpRequest, HttpResponse } from '../messages.ts';

/** One customer's browser. */
export interface Session {
  /** Made with the first cookie. */
  jar?: CookieJar;
}

export interface Sending {
  readonly url: URL;
  readonly request: HttpRequest;
  readonly session: Session;
  /** Where a URL really leads. `undefined`: out of the system. */
  originOf(url: URL): string | undefined;
}

const redirectsMax = 20;
const redirects: ReadonlySet<number> = new Set([301, 302, 303, 307, 308]);
const responseBytesMax = 64 * 1024 * 1024;
const excerptBytes = 200;
/** All services are one site, whichever way leads to them, and it is secure. */
const site = 'https://site.example';

export const cookiesFor = ({ jar }: Session, url: URL): string | undefined =>
  jar?.getCookieStringSync(site + url.pathname);

export class HttpClient {
  readonly #agent = new Agent({
    // Nodes have certificates that no authority has signed.
    connect: { rejectUnauthorized: false },
    // With HTTP/2, customers would share a connection, and a fault at one of them would hit the others.
    allowH2: false,
    maxResponseSize: responseBytesMax,
  });

  async attempt(first: Sending, signal: AbortSignal): Promise<Attempted> {
    let sending = first;
    try {
      for (let hops = 0; hops <= redirectsMax; hops += 1) {
        const response = await this.#send(sending, hops > 0, signal);
        const next = redirected(sending, response);
        // After a write, the refusal of the page that follows doesn't say that nothing has happened.
        if (next === undefined) return judged(response, sending.request.method === first.request.method);
        sending = next;
      }
      throw new Error(`more than ${redirectsMax} redirects`);
    } catch (error) {
      const { code } = Object(error) as NodeJS.ErrnoException;
      if (code === 'UND_ERR_INVALID_ARG' || code === 'UND_ERR_NOT_SUPPORTED') throw error;
      const isUnsent = code === 'ECONNREFUSED' && sending === first;
      return {
        outcome: 'no answer',
        error: { code: isUnsent ? 'connection-refused' : 'connection-lost', message: messageOf(error) },
      };
    }
  }

  close(): Promise<void> {
    return this.#agent.destroy();
  }

  async #send(
    { url, request, session, originOf }: Sending,
    redirected: boolean,
    signal: AbortSignal,
  ): Promise<HttpResponse> {
    const { method, hasCookies, body = null } = request;
    const stored = hasCookies ? cookiesFor(session, url) : undefined;
    // No `...` in front of other properties here, since that takes V8 several times as long.
    const headers: Record<string, string> = Object.assign({ host: url.host, accept: '*/*' }, request.headers);
    if (stored) headers['cookie'] = headers['cookie'] ? `${headers['cookie']}; ${stored}` : stored;
    const [origin = '', path] = [originOf(url), url.pathname + url.search];
    const response = await this.#exchange({ origin, path, method, headers, body, idempotent: false }, signal);
    for (const [name, value] of response.headers) {
      const given = hasCookies && name === 'set-cookie' ? Cookie.parse(value) : undefined;
      if (given === undefined) continue;
      given.domain = null;
      session.jar ??= new CookieJar();
      session.jar.setCookieSync(given, site + url.pathname, { ignoreError: true });
    }
    return { status: response.status, headers: response.headers, body: decoded(response), url: url.href, redirected };
  }

  /** Without streams, which would cost more than all the rest. */
  #exchange(options: Dispatcher.DispatchOptions, signal: AbortSignal): Promise<Received> {
    return new Promise((resolve, reject) => {
      const chunks: Buffer[] = [];
      let head: Omit<Received, 'body'>;
      this.#agent.dispatch(options, {
        onRequestStart(controller) {
          if (signal.aborted) controller.abort(signal.reason);
          else signal.addEventListener('abort', () => controller.abort(signal.reason));
        },
        onResponseStart(_controller, status, headers) {
          head = { status, headers: [] };
          for (const [name, values = []] of Object.entries(headers))
            for (const value of typeof values === 'string' ? [values] : values) head.headers.push([name, value]);
        },
        onResponseData: (_controller, chunk) => void chunks.push(chunk),
        onResponseEnd: () => resolve({ status: head.status, headers: head.headers, body: Buffer.concat(chunks) }),
        onResponseError: (_controller, error) => reject(error),
      });
    });
  }
}

type Received = Pick<HttpResponse, 'status' | 'headers' | 'body'>;

export const headerOf = ({ headers }: Received, wanted: string): string | undefined =>
  headers.find(([name]) => name === wanted)?.[1];

/** A copy, because a small buffer is part of a pool, all of which would be sent to the performer. */
function decoded(response: Received): Uint8Array {
  const encoding = response.body.length === 0 ? undefined : headerOf(response, 'content-encoding');
  const decode = encoding === 'br' ? brotliDecompressSync : /gzip|deflate/.test(encoding ?? '') ? unzipSync : undefined;
  return new Uint8Array(decode?.(response.body, { maxOutputLength: responseBytesMax }) ?? response.body);
}

/** By the Fetch standard. A redirect that leaves the system is returned as it is. */
function redirected(sending: Sending, response: HttpResponse): Sending | undefined {
  const { request } = sending;
  const location = redirects.has(response.status) ? headerOf(response, 'location') : undefined;
  if (location === undefined || request.redirect === 'manual') return undefined;
  if (request.redirect === 'error') throw new Error(`redirected to ${location}`);
  const url = new URL(location, sending.url);
  if (sending.originOf(url) === undefined) return undefined;
  const becomesGet =
    response.status === 303 ? request.method !== 'HEAD' : response.status < 303 && request.method === 'POST';
  if (!becomesGet) return { ...sending, url };
  const headers = Object.fromEntries(Object.entries(request.headers).filter(([name]) => !name.startsWith('content-')));
  return { ...sending, url, request: { ...request, method: 'GET', headers, body: undefined } };
}

function judged(response: HttpResponse, mayRefuse: boolean): Attempted {
  const { status, body } = response;
  if (status < 400) return { outcome: 'ok', response };
  const message = `${status} ${Buffer.from(body.subarray(0, excerptBytes)).toString()}`.replace(/\s+/g, ' ').trim();
  if (status < 500 && status !== 408 && mayRefuse)
    return { outcome: 'refused', error: { code: status === 429 ? 'overloaded' : 'refused', message }, response };
  const code = status >= 500 ? 'server-error' : status === 408 ? 'timeout' : 'indeterminate';
  return { outcome: 'no answer', error: { code, message }, response };
}

/** GraphQL reports most failures with the status 200. */
export function judgedAsGraphql(attempted: Attempted, request: GraphqlRequest): Attempted {
  const { response } = attempted;
  const answer = response !== undefined && response.status < 300 ? answerIn(response.body, request) : undefined;
  if (response === undefined || answer === undefined) return attempted;
  if (answer.outcome === 'ok') return { ...attempted, ...defined({ result: answer.result }) };
  const message = `${response.status} with errors: ${firstErrorIn(response.body).slice(0, excerptBytes).replace(/\s+/g, ' ')}`;
  const code = answer.outcome === 'refused' ? 'refused' : 'server-error';
  return { outcome: answer.outcome, response, graphqlError: answer.error, error: { code, message } };
}

const outcomeField = /"(state|status|ok|success|result|errors?)"\s*:\s*(?:"([^"\d]{1,30})"|(true|false|\[\s*[{"]))/g;

/** A service may report a failure with 200: in the body, or by the page to which it redirects. */
export const saidBy = ({ body, url, redirected }: HttpResponse): string =>
  saidIn(Buffer.from(body.subarray(0, 4096)).toString(), redirected ? url : undefined);

export function saidIn(body: string, location: string | undefined): string {
  const fields = [...body.matchAll(outcomeField)].slice(0, 3);
  const page =
    location !== undefined && URL.canParse(location, site) ? [masked(new URL(location, site).pathname, '/').text] : [];
  return [...page, ...fields.map(([, name, text, word]) => `${name}=${text ?? word}`)].join(' ');
}

export const gistOf = ({ body, headers }: HttpResponse): Gist => ({
  fields: fieldsIn(new TextDecoder().decode(body), Object.fromEntries(headers)),
});
