import * as facts from '../../core/evidence/facts.ts';
import type { Nemesis } from '../nemesis.ts';
import { millisecondsOf } from '../options.ts';
import { outageOptions, takeDown } from '../outage.ts';

/**
 * Sends SIGKILL: the process releases no lease, closes no connection and flushes no data. Only what is on its disk
 * remains.
 */
export const kill: Nemesis = {
  name: 'kill',
  description: 'Kills nodes and restarts them with the same disk.',
  provenBy: 'the exit of each process, and the new process that replaces it',
  options: outageOptions,
  uses: () => 'kill',
  colour: '#dc2626',
  typicalDurationMs: (_target, given) => millisecondsOf(given, 'downMs', outageOptions.downMs) + 1500,
  inject: (fault, context, signal) =>
    takeDown({ verb: 'kill', pastTense: 'killed', kind: facts.kill }, fault, context, signal),
};
