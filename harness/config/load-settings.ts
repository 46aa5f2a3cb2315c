/** The settings that only a load has, and what they mean to an exploration, which has none. */
import type { SettingKey } from './settings.ts';
import { UsageError } from './usage-error.ts';

/** The plan that `harness explore` has by default, as a value of `--nemesis`. */
export const explorationPlan = 'explore';

const needingLoad = [
  'nemesisTargets',
  'nemesisInterval',
  'schedule',
  'time',
  'rate',
  'concurrency',
  'arrivals',
  'recoverWithin',
  'control',
  'thresholds',
  'checkers',
] as const;

export const ofLoad = ['workload', 'nemesis', 'failFast', 'allowUnknown', ...needingLoad] as const;

/**
 * One file has the settings of all runs of a project, so an exploration leaves out those that are meant for a load. A
 * flag is meant for this run, which must not pass a threshold that it never measured.
 */
export function countsForExploration(key: SettingKey, origin: string): boolean {
  const needsLoad = needingLoad.some((one) => one === key);
  if (!origin.startsWith('--')) return !needsLoad && !['workload', 'repeat', 'keepGoing'].includes(key);
  if (!needsLoad) return true;
  throw new UsageError({
    code: 'conflicting-settings',
    happened: `${origin} needs a load, but an exploration has one customer at a time`,
    advice: `leave out ${origin}, or choose a plan with a load, such as --nemesis all`,
  });
}
