import { Agent } from 'undici';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { StandInHandler } from './definition.ts';
import { openStandIn, served } from './test-support/open.ts';

it('a webhook in turn waits for a slow service, and overtakes only one that a fault holds', async () => {
  let looks = 0;
  const arrivals: number[] = [];
  const both = Promise.withResolvers<void>();
  const api = await served(() => void (arrivals.push(looks) === 2 && both.resolve()));
  const handler: StandInHandler = (_request, { webhook }) => {
    webhook('api', '/', { inTurn: true });
    return new Response();
  };
  const options = { urlsOf: async () => [api], heldFrom: () => Number(++looks >= 2) };
  const { url } = await openStandIn('pay.example', { routes: { 'GET /': handler } }, options);
  await Promise.all([fetch(url), fetch(url)]);
  await both.promise;
  expect(arrivals[1]).toBe(2);
});

it('only the first webhook at a node gets time to compile', async () => {
  const request = vi.spyOn(Agent.prototype, 'request');
  onTestFinished(() => request.mockRestore());
  const second = Promise.withResolvers<void>();
  const api = await served(({ url }, response) => void (url === '/2' ? second.resolve() : response.end()));
  const handler: StandInHandler = (_request, { webhook }) => {
    for (const path of ['/1', '/2']) webhook('api', path, { inTurn: true });
    return new Response();
  };
  const options = { urlsOf: async () => [api], compileMs: 60_000 };
  await fetch((await openStandIn('pay.example', { routes: { 'GET /': handler } }, options)).url);
  await second.promise;
  expect([...new Set(request.mock.calls.map(([{ headersTimeout }]) => headersTimeout))]).toEqual([65_000, 5000]);
});
