/**
 * Compares an ending with the nearest state of the fault-free runs that fits what the customer was told. A 5xx tells
 * nothing: after k steps and then no answer, both the state after k steps and that after k + 1 are right.
 */
import type { Ending } from '../../../core/evidence/exploration.ts';
import { isRead, type ToldStep } from '../../../core/evidence/steps.ts';
import { maxOf } from '../../../core/util/extremes.ts';
import {
  countOf,
  type Effect,
  isAmong,
  isErrorType,
  linesOf,
  minus,
  stepInWords,
  tablesOf,
  topicsShortOf,
  withoutPolls,
} from '../model/index.ts';
import { isDoubled, timesOf } from './doubles.ts';
import { ignorableIn } from './ignorable.ts';
import { type Debt, debtsIn, takesMoney } from './money.ts';
import { formsOn, type Path } from './path.ts';
import { finalState, stateAfter } from './states.ts';
import type { Tolerance } from './tolerance.ts';

export interface Baseline {
  /** Without repeated reads. */
  readonly steps: readonly ToldStep[];
  /** The effects after 0, 1, … steps. */
  readonly states: readonly (readonly Effect[])[];
  readonly path: Path;
  /** See `unawaitedIn`. */
  readonly unawaited?: readonly string[];
  /** Those of `unawaited` in which one transaction deletes rows and inserts others. */
  readonly replaced?: readonly string[];
}

/** As it is stored and shown. */
export type EndingLines = Pick<Ending, 'told' | 'steps' | 'same' | 'without' | 'with' | 'ignorable'>;

/** The same for the judge. */
export interface Differences {
  readonly effects: readonly Effect[];
  /** Of the nearest fault-free state, and beyond it. */
  readonly missing: readonly Effect[];
  readonly extra: readonly Effect[];
  /** Those of `extra` that are rows, and are there more often than in any fault-free state that has them. */
  readonly doubled: readonly Effect[];
  /** Those of `extra` that the path doesn't have. Only these can be compensation. */
  readonly unfamiliar: readonly Effect[];
  /**
   * All that has come since the state before the first step that ended otherwise than without faults, and that step.
   */
  readonly sinceOddStep: readonly Effect[];
  readonly oddStep?: ToldStep | undefined;
  /** Only if later steps have written too: those of `sinceOddStep` that they don't account for. */
  readonly ofOddStep?: readonly Effect[];
  /** Only if the journey went on after a step without an answer: what that step makes without faults. */
  readonly dueOfOddStep?: readonly Effect[];
  /** Each step has all its effects or none, and one has them although an earlier one has none. */
  readonly skipping?: { readonly summary: string; readonly effects: readonly Effect[] };
  /** In its place, without faults. */
  readonly usualStep?: ToldStep | undefined;
  readonly path: Path;
  readonly states: Baseline['states'];
  /** The statuses were the usual ones, but a body was not. */
  readonly saysOtherwise?: boolean;
  /** The other answer is an error type of GraphQL, with which the journey ends. Like a 5xx, it promises nothing. */
  readonly endsInErrorType?: boolean;
  /** The journey has stopped between a payment and its work. Then the nearest state is the one with that work. */
  readonly debt?: Debt | undefined;
  /** The whole journey pays no more than this ending has. */
  readonly hasAllPayments?: boolean;
  /** How often a fault-free state has it at most. */
  usualCount(effect: Effect): number;
  /** Of one of `doubled`. See `doubles.ts`. */
  timesOf(effect: Effect): ReturnType<typeof timesOf>;
}

export interface Tables {
  /** Does a step of some journey leave a change in it, without faults? */
  isWritten(table: string): boolean;
  /** Does an entry of the accept file speak of it? */
  isNamed(table: string): boolean;
  readonly tolerance?: Tolerance | undefined;
}

export interface Comparison {
  readonly compared: EndingLines;
  readonly differences: Differences;
}

/** A cache may lose a key at any time. Beside another key of its table, the missing one shows what differs. */
function missingOf(state: readonly Effect[], effects: readonly Effect[], { isNamed }: Tables): readonly Effect[] {
  const differing = tablesOf(minus(effects, state));
  return minus(state, effects).filter(
    ({ kind, is, table }) => kind !== 'cache' || is !== 'added' || differing.includes(table) || isNamed(table),
  );
}

