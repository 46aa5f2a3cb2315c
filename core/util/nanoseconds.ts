/** The clock of a run counts nanoseconds, and durations are given in milliseconds. */
export const msOf = (ns: number): number => ns / 1e6;
export const nsOf = (ms: number): number => ms * 1e6;
