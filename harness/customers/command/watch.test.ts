import { serialize } from 'node:v8';
import { expect, it } from 'vitest';
import type { RequestView } from '../../../core/contracts/links.ts';
import { Watch } from './watch.ts';

it('keeps the body of a response, and leaves the view of its request plain data', () => {
  const links = { onTraffic: () => () => undefined, addRule: () => () => undefined };
  const watch = new Watch({ links, clock: { now: () => 0 } } as never);
  const request = { receivedAt: 1, purpose: 'work' } as RequestView;
  watch.adopt(request);
  void watch.take(request);
  for (const part of ['HTTP/1.1 422\r\n\r\nno ', 'sku']) request.readResponse?.(Buffer.from(part));
  expect(watch.bodyOf(request)).toBe('no sku');
  expect(() => serialize(request)).not.toThrow();
});
