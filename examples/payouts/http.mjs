import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

/** Responds with the result of `handle` as JSON, or with 503 if that throws. */
export function serve(handle) {
  createServer(async (request, response) => {
    try {
      const body = JSON.stringify(await handle(request));
      response.writeHead(200, { 'content-type': 'application/json' }).end(body);
    } catch (error) {
      console.error(error.message);
      response.writeHead(503).end();
    }
  }).listen(8080);
}

export async function get(url) {
  const response = await fetch(url, { signal: AbortSignal.timeout(2000) });
  if (!response.ok) throw new Error(`${url} responded with ${response.status}`);
  return response.json();
}

/** Tries three times, with exponential back-off and jitter. */
export async function retry(attempt) {
  for (const backOffMs of [20, 40]) {
    try {
      return await attempt();
    } catch {
      await sleep(Math.random() * backOffMs);
    }
  }
  return attempt();
}
