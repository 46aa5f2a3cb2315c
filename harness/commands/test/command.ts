/** A run whose customers are runs of a command. */

import { sourceOfCommand } from '../../customers/index.ts';
import { Halt } from '../../learn/index.ts';
import type { PreparedRun, Use } from '../../runs/index.ts';
import { openCustomers } from './customers/index.ts';
import type { Share } from './parts/index.ts';

/** Throws a `UsageError` before anything starts. */
export async function useOfCommand(prepared: PreparedRun, argv: readonly string[], share: Share): Promise<Use> {
  const { config, target } = prepared;
  const options = { ...share.options, test: [...(config.test ?? [])] };
  const source = await sourceOfCommand(argv, options, target, config);
  return async (run, deployment) => {
    try {
      const customers = await openCustomers(run, deployment, source, share);
      for (const text of await customers.test().finally(customers.close)) run.doubt(text);
    } catch (error) {
      if (!(error instanceof Halt) || run.signal.aborted) throw error;
      run.doubt(error.message);
    }
  };
}
