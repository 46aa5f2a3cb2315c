/** Writes a request as the bytes that are sent. */

export interface HttpRequest {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  /** The path with its query, already escaped. */
  readonly path: string;
  readonly idempotencyKey?: string;
  /** Sent as JSON. */
  readonly body?: unknown;
  /**
   * Additional headers, with names in lower case. The client itself adds `accept`, and `content-type` and
   * `idempotency-key` where needed.
   */
  readonly headers?: Readonly<Record<string, string>>;
}

const token = /^[!#$%&'*+.^_`|~0-9A-Za-z-]+$/;
const fieldValue = /^[\t\x20-\x7e\x80-\xff]*$/;
const target = /^\/[\x21-\x7e]*$/;
/** They would change how the request or its response is read. */
const reserved = new Set(['transfer-encoding', 'keep-alive', 'upgrade', 'expect']);

/**
 * Throws if the target's request can't be sent as it is. A line break in a header, for example, would begin another
 * header.
 */
export function requestBytes({ method, path, headers, body, idempotencyKey }: HttpRequest, host: string): Buffer {
  if (!target.test(path))
    throw new Error(
      `the path of a request must begin with / and be escaped, for example with encodeURIComponent; got ${JSON.stringify(path)}`,
    );
  const fields: Record<string, string> = { host, accept: 'application/json, application/problem+json', ...headers };
  if (body !== undefined) fields['content-type'] = 'application/json';
  if (idempotencyKey !== undefined) fields['idempotency-key'] = idempotencyKey;
  let head = `${method} ${path} HTTP/1.1\r\n`;
  for (const name in fields) {
    const value = fields[name] as unknown;
    // The client knows the length itself.
    if (value === undefined || name.toLowerCase() === 'content-length') continue;
    if (reserved.has(name.toLowerCase()))
      throw new Error(`a request of a target can't have the header ${name}; leave it out`);
    if (!token.test(name) || !fieldValue.test(String(value)))
      throw new Error(
        `a request can't have the header ${JSON.stringify(name)} with the value ${JSON.stringify(value)}`,
      );
    head += `${name}: ${String(value)}\r\n`;
  }
  const text = body === undefined ? '' : JSON.stringify(body);
  const length = Buffer.byteLength(text);
  // Without a length, some servers would wait for the body of a request whose method usually has one.
  head += body !== undefined || method !== 'GET' ? `content-length: ${length}\r\n\r\n` : '\r\n';
  const bytes = Buffer.allocUnsafe(head.length + length);
  bytes.write(head, 'latin1');
  bytes.write(text, head.length);
  return bytes;
}
