/**
 * Plans when faults happen. Pure: the same random numbers give the same schedule. There is a clean window before the
 * first fault and after the last.
 */
import type { Nemesis, PlannedFault, PlanWindow } from './nemesis.ts';

export interface SchedulePlan {
  /** Faults begin after the warm-up and a clean window, which shows how the target behaves without faults. */
  readonly warmUpMs: number;
  readonly cleanBeforeMs: number;
  readonly faultsMs: number;
  readonly cleanAfterMs: number;
  readonly faults: readonly PlannedFault[];
}

export interface ScheduleOptions {
  readonly timeMs: number;
  readonly choices: readonly { readonly nemesis: Nemesis; readonly options: PlannedFault['options'] }[];
  /** Mean time from the end of one fault to the beginning of the next fault of the same nemesis. */
  readonly intervalMs?: number;
  readonly target: PlanWindow['target'];
  /** Uniform in [0, 1), from the schedule's own stream. */
  readonly random: () => number;
}

const defaultIntervalMs = 3000;

export function planSchedule({
  timeMs,
  choices,
  intervalMs = defaultIntervalMs,
  target,
  random,
}: ScheduleOptions): SchedulePlan {
  const warmUpMs = Math.min(2000, timeMs * 0.1);
  const active = choices.filter(({ nemesis }) => nemesis.name !== 'none');
  if (active.length === 0)
    return { warmUpMs, cleanBeforeMs: timeMs - warmUpMs, faultsMs: 0, cleanAfterMs: 0, faults: [] };
  const cleanMs = Math.min(10_000, timeMs * 0.15);
  const faultsMs = timeMs - warmUpMs - 2 * cleanMs;
  const window: PlanWindow = { faultsMs, intervalMs, target, random };
  // Each nemesis is planned by itself, so faults of different nemeses may overlap.
  const faults = active.flatMap(
    ({ nemesis, options }) => nemesis.plan?.(window, options) ?? planRepeatedly(nemesis, options, window),
  );
  return {
    warmUpMs,
    cleanBeforeMs: cleanMs,
    faultsMs,
    cleanAfterMs: cleanMs,
    faults: numbered(faults.sort((a, b) => a.atMs - b.atMs)),
  };
}

/** A nemesis that was chosen twice, with different options, would give two faults the same id. */
function numbered(faults: readonly PlannedFault[]): readonly PlannedFault[] {
  const counts = new Map<string, number>();
  return faults.map((fault) => {
    const isPlain = fault.id.replace(/-\d+$/, '') === fault.nemesis;
    const stem = isPlain ? fault.nemesis : fault.id;
    const number = (counts.get(stem) ?? 0) + 1;
    counts.set(stem, number);
    return isPlain || number > 1 ? { ...fault, id: `${stem}-${number}` } : fault;
  });
}

function planRepeatedly(
  nemesis: Nemesis,
  options: PlannedFault['options'],
  { faultsMs, intervalMs, target, random }: PlanWindow,
): readonly PlannedFault[] {
  const startsMs = startTimesMs(nemesis.typicalDurationMs(target, options), { faultsMs, intervalMs, random });
  return startsMs.slice(0, nemesis.once === true ? 1 : undefined).map((atMs, index) => ({
    id: `${nemesis.name}-${index + 1}`,
    nemesis: nemesis.name,
    atMs: Math.round(atMs),
    options,
  }));
}

/**
 * Times at which faults of this length begin, one after the other, with random pauses. The first begins soon, and the
 * last is healed before the window ends. There is always at least one, even if the window is too short for it. A
 * function gives the length of each fault by its index.
 */
export function startTimesMs(
  durationMs: number | ((index: number) => number),
  { faultsMs, intervalMs, random }: Pick<PlanWindow, 'faultsMs' | 'intervalMs' | 'random'>,
): readonly number[] {
  const msOf = typeof durationMs === 'number' ? (): number => durationMs : durationMs;
  const startsMs: number[] = [];
  for (
    let atMs = random() * Math.min(1000, faultsMs / 10);
    startsMs.length === 0 || atMs + msOf(startsMs.length) <= faultsMs;
    atMs += msOf(startsMs.length - 1) + intervalMs * (0.5 + random())
  ) {
    startsMs.push(atMs);
  }
  return startsMs;
}
