/** Makes evidence of the journal of a run under load: its remarks, its coverage and its effects. */

import { tablesOf } from '../../../../checkers/effects/index.ts';
import { counted } from '../../../../core/util/counted.ts';
import { messageOf } from '../../../../core/util/message-of.ts';
import type { Run } from '../../../runs/index.ts';
import {
  crashedByFaultsIn,
  entriesOf,
  explorationOf,
  groupOf,
  type Log,
  type WiredExploration,
  waitingIn,
} from '../../../trials/index.ts';
import { budgetIsUsedUp } from '../budget/index.ts';
import { type Made, type Step, storeCoverage } from '../coverage/index.ts';
import { effectsIn } from '../findings/index.ts';
import type { Share } from '../parts/index.ts';
import type { CustomerLoad } from './load.ts';
import type { Repetition } from './repeat.ts';

interface Context {
  readonly load: CustomerLoad;
  repeat(trial: string): Repetition;
  readonly share: Share;
}

/** Returns why no customer could be judged. */
export function conclude(
  run: Run,
  { recorder: { log }, instances }: WiredExploration,
  context: Context,
): readonly string[] {
  const { seen, remarks, observer } = run;
  const { load, repeat } = context;
  const { notices, doubts, notCompared = [] } = explorationOf(log);
  const unread = notCompared.map(({ name, why }) => `${name} (${why})`).join(', ');
  for (const text of notices) remarks.add({ text, preventsValid: false });
  // On a busy machine, a process may take so long to exit that its end seems to have no fault.
  const victims = crashedByFaultsIn(log);
  remarks.withdraw(({ kind, node = '' }) => kind === 'node-restarted' && victims.includes(node));
  if (!log.some(({ is }) => is === 'crowded' || is === 'attempted')) return doubts;
  if (unread !== '') remarks.add({ text: `not compared: ${unread}`, preventsValid: false, isAside: true });

  seen.faults = seen.faults.toSorted((a, b) => a.startedAt - b.startedAt);
  const hasCompany = entriesOf(log, 'untried').some(({ as }) => as.leftOutBy === 'shard');
  if (run.plan.faults.length > 0)
    observer.note(counted`${seen.faults.length} fault[s] injected${hasCompany ? ' in this lane' : ''}`);
  storeCoverage(
    run,
    load.planned,
    madeIn(log, run, context),
    load.played.get(load.soak) ?? { schedule: [], faultsMs: 0 },
  );
  const earlier = entriesOf(log, 'began')[0]?.proofs?.flatMap(({ faults }) => faults) ?? [];
  if (seen.coverage && earlier.length > 0) seen.coverage = { ...seen.coverage, faultsOfParts: earlier };

  const { masks, crowding, journeys } = instances;
  const usual = journeys
    .flatMap(({ states }) => states.at(-1) ?? [])
    .filter((one) => one.kind !== 'cache' && !masks.isIgnored(one.table));
  const isAlone = entriesOf(log, 'attempted').some(({ purpose }) => purpose === 'trial');
  const summed = usual.filter((one) => !isAlone && crowding?.observer.unowned.includes(groupOf(one)));
  const tables = { compared: tablesOf(usual.filter((one) => !summed.includes(one))), summed: tablesOf(summed) };
  const names = new Map([
    ...entriesOf(log, 'attempted').flatMap(({ trial, faults = [] }) => faults.map((id) => [id, trial] as const)),
    ...entriesOf(log, 'crowded').flatMap(({ faults }) => faults.map(({ id, name }) => [id, name] as const)),
  ]);
  const faults = seen.faults.map(({ id, nemesis }) => {
    const name = names.get(id) ?? nemesis;
    return { id, nemesis, name, ...repeat(name) };
  });
  seen.effects = { ...effectsIn(log), ...tables, recording: { faults } };
  if (run.config.checkers?.includes('recovery') !== false) seen.recovery = { withinMs: load.recoverWithinMs };
  return [];
}

function madeIn(log: Log, { signal }: Run, { load, share }: Context): (step: Step) => Made {
  const trials = new Map(explorationOf(log).trials.map((trial) => [trial.name, trial]));
  const waiting = new Set(waitingIn(log));
  const attempts = Map.groupBy(entriesOf(log, 'attempted'), ({ trial }) => trial);
  const proofs = new Map(entriesOf(log, 'began')[0]?.proofs?.map((proof) => [proof.trial, proof]));
  const needless = new Set(
    entriesOf(log, 'untried').flatMap(({ trial, as }) => (as.isRequired === false ? trial : [])),
  );
  // The first lane stops the others with a signal, which the user has not sent.
  const whyStopped = share.options.lane ? 'its lane was stopped' : messageOf(signal.reason);
  const ended = entriesOf(log, 'end of trials').at(-1)?.why ?? (signal.aborted ? whyStopped : undefined);
  const whyLeft = `${ended ?? 'the run ended before it'}${ended === budgetIsUsedUp || signal.aborted ? share.howToGoOn : ''}`;
  return (step) => {
    if (step.trial === undefined)
      return load.played.get(load.soak)?.madeOf(step) ?? { state: 'not hit', why: whyLeft, faults: [] };
    const { name } = step.trial;
    const { status, why = '', leftOutBy } = trials.get(name) ?? {};
    const own = attempts.get(name)?.flatMap(({ faults = [] }) => faults);
    if (status === 'made') return { state: 'hit', faults: own ?? proofs.get(name)?.faults.map(({ id }) => id) ?? [] };
    if (leftOutBy === 'shard') return { state: 'left out', why, faults: [], elsewhere: 'lane' };
    if (leftOutBy === 'change') return { state: 'left out', why, faults: [] };
    return {
      state: !needless.has(name) ? 'not hit' : status === 'not reached' ? 'left out' : 'does not apply',
      why: waiting.has(name) ? whyLeft : why,
      faults: [],
    };
  };
}
