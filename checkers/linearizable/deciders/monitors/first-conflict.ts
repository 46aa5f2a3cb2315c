/**
 * Bisection over prefixes finds the first completion that can't be linearized, with a monitor that can judge any prefix
 * of a history.
 */

import type { Partition } from '../../prepare/partitions.ts';

/**
 * Judges the events before position `end`; operations that complete later count as open. Returns -1 if an order
 * explains these events. Otherwise it returns the position of a completion at which a conflict certainly exists. An
 * earlier conflict is possible.
 */
export type ConflictBefore = (end: number) => number;

/** The position of the first completion that can't be explained, or -1. */
export function firstConflict(conflictBefore: ConflictBefore, length: number): number {
  let explained = 0;
  let bound = conflictBefore(length);
  // Usually the monitor finds the first conflict at once. Halving limits the worst case to a logarithmic number of
  // rounds.
  while (bound !== -1) {
    const earlier = conflictBefore(bound);
    if (earlier === -1) return bound;
    const middle = (explained + earlier) >> 1;
    const halved = conflictBefore(middle);
    if (halved === -1) explained = middle;
    bound = halved === -1 ? earlier : halved;
  }
  return -1;
}

/**
 * The last completion before `end`. A monitor returns it if it only knows that the events before `end` have no
 * linearization.
 */
export function lastCompletion({ events }: Partition, end: number): number {
  let position = end - 1;
  while (((events[position] as number) & 1) === 0) position--;
  return position;
}
