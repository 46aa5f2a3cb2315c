/**
 * What `harness test` and `harness explore` both need: journeys, what one customer leaves behind without faults, and
 * the oracle that judges a difference from that. `logic/` touches no system, and `live/` learns from a running one.
 */

export * from './live/index.ts';
export * from './logic/index.ts';
