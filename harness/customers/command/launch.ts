/** Starts a command as one customer. */

import path from 'node:path';
import { idLengths } from '../../../core/evidence/journeys.ts';
import { type Run, runFiles, type Stage } from '../../runs/index.ts';
import { type Executed, type Execution, execute } from '../execute.ts';
import { readsOf } from '../reads.ts';
import type { Arrival } from '../source.ts';
import { scriptWithCrlf } from './line-ends.ts';
import { namedReads, seenReads } from './reads.ts';
import { stepsOf, withExpectedErrors } from './steps.ts';
import type { Fitting } from './suites/in-run.ts';
import { withTimeOuts } from './suites/playwright-wrapper.ts';
import { inWords, type Known, type KnownPart } from './told.ts';

export interface LaunchPlace {
  readonly run: Run;
  readonly stage: Stage;
  readonly fitting: Fitting;
  readonly key: string;
  isPolling(elapsedMs: number): boolean;
  isStartSlow(): boolean;
}

export async function launch(
  { run, stage, fitting, key, isPolling, isStartSlow }: LaunchPlace,
  command: Known,
  execution: Omit<Execution, 'log'>,
): Promise<Executed> {
  const executed = await execute([...fitting.enter, ...command.argv], {
    ...execution,
    isSpared: isPolling,
    pollsInVain: isStartSlow,
    log: path.join(run.directory, runFiles.clientLog),
    variables: {
      ...command.variables,
      SEAMPROOF_ID: key.padEnd(idLengths.id, '0'),
      SEAMPROOF_URL: stage.surroundings.addresses.get(run.target.clientRole)?.url ?? '',
      // A proxy that the environment names would take the requests to loopback elsewhere.
      no_proxy: '*',
      NO_PROXY: '*',
      ...fitting.variables,
      ...execution.variables,
    },
  });
  const script = executed.isSuccess ? undefined : scriptWithCrlf(command.argv);
  if (script === undefined) return executed;
  return { ...executed, how: `has CRLF line ends (fix them with dos2unix ${script}), and ${executed.how}` };
}

/** Among other customers. Nothing follows or holds its requests, since they can't be told from theirs yet. */
export async function arrive(
  place: LaunchPlace,
  command: Known,
  readBack: readonly string[],
  signal: AbortSignal,
): Promise<Arrival> {
  const { run, stage, key } = place;
  const { pace, forms, expectedErrors } = command.parts.get(1) as KnownPart;
  signal.throwIfAborted();
  const executed = await launch(place, command, {
    signal,
    deadlineMs: pace.deadlineMs,
    lateFromMs: pace.lateFromMs,
    variables: withTimeOuts(pace.neededMs, 0),
  });
  stage.activity.markChanged();
  const id = key.padEnd(idLengths.id, '0');
  const ids = new Map([['id', id]]);
  return {
    key,
    ids,
    failure: executed.isSuccess ? undefined : `the command ${inWords(executed, run)}`,
    readsIn(views, sent) {
      const steps = forms.steady(stepsOf(sent), false);
      return readsOf(stage, [...namedReads(readBack, id), ...seenReads(views, steps)], steps, ids);
    },
    stepsIn: (sent) => withExpectedErrors(forms.steady(stepsOf(sent), false), expectedErrors),
  };
}
