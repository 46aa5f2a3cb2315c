/** `--budget` is a limit: the command ends soon after it, whatever it is waiting for. */
import { defaults, longestDurationMs } from '../../../config/index.ts';
import { mayHavePlan, type PreparedRun, statedHorizonMs } from '../../../runs/index.ts';

export const budgetIsUsedUp = 'the budget was used up';

/** To stop the system, judge the run and write its reports. */
const endingMs = 10_000;

/** When the run is stopped, counted from the start of its command. `undefined`: it has no budget, or no plan. */
export function deadlineMsOf(prepared: PreparedRun): number | undefined {
  const { budgetMs, isTimeOpen, timeMs } = prepared.config;
  if (budgetMs === undefined || !mayHavePlan(prepared.config, prepared.registry)) return undefined;
  const horizonMs = statedHorizonMs(prepared) ?? defaults.horizonMs;
  // It fills its budget with trials, and `trials/verdict/budget.ts` plans to be done before this.
  if (prepared.config.isExploration) return budgetMs + 2 * horizonMs;
  // A short budget must not be all ending.
  return budgetMs + (isTimeOpen ? 0 : timeMs) + horizonMs - Math.min(endingMs, horizonMs + budgetMs / 10);
}

/** `beganAt`: in milliseconds since 1970. Returns the function that lifts it. */
export function setDeadline(prepared: PreparedRun, beganAt: number, stopping: AbortController): () => void {
  const leftMs = (deadlineMsOf(prepared) ?? Number.POSITIVE_INFINITY) - (Date.now() - beganAt);
  const stop = (): void => stopping.abort(new Error(budgetIsUsedUp));
  const timer = leftMs > longestDurationMs ? undefined : setTimeout(stop, Math.max(0, leftMs)).unref();
  return () => clearTimeout(timer);
}
