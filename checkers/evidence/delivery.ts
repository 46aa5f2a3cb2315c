import type { RunEvidence } from '../../core/evidence/index.ts';

/** Does the target only promise that everything arrives at least once? Then it may arrive twice. */
export function mayArriveTwice({ target }: RunEvidence): boolean {
  return (target as { readonly delivers?: unknown } | undefined)?.delivers === 'at-least-once';
}
