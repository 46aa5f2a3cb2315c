/**
 * Ways to make a failing run smaller: fewer, earlier and shorter faults, less time between them, and less load. All
 * functions are pure.
 */
import type { PlannedFault, SchedulePlan } from '../../../../../nemesis/index.ts';

export interface Candidate {
  readonly plan: SchedulePlan;
  readonly ratePerSecond: number;
}

/** Roughly how long a fault takes until it is healed, milliseconds. */
export type LengthOf = (fault: PlannedFault) => number;

/** Extra time for each fault, because it can take longer than usual, and would leave no time for the next. */
const patienceFactor = 1.5;
const patienceMs = 2000;
/** The first fault begins at this time after the start of the fault window, or earlier. */
const earliestMs = 500;
const shortestGapMs = 1000;
const shortestCleanMs = 500;
export const slowestPerSecond = 1;
/** A fault with a shorter duration or delay would have no effect. */
const leastMs = 50;

/**
 * Keeps only these faults, and only the time that they need. Time before the first fault is removed; time between
 * faults stays.
 */
export function keepFaults(
  { plan, ...load }: Candidate,
  faults: readonly PlannedFault[],
  lengthOf: LengthOf,
): Candidate {
  const sorted = [...faults].sort((a, b) => a.atMs - b.atMs);
  const first = sorted[0];
  if (first === undefined)
    return { ...load, plan: { ...plan, cleanBeforeMs: plan.cleanBeforeMs + plan.faultsMs, faultsMs: 0, faults: [] } };
  const shiftMs = Math.max(0, first.atMs - earliestMs);
  const shifted = sorted.map((fault) => ({ ...fault, atMs: fault.atMs - shiftMs }));
  const endMs = Math.max(...shifted.map((fault) => fault.atMs + patienceFactor * lengthOf(fault) + patienceMs));
  return { ...load, plan: { ...plan, faults: shifted, faultsMs: Math.round(Math.min(plan.faultsMs, endMs)) } };
}

/**
 * Keeps only faults that began before this time of the load. Later faults can't have caused a violation that was
 * visible by then.
 */
export function keepFaultsUntil(candidate: Candidate, loadMs: number, lengthOf: LengthOf): Candidate {
  const { warmUpMs, cleanBeforeMs, faults } = candidate.plan;
  return keepFaults(
    candidate,
    faults.filter(({ atMs }) => warmUpMs + cleanBeforeMs + atMs <= loadMs),
    lengthOf,
  );
}

/** Shortens the idle time between faults. */
export function closeGaps(candidate: Candidate, lengthOf: LengthOf): Candidate {
  let [removedMs, endMs] = [0, 0];
  const faults = candidate.plan.faults.map((fault) => {
    const gapMs = fault.atMs - removedMs - endMs;
    if (gapMs > shortestGapMs) removedMs += gapMs - shortestGapMs;
    const moved = { ...fault, atMs: fault.atMs - removedMs };
    endMs = Math.max(endMs, moved.atMs + lengthOf(moved));
    return moved;
  });
  return keepFaults(candidate, faults, lengthOf);
}

export interface Step {
  /** The thing that it makes smaller, in a few words. */
  readonly subject: string;
  /** `undefined` when it can't be made smaller. */
  apply(candidate: Candidate): Candidate | undefined;
}

/**
 * Steps that halve a duration of a fault, a clean window, or the load. A step can be repeated while the run still
 * fails.
 */
export function halvings({ plan }: Candidate, lengthOf: LengthOf): readonly Step[] {
  const ofFaults = plan.faults.flatMap(({ id, options, trial }) =>
    Object.entries(options).flatMap(([option, value]) =>
      // A fault of a plan waits for its customer, however long that takes.
      !(
        trial !== undefined &&
        (option === 'windowMs' || option === 'cutMs' || (option === 'silenceMs' && options['how'] !== 'silence'))
      ) &&
      option.endsWith('Ms') &&
      typeof value === 'number' &&
      value > 0
        ? [halveOption(id, option, lengthOf)]
        : [],
    ),
  );
  return [...ofFaults, halveWindow('cleanBeforeMs'), halveWindow('cleanAfterMs'), halveRate];
}

function halveOption(id: string, option: string, lengthOf: LengthOf): Step {
  return {
    subject: `${option} of ${id}`,
    apply(candidate) {
      const value = candidate.plan.faults.find((fault) => fault.id === id)?.options[option];
      if (typeof value !== 'number' || value / 2 < leastMs) return undefined;
      const faults = candidate.plan.faults.map((fault) =>
        fault.id === id ? { ...fault, options: { ...fault.options, [option]: Math.round(value / 2) } } : fault,
      );
      return keepFaults(candidate, faults, lengthOf);
    },
  };
}

function halveWindow(window: 'cleanBeforeMs' | 'cleanAfterMs'): Step {
  return {
    subject: window === 'cleanBeforeMs' ? 'the time before the faults' : 'the time after them',
    apply({ plan, ...load }) {
      const halfMs = Math.round(plan[window] / 2);
      return halfMs < shortestCleanMs ? undefined : { ...load, plan: { ...plan, [window]: halfMs } };
    },
  };
}

const halveRate: Step = {
  subject: 'the rate',
  apply({ plan, ratePerSecond }) {
    return ratePerSecond / 2 < slowestPerSecond ? undefined : { plan, ratePerSecond: ratePerSecond / 2 };
  },
};
