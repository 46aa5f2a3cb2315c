/** A run whose customers are runs of a command. */

import { Halt, sourceOfCommand, usualAcceptFile } from '../baseline/index.ts';
import type { PreparedRun, Use } from '../run/index.ts';
import { openCustomers, rulingsOf } from './customers/index.ts';

/** Throws a `UsageError` before anything starts. */
export async function useOfCommand(prepared: PreparedRun, argv: readonly string[]): Promise<Use> {
  const { config, target } = prepared;
  // An unusable accept file is refused before anything starts.
  rulingsOf(prepared);
  const options = { only: [], acceptFile: config.acceptFile ?? usualAcceptFile, test: [...(config.test ?? [])] };
  const source = await sourceOfCommand(argv, options, target, config);
  return async (run, deployment) => {
    try {
      const customers = await openCustomers(run, deployment, source);
      for (const text of await customers.test().finally(customers.close)) run.doubt(text);
    } catch (error) {
      if (!(error instanceof Halt) || run.signal.aborted) throw error;
      run.doubt(error.message);
    }
  };
}
