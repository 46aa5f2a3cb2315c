/** What a customer has read, or has named to be read back, and the way to send that again. */

import { withoutCodes } from '../../checkers/effects/index.ts';
import type { StepOutcome } from '../../core/evidence/steps.ts';
import type { Stage } from '../runs/index.ts';
import type { HttpRequest, HttpResponse, KeptRead } from '../workloads/index.ts';

export interface Reads {
  /** By name, with its occurrence from the second on: `GET /orders/:id #2`. */
  readonly requests: ReadonlyMap<string, HttpRequest>;
  /** Those of them that the user has asked for. */
  readonly named?: readonly string[];
  /** See `Visit`. */
  readonly ids: ReadonlyMap<string, string>;
  /** Past all faults. `undefined`: it got no response. */
  send(request: HttpRequest): Promise<Pick<HttpResponse, 'status' | 'body'> | undefined>;
}

export function readsOf(
  { host, standIns }: Stage,
  kept: readonly KeptRead[],
  steps: readonly StepOutcome[],
  ids: Reads['ids'],
): Reads {
  // A script may go on after a step without an answer, and then asks for an id that it never got.
  const unanswered = steps.findIndex(({ outcome }) => outcome === 'no answer');
  const meant = kept.filter(({ afterSteps }) => unanswered === -1 || afterSteps <= unanswered);
  const isToStandIn = ({ url }: HttpRequest): boolean =>
    URL.canParse(url) && standIns.names.includes(new URL(url).hostname);
  const distinct = new Map(meant.map((read) => [JSON.stringify(read.request), read]));
  const counts = new Map<string, number>();
  const requests = new Map<string, HttpRequest>();
  const named: string[] = [];
  for (const read of distinct.values()) {
    if (isToStandIn(read.request)) continue;
    const name = withoutCodes(read.name);
    const count = (counts.get(name) ?? 0) + 1;
    counts.set(name, count);
    const numbered = count === 1 ? name : `${name} #${count}`;
    requests.set(numbered, read.request);
    if (read.isNamed) named.push(numbered);
  }
  return { requests, named, ids, send: async (request) => (await host.read('', request, 0)).response };
}
