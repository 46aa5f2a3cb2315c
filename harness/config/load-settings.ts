/** Settings that only a load has. */
export const ofLoad = [
  'workload',
  'nemesis',
  'nemesisTargets',
  'nemesisInterval',
  'schedule',
  'time',
  'rate',
  'concurrency',
  'arrivals',
  'recoverWithin',
  'failFast',
  'control',
  'thresholds',
  'allowUnknown',
  'checkers',
] as const;
