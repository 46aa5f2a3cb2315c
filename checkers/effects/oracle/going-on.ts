/**
 * A script may be several tests, and go on with the next after a request has failed. But a later step that shares an id
 * with the failed one belongs to the same test: `POST /ship/17` must not ship after `POST /pay/17` has failed.
 */
import { harms } from '../../../core/evidence/exploration.ts';
import type { ToldStep } from '../../../core/evidence/steps.ts';
import { areSameState, type Effect, minus, tablesOf, withoutPolls } from '../model/index.ts';
import type { Baseline, Differences } from './compare.ts';
import { stateAfter } from './states.ts';
import { harmOf } from './summary.ts';

/** Its row was there before the customer, so the id has left no trace in it. */
const movesTotal = ({ is, cells }: Effect): boolean =>
  is === 'changed' && [...cells.values()].every((value) => /^[+-]/.test(value));

/** After a fault, a journey may go on beyond the states of its baseline. */
const madeBy = (at: number, states: Baseline['states']): readonly Effect[] =>
  minus(states[at + 1] ?? [], states[at] ?? []);

const removedBy = (at: number, states: Baseline['states']): readonly Effect[] =>
  minus(states[at] ?? [], states[at + 1] ?? []);

/** Takes `mayEndTest` from each step that a later one builds on. */
export function withTiedSteps(given: readonly ToldStep[], { steps: usual, states }: Baseline): readonly ToldStep[] {
  const steps = withoutPolls(given);
  const effectsAt = (at: number): readonly Effect[] => madeBy(at, states);
  const idsAt = (at: number): readonly string[] => [
    // A request that was lost may not have been read to its end.
    ...[steps[at], usual[at]].flatMap((step) => step?.gist?.ids ?? []),
    // An API key is the same in every run, and names no customer.
    ...(steps[at]?.gist?.logins ?? []).filter((login) => !usual[at]?.gist?.logins?.includes(login)),
  ];
  const buildsOn = (later: number, failed: number): boolean => {
    if (effectsAt(later).length === 0 || !idsAt(later).some((id) => idsAt(failed).includes(id))) return false;
    // All tests of a script get the same $SEAMPROOF_ID. It ties no total to a plain record.
    return (
      !effectsAt(later).every(movesTotal) ||
      effectsAt(failed).some((one) => one.is !== 'added' || harms[harmOf(one)] !== 'record')
    );
  };
  return steps.map((step, at) => {
    const { mayEndTest, ...tied } = step;
    return mayEndTest && steps.some((_, later) => later > at && buildsOn(later, at)) ? tied : step;
  });
}

type GoingOn = Pick<Differences, 'ofOddStep' | 'dueOfOddStep' | 'skipping'>;

/** Gives each effect to the step that causes it without faults. */
export function goingOnIn(given: readonly ToldStep[], effects: readonly Effect[], baseline: Baseline): GoingOn {
  const { steps: usual, states } = baseline;
  const steps = withoutPolls(given);
  const isAsEver = (at: number): boolean =>
    (['name', 'outcome', 'result'] as const).every((key) => steps[at]?.[key] === usual[at]?.[key]);
  const writes = (at: number): boolean => !areSameState(states[at] ?? [], states[at + 1] ?? []);
  const failed = [...steps.keys()].filter((at) => !isAsEver(at));
  const [odd = -1] = failed;
  if (steps[odd]?.outcome !== 'no answer' || odd === steps.length - 1) return {};
  const dueOfOddStep = madeBy(odd, states);
  const later = [...steps.keys()].filter((at) => at > odd && isAsEver(at) && writes(at));
  if (later.length === 0) return { dueOfOddStep };

  const ofLater = later.flatMap((at) => madeBy(at, states));
  const ofOddStep = minus(effects, [...stateAfter(odd, states), ...ofLater]).filter(
    ({ table }) => tablesOf(dueOfOddStep).includes(table) || !tablesOf(ofLater).includes(table),
  );
  // The first failed step may have done all its work, and only its answer is lost.
  const done = [later, [odd, ...later]].find((some) =>
    areSameState(
      [...effects, ...some.flatMap((at) => removedBy(at, states))],
      [...stateAfter(odd, states), ...some.flatMap((at) => madeBy(at, states))],
    ),
  );
  const skipped = done && failed.find((at) => !done.includes(at) && writes(at));
  const next = later.find((at) => at > (skipped ?? Infinity));
  if (skipped === undefined || next === undefined || failed.some((at) => steps[at]?.outcome === 'ok'))
    return { ofOddStep, dueOfOddStep };
  const summary = `${usual[next]?.name} succeeds although ${usual[skipped]?.name} has failed without any effect`;
  return { ofOddStep, skipping: { summary, effects: [...madeBy(skipped, states), ...ofLater] } };
}
