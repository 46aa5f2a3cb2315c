/** The reads of a command, as the proxies have seen them, and those that `--read-back` names. */
import type { RequestView } from '../../../core/contracts/links.ts';
import { masked } from '../../../proxy/index.ts';
import { frozen, type KeptRead } from '../../workloads/index.ts';
import { isPageData, type SeenStep } from './steps.ts';

/** `paths` may have `$SEAMPROOF_ID`. They can be read before the first step. */
export const namedReads = (paths: readonly string[], id: string): readonly KeptRead[] =>
  paths.map((given) => {
    const url = given.replace(/\$SEAMPROOF_ID|\$\{SEAMPROOF_ID\}/g, id);
    return { ...readOf(url, {}, 0), isNamed: true };
  });

/** `views`: the requests that no fault has hit. */
export function seenReads(views: readonly RequestView[], steps: readonly SeenStep[]): readonly KeptRead[] {
  // A read that is a step comes before its own answer, also if it is sent again.
  const stepsBefore = (view: RequestView): number =>
    steps.filter(({ receivedAt }) => receivedAt <= view.receivedAt).length -
    (isPageData(view) || steps.length === 0 ? 0 : 1);
  return views.flatMap((view) => {
    const { protocol, method, path, headers, edge } = view;
    // A browser would get 304 for what it has in its cache.
    const plain = Object.fromEntries(
      Object.entries(headers).filter(([name]) => !view.loadedAs || !name.startsWith('if-')),
    );
    return protocol === 'http1' && method === 'GET' && path.startsWith('/') && headers['upgrade'] === undefined
      ? readOf(`http://${edge.to}${path}`, plain, stepsBefore(view))
      : [];
  });
}

function readOf(url: string, headers: RequestView['headers'], afterSteps: number): KeptRead {
  const parsed = new URL(url, 'http://site.example');
  const request = { url, method: 'GET', headers, body: undefined, redirect: 'manual', hasCookies: false } as const;
  return { name: `GET ${masked(parsed.pathname, '/').text}`, request: frozen(request, parsed, {}), afterSteps };
}