export function compare(
  given: readonly ToldStep[],
  effects: readonly Effect[],
  baseline: Baseline,
  tables: Tables,
): Comparison {
  const { isWritten } = tables;
  const steps = withoutPolls(given);
  const { states, path } = baseline;
  const { told, allowed: fitting, ...answers } = whatWasTold(steps, baseline);
  // A row that is too many weighs more than one that is missing, because work that stops halfway leaves no others.
  const distance = (state: readonly Effect[]): number =>
    missingOf(state, effects, tables).length + 2 * minus(effects, state).length;
  const debt = debtsIn(baseline.steps, states).find(({ owing }) =>
    owing.some((state) => fitting.includes(state) && distance(state) === 0),
  );
  const allowed = debt === undefined ? fitting : [debt.settled];
  const begun = allowed.filter(
    (state) =>
      distance(state) === 0 || tablesOf(effects).every((table) => !isWritten(table) || tablesOf(state).includes(table)),
  );
  const nearest = (begun.length > 0 ? begun : allowed).reduce((best, state) =>
    distance(state) <= distance(best) ? state : best,
  );
  // Work that has stopped halfway lacks messages anyway. There a topic counts once, as in the entries of accept files.
  const shortfalls = allowed.filter((state) => distance(state) === 0).map((state) => topicsShortOf(state, effects));
  const lacked = shortfalls.find(({ length }) => length === 0) ??
    shortfalls[0] ?? [
      ...missingOf(nearest, effects, tables),
      ...(told === 'success' ? topicsShortOf(nearest, effects) : []),
    ];
  const all = { missing: lacked, extra: minus(effects, nearest) };
  const { missing, extra } = tables.tolerance?.without(all, nearest, path) ?? all;
  const usual = (effect: Effect): number => maxOf(states.map((state) => countOf(effect, state)));
  const doubled = extra.filter((one) => isDoubled(one, effects, states, formsOn(path)));
  const unfamiliar = extra.filter((one) => usual(one) === 0 && !doubled.includes(one) && !isAmong(one, formsOn(path)));
  const compared: EndingLines = {
    told,
    steps: steps.map(stepInWords),
    same: linesOf(minus(effects, extra)),
    without: linesOf(missing, extra),
    with: linesOf(extra, missing),
    ignorable: ignorableIn({ missing, extra, unfamiliar }, path, isWritten),
  };
  const sinceOddStep = answers.oddStep === undefined ? [] : minus(effects, stateAfter(0, fitting));
  const hasAllPayments = minus(finalState(states).filter(takesMoney), effects).length === 0;
  const rows = { effects, missing, extra, doubled, unfamiliar, sinceOddStep, debt, hasAllPayments };
  return {
    compared,
    differences: {
      ...rows,
      ...answers,
      path,
      states,
      usualCount: usual,
      timesOf: (one) => timesOf(one, effects, states),
    },
  };
}

interface Told extends Pick<Differences, 'oddStep' | 'usualStep' | 'saysOtherwise' | 'endsInErrorType'> {
  readonly told: Ending['told'];
  readonly allowed: Baseline['states'];
}

function whatWasTold(steps: readonly ToldStep[], baseline: Baseline): Told {
  const { steps: usual, states, path } = baseline;
  const differs = steps.findIndex(
    ({ name, outcome, result }, at) =>
      name !== usual[at]?.name || outcome !== usual[at]?.outcome || result !== usual[at]?.result,
  );
  if (differs === -1 && steps.length === usual.length)
    return {
      told: 'success',
      allowed: states.slice(-1),
      saysOtherwise: steps.some((step, at) => step.said !== usual[at]?.said && !showsPath(step, path)),
    };
  const alike = differs === -1 ? steps.length : differs;
  const told = steps[alike]?.outcome === 'no answer' ? 'no answer' : 'another answer';
  const endsInErrorType = alike === steps.length - 1 && isErrorType(steps[alike]?.result ?? '');
  // A journey may go on after a step without an answer.
  return {
    told,
    endsInErrorType,
    oddStep: steps[alike],
    usualStep: usual[alike],
    allowed: [...states.slice(alike, Math.max(alike + 1, steps.length) + 1), ...withoutUnanswered(steps, baseline)],
  };
}

/** A read that shows a state through which the work passes anyway is no refusal. */
function showsPath({ name, said }: ToldStep, path: Path): boolean {
  const cells = formsOn(path).flatMap((form) => [...form.cells].map((cell) => cell.join('=')));
  return isRead(name) && said?.split(' ').every((field) => cells.includes(field)) === true;
}

/** The next test of a suite goes on as ever, and so has its effects without those of a step that got no answer. */
function withoutUnanswered(steps: readonly ToldStep[], { steps: usual, states }: Baseline): Baseline['states'] {
  const isAsEver = ({ name, outcome }: ToldStep, at: number): boolean =>
    name === usual[at]?.name && [usual[at]?.outcome, 'no answer'].includes(outcome);
  const last = states[steps.length];
  if (last === undefined || !steps.every(isAsEver)) return [];
  return steps.slice(0, -1).flatMap(({ mayEndTest }, at) => {
    const [before, after] = [stateAfter(at, states), stateAfter(at + 1, states)];
    const own = minus(after, before);
    // A row that the step or a later one changes further ties them together.
    const isApart = minus(before, after).length + minus(own, last).length === 0;
    return mayEndTest && isApart ? [minus(last, own)] : [];
  });
}
