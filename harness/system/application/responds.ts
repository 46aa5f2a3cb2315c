/** Tells whether a `webServer` is ready at its `url`, by the rules of Playwright. */
import { request } from 'undici';
import type { Target } from '../target.ts';
import { isLoopback, type Process } from './process.ts';

const redirectsMax = 20;

/** Without a deadline of its own, because a development server compiles the page first. */
export function responds({ port, readyPath = '/' }: Pick<Process, 'port' | 'readyPath'>): Target['ready'] {
  const host = `localhost:${port}`;
  return async (_node, url, signal) => {
    const statusOf = async (path: string, redirects = 0): Promise<number> => {
      if (redirects > redirectsMax) throw new Error(`GET ${readyPath} redirects more than ${redirectsMax} times`);
      const { statusCode, headers, body } = await request(url + path, { signal, headers: { host, accept: '*/*' } });
      await body.dump();
      const location = statusCode >= 300 && statusCode < 400 ? headers['location'] : undefined;
      const next = location === undefined ? null : URL.parse(String(location), `http://${host}${path}`);
      // Any other server may be outside the run, so the harness must not call it.
      const isOwn = next && isLoopback(next) && [String(port), new URL(url).port].includes(next.port || '80');
      return isOwn ? statusOf(next.pathname + next.search, redirects + 1) : statusCode;
    };
    let status = await statusOf(readyPath);
    if (status === 404 && /^\/(?:\?|$)/.test(readyPath)) status = await statusOf(`/index.html${readyPath.slice(1)}`);
    if (status > 403)
      throw new Error(`GET ${readyPath} responds with ${status}, and \`webServer\` waits for 200 to 403`);
    return true;
  };
}
