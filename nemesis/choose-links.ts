/**
 * Chooses the links that a fault hits: all links that match its options, or only those to a share of the called nodes.
 */

import type { NemesisContext, PlannedFault } from './nemesis.ts';
import { type LinkSelector, linkOptions, selectLinks } from './select-links.ts';
import { chooseNodes } from './targets.ts';

export const chosenLinkOptions = {
  ...linkOptions,
  targets: {
    default: '',
    description:
      'only requests to these nodes: one, minority, majority or all of `to` (of the replicas if `to` is empty), leaders, a role, or a node',
  },
} as const;

export async function chooseLinks(
  fault: PlannedFault,
  { from, to, targets }: { readonly from: string; readonly to: string; readonly targets: string },
  context: NemesisContext,
  signal: AbortSignal,
): Promise<LinkSelector> {
  const named = selectLinks(fault, context.target);
  if (targets === '') return named;
  const called = new Set(await chooseNodes(fault, { targets, role: to }, context, signal));
  return {
    ...named,
    description: `${from || 'any node'}->${[...called].sort().join(', ')}`,
    matches: (request) => called.has(request.edge.to) && named.matches(request),
    covers: (edge) => called.has(edge.to) && named.covers(edge),
  };
}
