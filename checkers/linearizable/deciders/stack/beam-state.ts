/**
 * The states of the beam search, on a graph-structured stack. A *hypothesis* explains the pops of a stack up to one of
 * them, in the order of their completions. It may have *missing calls*: pushes and pops that it needs, although the
 * history has none left. So a hypothesis proves nothing. It is a good place to begin the local search.
 *
 * Its stack lists the completed pushes that no pop has undone, in the order of their completions. That isn't their
 * order on the real stack, which stays open until a pop needs it.
 */

/** Stands for a pop with an unknown result, or a push that never completed. */
export const LOST = -1;

export interface Hypothesis {
  readonly stack: Layer | Fork | undefined;
  /** The calls that have a partner, but have not completed yet. */
  readonly early: readonly number[];
  /** How many pops with an unknown result it has spent, and the values of the pushes that never completed. */
  readonly lostPops: number;
  readonly lostPushes: readonly number[];
  readonly cost: number;
  readonly steps: Step | Detour | undefined;
}

export interface Layer {
  readonly push: number;
  /**
   * The push took effect before this position. It is earlier than its completion if the value lay below another one
   * that is gone.
   */
  readonly deadline: number;
  readonly below: Hypothesis['stack'];
  readonly hash: number;
}

/**
 * Hypotheses that differ only far below the top go on as one, until the stack shrinks to that place (Huang and Sagae,
 * "Dynamic programming for linear-time incremental parsing", 2010). The first branch is the one that goes on. The stack
 * of each branch is what lies below the fork.
 */
export interface Fork {
  readonly branches: readonly Hypothesis[];
  /** The last pop that the branches explain, by its completion. */
  readonly position: number;
  readonly hash: number;
}

/** The pairs that explain the pop which completed at `position`. The innermost comes first. */
export interface Step {
  readonly position: number;
  readonly pairs: readonly BeamPair[];
  /** When their pops took effect. */
  readonly end: number;
  readonly before: Hypothesis['steps'];
}

export interface BeamPair {
  readonly push: number;
  readonly pop: number;
  /** When the push took effect. Absent if the two calls overlap. */
  readonly deadline?: number;
}

/** The steps up to the fork are those of `branch`. */
interface Detour {
  readonly fork: Fork;
  readonly branch: Hypothesis;
  readonly before: Hypothesis['steps'];
}

export const isFork = (stack: Hypothesis['stack']): stack is Fork => stack !== undefined && 'branches' in stack;

export function scramble(number: number): number {
  const mixed = Math.imul(number + 1, 0x9e3779b1);
  return Math.imul(mixed ^ (mixed >>> 15), 0x85ebca6b);
}

export function layer(push: number, deadline: number, below: Hypothesis['stack']): Layer {
  return { push, deadline, below, hash: (below?.hash ?? 0) ^ scramble(push * 8191 + deadline) };
}

/** Up to `count` layers from the top, but none below a fork. */
export function topOf(
  stack: Hypothesis['stack'],
  count: number,
): { readonly layers: readonly Layer[]; readonly rest: Hypothesis['stack'] } {
  const layers: Layer[] = [];
  let rest = stack;
  for (; rest !== undefined && !isFork(rest) && layers.length < count; rest = rest.below) layers.push(rest);
  return { layers, rest };
}

/** `layers`: from the top down. */
export function stacked(layers: readonly Layer[], below: Hypothesis['stack']): Hypothesis['stack'] {
  return layers.reduceRight((stack, { push, deadline }) => layer(push, deadline, stack), below);
}

/** The hypothesis as it would be if it had taken this branch. `layers` lie above the fork. */
export function switched(hypothesis: Hypothesis, layers: readonly Layer[], fork: Fork, branch: Hypothesis): Hypothesis {
  const first = fork.branches[0] as Hypothesis;
  const stack = stacked(layers, branch.stack);
  if (branch === first) return { ...hypothesis, stack };
  return {
    stack,
    early: hypothesis.early,
    lostPops: hypothesis.lostPops + branch.lostPops - first.lostPops,
    lostPushes: [...branch.lostPushes, ...hypothesis.lostPushes.slice(first.lostPushes.length)],
    cost: hypothesis.cost + branch.cost - first.cost,
    steps: { fork, branch, before: hypothesis.steps },
  };
}

export function stepsOf(hypothesis: Hypothesis): readonly Step[] {
  const steps: Step[] = [];
  /** The latest fork comes last. */
  const detours: Detour[] = [];
  for (let step = hypothesis.steps; step !== undefined;) {
    if ('fork' in step) {
      detours.push(step);
      detours.sort((a, b) => a.fork.position - b.fork.position);
      step = step.before;
    } else if (step.position <= (detours.at(-1)?.fork.position ?? -1)) step = detours.pop()?.branch.steps;
    else {
      steps.push(step);
      step = step.before;
    }
  }
  return steps.reverse();
}
