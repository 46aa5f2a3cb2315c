/** A run that consists of trials: that of a command, or an exploration. */

import { sourceOf } from '../../customers/index.ts';
import { Halt } from '../../learn/index.ts';
import type { PreparedRun, Use } from '../../runs/index.ts';
import { openCustomers } from './customers/index.ts';
import type { Share } from './parts/index.ts';

/** Throws a `UsageError` before anything starts. */
export async function useOfTrials(prepared: PreparedRun, share: Share): Promise<Use> {
  const source = await sourceOf(prepared, share.options);
  return async (copy, deployment) => {
    const { doubt, signal } = share.run;
    try {
      const customers = await openCustomers(copy, deployment, source, share);
      for (const text of await customers.test().finally(customers.close)) doubt(text);
    } catch (error) {
      if (!(error instanceof Halt) || signal.aborted) throw error;
      doubt(error.message);
    }
  };
}
