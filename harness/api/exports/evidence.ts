/**
 * The type of a run's evidence in the first release: one object with the properties of all domains, and without the
 * roles of nodes.
 */
import type { FenceRefusal } from '../../../core/evidence/fencing.ts';
import type { RunEvidence as CoreEvidence } from '../../../core/evidence/index.ts';
import { nodesByName } from '../../../core/evidence/nodes-by-name.ts';
import { defined } from '../../../core/util/defined.ts';
import type { Ledger } from './ledger.ts';

/** All data that a checker can use. */
export interface RunEvidence extends Omit<CoreEvidence, 'nodes' | 'ledger'>, Partial<Pick<CoreEvidence, 'nodes'>> {
  /** Absent when the final reads failed. */
  readonly ledger?: Ledger;
  /** How replicas refuse old tokens. Absent: like the reference pipeline. */
  readonly fenceRefusal?: FenceRefusal;
}

/** Converts it to the form that checkers read, with defaults for missing properties. */
export function completeEvidence(evidence: RunEvidence): CoreEvidence & RunEvidence {
  const {
    fenceRefusal,
    nodes = nodesByName(evidence),
    target = fenceRefusal === undefined ? undefined : { fenceRefusal },
  } = evidence;
  return { ...evidence, nodes, ...defined({ target }) };
}
