import { expect, it } from 'vitest';
import { served } from '../stand-ins/test-support/open.ts';
import { responds } from './responds.ts';

async function isReady(readyPath: string): Promise<boolean> {
  const url = await served(({ url: path = '' }, response) => {
    const location = path === '/loop' ? path : path.split('?to=')[1];
    if (location !== undefined) response.writeHead(302, { location }).end();
    else response.writeHead(path === '/index.html' ? 200 : Number(path.slice(1)) || 404).end();
  });
  const ask = responds({ port: Number(new URL(url).port), readyPath });
  return ask({ name: 'web', role: 'web' }, url, new AbortController().signal);
}

it.each(['/200', '/403', '/', '/a?to=/200'])('a webServer is ready at %s', async (path) =>
  expect(await isReady(path)).toBe(true),
);

it.each(['/404', '/429', '/503', '/a?to=/404', '/loop'])('a webServer is not ready at %s', (path) =>
  expect(isReady(path)).rejects.toThrow(`GET ${path}`),
);

it('follows no redirect to another server', async () => {
  const other = await served((_request, response) => response.writeHead(500).end());
  expect(await isReady(`/a?to=${other}/500`)).toBe(true);
});
