/** Converts between the arguments and results of the standard `fetch` and what crosses to the host. */
import { STATUS_CODES } from 'node:http';
import { parseDurationMs } from '../../../config/index.ts';
import type { FetchOptions, StepOptions } from '../definition.ts';
import type { HttpRequest, HttpResponse } from '../messages.ts';
import { durationSchema } from '../problem-in.ts';

const usualRetryMs = 10_000;
const withEffect = ['method', 'headers', 'body', 'json', 'retry', 'redirect', 'signal', 'credentials'];
/** They mean something only in a browser. */
const withoutEffect = ['cache', 'duplex', 'keepalive', 'mode', 'priority', 'referrer', 'referrerPolicy', 'window'];

export function retryMsOf({ retry = false }: StepOptions): number {
  if (typeof retry === 'boolean') return retry ? usualRetryMs : 0;
  if (durationSchema.safeParse(retry).success) return parseDurationMs(retry) ?? 0;
  throw new TypeError(`retry is ${String(retry)}; expected true, or a duration such as '30s'`);
}

/** The body is read whole, so that a retry sends the same bytes. */
export async function requestOf(input: string | URL | Request, options: FetchOptions): Promise<HttpRequest> {
  const unknown = Object.keys(options).find((name) => !withEffect.includes(name) && !withoutEffect.includes(name));
  if (unknown !== undefined) throw new TypeError(`t.fetch has no option ${unknown}, only ${withEffect.join(', ')}`);
  const base = input instanceof Request ? input : undefined;
  const method = (options.method ?? base?.method ?? 'GET').toUpperCase();
  const given = options.headers ?? base?.headers;
  const headers: Record<string, string> = given === undefined ? {} : Object.fromEntries(new Headers(given));
  const content = options.body ?? base?.body ?? undefined;
  let body: HttpRequest['body'];
  if (options.json !== undefined) {
    if (content !== undefined) throw new TypeError('t.fetch got `json` and `body`; expected one of them');
    body = JSON.stringify(options.json);
    headers['content-type'] ??= 'application/json';
  } else if (content !== undefined) {
    if (content.constructor === Object) throw new TypeError('`body` of t.fetch is a plain object; pass it as `json`');
    const encoded = new Response(content);
    const type = encoded.headers.get('content-type');
    if (type !== null) headers['content-type'] ??= type;
    body = new Uint8Array(await encoded.arrayBuffer());
  }
  if (body !== undefined && (method === 'GET' || method === 'HEAD'))
    throw new TypeError(`t.fetch can't send a body with ${method}; add method: 'POST'`);
  const redirect = options.redirect ?? base?.redirect ?? 'follow';
  const hasCookies = (options.credentials ?? base?.credentials) !== 'omit';
  return { url: base?.url ?? String(input), method, headers, body, redirect, hasCookies };
}

export function responseOf({ url, redirected, status, headers, body }: HttpResponse): Response {
  const response = new Response(body.length === 0 ? null : body, {
    status,
    statusText: STATUS_CODES[status] ?? '',
    headers,
  });
  return Object.defineProperties(response, { url: { value: url }, redirected: { value: redirected } });
}

/**
 * Calls `onLook` when the journey reads `errors` of the parsed body, or takes the body in a way that can't be watched.
 */
export function watchingErrors(response: Response, onLook: () => void): Response {
  const copy = response.clone();
  const json = async (): Promise<unknown> =>
    new Proxy((await copy.json()) as object, {
      get(body, name) {
        if (name === 'errors' || Array.isArray(body)) onLook();
        return Reflect.get(body, name);
      },
    });
  for (const name of ['text', 'arrayBuffer', 'blob', 'clone'] as const) {
    const read = response[name].bind(response);
    const value = (): unknown => {
      onLook();
      return read();
    };
    Object.defineProperty(response, name, { value });
  }
  return Object.defineProperty(response, 'json', { value: json });
}
