/**
 * Beam search for a hypothesis with few missing calls (see `beam-state.ts`). After each pop, it goes on with only the
 * most promising ones.
 */
import type { Budget } from '../../budget.ts';
import { NEVER } from '../../search/problem.ts';
import {
  type Hypothesis,
  isFork,
  layer,
  type Step,
  scramble,
  stacked,
  stepsOf,
  switched,
  topOf,
} from './beam-state.ts';
import { BeamStep, MISSING_CALL_PENALTY, type OpenCalls, SPENT_CALL_PENALTY } from './beam-step.ts';
import { PUSH, type StackCalls } from './calls.ts';

/** Hypotheses go on as one if this many layers on top are equal. */
const TOP = 6;
const MOST_BRANCHES = 20;
/** How much more than the best one a hypothesis may cost, and a branch. */
const BEAM_GAP = MISSING_CALL_PENALTY + SPENT_CALL_PENALTY + 1;
const BRANCH_GAP = 3 * SPENT_CALL_PENALTY;
/** Opened forks may make the number of hypotheses this many times the width. */
const OPENED = 8;
/**
 * A call that has its partner early is lost to other calls. That counts this much, and as much again for each half of
 * an average call until it completes.
 */
const EARLY = 0.2;
/**
 * Other branches than the first rank a little lower, so that those of one hypothesis don't push out all other
 * hypotheses.
 */
const OTHER_BRANCH = 0.1;
const BYTES_PER_STEP = 400;

interface Ranked {
  readonly hypothesis: Hypothesis;
  readonly rank: number;
}

/** `span`: how many events pass during an average call. `undefined`: the budget is exceeded. */
export function beamSearch(
  calls: StackCalls,
  width: number,
  span: number,
  budget: Budget,
): readonly Step[] | undefined {
  const { kinds, completed } = calls;
  let hypotheses: readonly Hypothesis[] = [
    { stack: undefined, early: [], lostPops: 0, lostPushes: [], cost: 0, steps: undefined },
  ];
  let pushes: number[] = [];
  for (const { call, open } of completions(calls)) {
    if (kinds[call] === PUSH) {
      pushes.push(call);
      continue;
    }
    if (budget.exceeded(() => BYTES_PER_STEP * width * call) !== undefined) return undefined;
    const position = completed[call] as number;
    const rankOf = ({ cost, early }: Hypothesis): number =>
      early.reduce((rank, other) => rank + EARLY * (1 + (2 * ((completed[other] as number) - position)) / span), cost);
    const ranked = (hypothesis: Hypothesis): Ranked => ({ hypothesis, rank: rankOf(hypothesis) });
    const byTop = new Map<number, Ranked[]>();
    const step = new BeamStep(calls, call, open, (hypothesis) => {
      if (hypothesis.cost > step.mostCost) return;
      step.mostCost = Math.min(step.mostCost, hypothesis.cost + BEAM_GAP);
      const name = nameOfTop(hypothesis);
      if (byTop.get(name)?.push(ranked(hypothesis)) === undefined) byTop.set(name, [ranked(hypothesis)]);
    });
    const pushed = hypotheses.map((hypothesis) => withPushes(hypothesis, pushes, completed));
    for (const hypothesis of withoutForksOnTop(pushed, OPENED * width, rankOf)) step.extend(hypothesis);
    const groups = [...byTop.values()]
      .map((group) => group.sort(byRank))
      .sort(([a], [b]) => byRank(a as Ranked, b as Ranked));
    hypotheses = groups.slice(0, width).map((group) => joined(group, position));
    pushes = [];
  }
  return stepsOf(hypotheses[0] as Hypothesis);
}

const byRank = (a: Ranked, b: Ranked): number => a.rank - b.rank;

