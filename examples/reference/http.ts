/** HTTP requests for probes and final reads. */
import { request } from 'undici';
import { withDeadline } from '../../core/util/deadline.ts';

const probeTimeoutMs = 2000;

/** Resolves with the JSON of the response. Rejects on any status except 200, on a timeout, and without a connection. */
export async function getJson<T>(url: string, signal: AbortSignal, timeoutMs = probeTimeoutMs): Promise<T> {
  return withDeadline(signal, timeoutMs, async (deadline) => {
    const response = await request(url, { signal: deadline });
    const text = await response.body.text();
    if (response.statusCode !== 200)
      throw new Error(`GET ${url} responded with ${response.statusCode}: ${text.slice(0, 200)}`);
    return JSON.parse(text) as T;
  });
}
