/** Graphs show one copy of the system, since the others have clocks of their own. Their headings say which. */
import type { RunEvidence } from '../../core/evidence/index.ts';
import { partOfFault } from '../../core/evidence/timelines.ts';

/** Ends a heading, as ` (first lane)` does. Empty if the run has no other part. */
export function firstPartOf({ parts = [], coverage }: RunEvidence): string {
  const names = [...parts.map(({ part }) => part), ...(coverage?.faultsOfParts ?? []).map(partOfFault)];
  const kinds = ['lane', 'shard'].filter((kind) => names.some((name) => name.startsWith(`${kind}-`)));
  if (kinds.length > 0) return ` (first ${kinds.join(' of the first ')})`;
  return names.length > 0 ? ' (since the run was resumed)' : '';
}
