const TIMEOUT_MS = 700;

/** Throws if no answer arrives. The provider may have acted all the same, so repeat the call with the same key. */
async function post(url, key, json) {
  const response = await fetch(url, {
    method: 'POST',
    headers: { 'content-type': 'application/json', 'idempotency-key': key },
    body: JSON.stringify(json),
    signal: AbortSignal.timeout(TIMEOUT_MS),
  });
  const text = await response.text();
  // Errors may come from a gateway, so their bodies need not be JSON.
  return { url, ok: response.ok, status: response.status, body: response.ok ? JSON.parse(text) : {} };
}

export function bodyOf(reply) {
  if (!reply.ok) throw new Error(`${reply.url} answered ${reply.status}`);
  return reply.body;
}

export const pay = (path, key, json) => post(process.env.PAY_URL + path, key, json);
export const venue = (path, key, json) => post(process.env.VENUE_URL + path, key, json);
export const mail = (path, key, json) => post(process.env.MAIL_URL + path, key, json);
