/** Ends the wait early if the fault is healed before. */
export function orHealed(waited: Promise<void>, until: Promise<void>): Promise<void> {
  return Promise.race([waited, settled(until)]);
}

/**
 * Waits until the promise settles. A rejection ends the fault too: otherwise what waits would be lost when a nemesis
 * fails.
 */
export async function settled(until: Promise<void>): Promise<void> {
  await Promise.allSettled([until]);
}
