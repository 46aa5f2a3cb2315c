// A set whose elements pass through a broker. CONSUMER=careless adds an element for each delivery, careful only once.
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

const elements = [];
const waiting = new Map();

export function handle(text) {
  const element = Number(text);
  if (process.env.CONSUMER === 'careless' || !elements.includes(element)) elements.push(element);
  waiting.get(element)?.();
}

/** `POST /7` publishes 7, and responds once the consumer has it. `consumeUntilClosed` is repeated for ever. */
export async function serve(host, port, publish, consumeUntilClosed) {
  createServer(async ({ method, url }, response) => {
    if (method !== 'POST') return response.end(JSON.stringify(elements));
    const handled = new Promise((resolve) => waiting.set(Number(url.slice(1)), resolve));
    await Promise.all([publish(url.slice(1)), handled]);
    response.end('{}');
  }).listen(port, host);
  for (;;) {
    await consumeUntilClosed().catch((error) => console.log(`the consumer begins again: ${error.message}`));
    await sleep(50);
  }
}
