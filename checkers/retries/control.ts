/**
 * Measures the same storm on a target with its retry budget switched off. The difference shows what the budget
 * achieves.
 */

import type { RunEvidence } from '../../core/evidence/index.ts';
import { type FaultRecord, isFault } from '../../core/evidence/index.ts';
import type { RetryStormFacts } from '../../core/evidence/retries.ts';
import { retryStorm } from '../../core/evidence/retries.ts';
import { defined } from '../../core/util/defined.ts';
import { field, numberField } from '../evidence/index.ts';
import { checkBoundedRetries } from './index.ts';

/**
 * Figures of the first storm that has them. An unknown result counts as bounded or recovered, because it shows no harm.
 */
export function controlFigures(evidence: RunEvidence): RetryStormFacts['control'] {
  for (const { data } of checkBoundedRetries(evidence).evidence) {
    const amplification = numberField(data, 'amplification');
    const [bounded, recovered] = [field(data, 'bounded'), field(data, 'recovered')];
    if (amplification === undefined || typeof bounded !== 'string' || typeof recovered !== 'string') continue;
    // If goodput returned only after a new leader took over, or on a busy machine, the delay says nothing about
    // retries.
    const isOwnDelay = numberField(data, 'windowsWithoutLeader') === 0 && field(data, 'lowButStarved') === undefined;
    const recoveryMs = isOwnDelay ? numberField(data, 'recoveryMs') : undefined;
    return {
      amplification,
      bounded: bounded !== 'invalid',
      recovered: recovered !== 'invalid',
      ...defined({ recoveryMs }),
    };
  }
  return undefined;
}

/** Adds the figures of the control run to the fault, if it is a retry storm. */
export function withControlFigures(fault: FaultRecord, evidence: RunEvidence): FaultRecord {
  const control = isFault(fault, retryStorm) ? controlFigures(evidence) : undefined;
  return control === undefined ? fault : { ...fault, facts: { ...fault.facts, control } };
}