/** Each call that completed, with those that are open at that moment. */
function* completions({
  count,
  kinds,
  values,
  invoked,
  completed,
}: StackCalls): Generator<{ call: number; open: OpenCalls }> {
  const byCompletion = (a: number, b: number): number => (completed[a] as number) - (completed[b] as number);
  const open = {
    pushes: new Map<number, number[]>(),
    pops: new Map<number, number[]>(),
    lostPops: [] as number[],
    lostPushes: new Map<number, number>(),
  };
  const change = (call: number, how: (same: readonly number[]) => number[]): void => {
    const byValue = kinds[call] === PUSH ? open.pushes : open.pops;
    byValue.set(values[call] as number, how(byValue.get(values[call] as number) ?? []));
  };
  const invoke = (call: number): void => {
    const value = values[call] as number;
    if (completed[call] !== NEVER) change(call, (same) => [...same, call].sort(byCompletion));
    else if (kinds[call] === PUSH) open.lostPushes.set(value, (open.lostPushes.get(value) ?? 0) + 1);
    else open.lostPops.push(invoked[call] as number);
  };
  const ended = Array.from({ length: count }, (_, call) => call).filter((call) => completed[call] !== NEVER);
  let next = 0;
  for (const call of ended.sort(byCompletion)) {
    while (next < count && (invoked[next] as number) < (completed[call] as number)) invoke(next++);
    change(call, (same) => same.slice(1));
    yield { call, open };
  }
}

function withPushes(hypothesis: Hypothesis, pushes: readonly number[], completed: Int32Array): Hypothesis {
  let { stack, early } = hypothesis;
  for (const push of pushes) {
    if (early.includes(push)) early = early.filter((call) => call !== push);
    else stack = layer(push, completed[push] as number, stack);
  }
  return { ...hypothesis, stack, early };
}

/** Opens the forks that have come near the top. Returns the `most` best hypotheses, the best first. */
function withoutForksOnTop(
  hypotheses: readonly Hypothesis[],
  most: number,
  rankOf: (hypothesis: Hypothesis) => number,
): readonly Hypothesis[] {
  const found: Hypothesis[] = [];
  // The best comes last.
  const waiting = hypotheses
    .map((hypothesis): Ranked => ({ hypothesis, rank: rankOf(hypothesis) }))
    .sort((a, b) => byRank(b, a));
  for (let next = waiting.pop(); next !== undefined && found.length < most; next = waiting.pop()) {
    const { layers, rest } = topOf(next.hypothesis.stack, TOP);
    if (!isFork(rest) || layers.length === TOP) {
      found.push(next.hypothesis);
      continue;
    }
    for (const branch of rest.branches.toReversed()) {
      const hypothesis = switched(next.hypothesis, layers, rest, branch);
      const rank =
        next.rank + hypothesis.cost - next.hypothesis.cost + (branch === rest.branches[0] ? 0 : OTHER_BRANCH);
      waiting.splice(waiting.findLastIndex((other) => other.rank >= rank) + 1, 0, { hypothesis, rank });
    }
  }
  return found;
}

/** Different tops rarely get the same name, and that only makes the hypothesis worse. */
function nameOfTop({ stack, early }: Hypothesis): number {
  const { rest } = topOf(stack, TOP);
  return early.reduce((name, call) => name ^ scramble(-2 - call), (stack?.hash ?? 0) ^ (rest?.hash ?? 0)) >> 2;
}

/** `group`: hypotheses with the same top, the best first. */
function joined(group: readonly Ranked[], position: number): Hypothesis {
  const best = (group[0] as Ranked).hypothesis;
  const branches = new Map<number, Hypothesis>();
  for (const { hypothesis } of group) {
    if (hypothesis.cost > best.cost + BRANCH_GAP || branches.size === MOST_BRANCHES) break;
    const { rest } = topOf(hypothesis.stack, TOP);
    const name = hypothesis.lostPushes.reduce(
      (sum, value) => (sum + scramble(value)) | 0,
      (rest?.hash ?? 0) ^ hypothesis.lostPops,
    );
    if (!branches.has(name)) branches.set(name, { ...hypothesis, stack: rest });
  }
  if (branches.size === 1) return best;
  const hash = [...branches.keys()].reduce((sum, name) => (sum + scramble(name)) | 0, 1);
  return {
    ...best,
    stack: stacked(topOf(best.stack, TOP).layers, { branches: [...branches.values()], position, hash }),
  };
}
