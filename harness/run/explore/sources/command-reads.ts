/** The reads of a command, as the proxies have seen them, and those that `--read-back` names. */
import type { RequestView } from '../../../../core/contracts/links.ts';
import { masked } from '../../../../proxy/index.ts';
import type { StepOutcome } from '../../../journeys/definition.ts';
import { frozen, type KeptRead } from '../../../journeys/host/kept-reads.ts';

/** `paths` may have `$SEAMPROOF_ID`. They can be read before the first step. */
export const namedReads = (paths: readonly string[], id: string): readonly KeptRead[] =>
  paths.map((given) => {
    const url = given.replace(/\$SEAMPROOF_ID|\$\{SEAMPROOF_ID\}/g, id);
    return readOf(url, {}, 0);
  });

/**
 * `views`: the requests that no fault has hit. `sent`: all in their order, of which each step has as many as it had
 * attempts.
 */
export function seenReads(
  views: readonly RequestView[],
  sent: readonly Pick<RequestView, 'receivedAt'>[],
  steps: readonly StepOutcome[],
): readonly KeptRead[] {
  const positions = steps.flatMap(({ attempts }, at) => Array<number>(attempts).fill(at));
  const stepAt = new Map(sent.map(({ receivedAt }, at) => [receivedAt, positions[at]]));
  return views.flatMap(({ protocol, method, path, headers, edge, receivedAt }) =>
    protocol === 'http1' && method === 'GET' && path.startsWith('/') && headers['upgrade'] === undefined
      ? readOf(`http://${edge.to}${path}`, headers, stepAt.get(receivedAt) ?? steps.length)
      : [],
  );
}

function readOf(url: string, headers: RequestView['headers'], afterSteps: number): KeptRead {
  const parsed = new URL(url, 'http://site.example');
  const request = { url, method: 'GET', headers, body: undefined, redirect: 'manual', hasCookies: false } as const;
  return { name: `GET ${masked(parsed.pathname, '/').text}`, request: frozen(request, parsed, {}), afterSteps };
}
