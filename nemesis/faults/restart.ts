import * as facts from '../../core/evidence/facts.ts';
import type { Nemesis } from '../nemesis.ts';
import { millisecondsOf } from '../options.ts';
import { outageOptions, takeDown } from '../outage.ts';

/** Sends SIGTERM, as a rolling deployment does: the process can release its leases and finish its requests. */
export const restart: Nemesis = {
  name: 'restart',
  description: 'Stops nodes gracefully and restarts them.',
  provenBy: 'the exit of each process, and the new process that replaces it',
  options: outageOptions,
  uses: () => 'stop',
  colour: '#db2777',
  typicalDurationMs: (_target, given) => millisecondsOf(given, 'downMs', outageOptions.downMs) + 2500,
  inject: (fault, context, signal) =>
    takeDown({ verb: 'stop', pastTense: 'stopped', kind: facts.restart }, fault, context, signal),
};
