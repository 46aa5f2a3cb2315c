/** Idempotency keys, as payment providers treat them. */
import { isDeepStrictEqual } from 'node:util';
import type { Dialect } from './definition.ts';
import type { WholeRequest } from './server.ts';

/** Resolves with the response that belongs to the key; with `undefined` if the key was used for another body. */
type OncePerKey<Result> = (
  key: string,
  request: WholeRequest,
  handle: () => Promise<Result>,
) => Promise<Result | undefined>;

/** The first request with each key, and its response. */
export type Firsts<Result> = Map<string, { readonly request: WholeRequest; readonly result: Promise<Result> }>;

const isLasting = (status: number): boolean => status < 500 && status !== 408 && status !== 429;

export function oncePerKey<Result extends { readonly status: number }>(
  firsts: Firsts<Result>,
  { hasOneScope = false, keeps = isLasting }: Pick<Dialect, 'hasOneScope' | 'keeps'> = {},
): OncePerKey<Result> {
  const routeOf = ({ method, path }: WholeRequest): string => `${method} ${path.split('?')[0]}`;
  const isSame = (one: WholeRequest, other: WholeRequest): boolean =>
    routeOf(one) === routeOf(other) && isDeepStrictEqual(contentOf(one), contentOf(other));
  return async (key, request, handle) => {
    // Many systems use the id of an order both for its charge and for its refund.
    const scoped = hasOneScope ? key : `${routeOf(request)} ${key}`;
    // After a response that is not kept, one of the waiting requests becomes the first, and the others wait for that
    // one.
    for (let first = firsts.get(scoped); first !== undefined; first = firsts.get(scoped)) {
      const result = await first.result;
      if (keeps(result.status)) return isSame(first.request, request) ? result : undefined;
      if (firsts.get(scoped) === first) firsts.delete(scoped);
    }
    const result = handle();
    firsts.set(scoped, { request, result });
    return result;
  };
}

/** Returns a function that makes them what they are now. */
export function saveKeys<Result>(firsts: Firsts<Result>): () => void {
  const saved = new Map(firsts);
  return () => {
    firsts.clear();
    for (const [key, first] of saved) firsts.set(key, first);
  };
}

/** A retry that encodes its body again may order the fields differently, or draw a new multipart boundary. */
function contentOf({ headers, body }: WholeRequest): unknown {
  const type = headers['content-type'] ?? '';
  const text = body.toString('latin1');
  const boundary = /boundary="?([^";]+)/.exec(type)?.[1];
  if (boundary !== undefined) return text.replaceAll(`--${boundary}`, '');
  if (type.includes('x-www-form-urlencoded')) return text.split('&').sort();
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

export function keyHeaderIn({ headers }: WholeRequest): string | undefined {
  return Object.keys(headers).find((name) => /idempoten|^(?:paypal|repeatability)-request-id$/.test(name));
}
