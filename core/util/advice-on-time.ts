/** The line that gives nodes more time to start. It must come last, because `compose()` sets that limit too. */
export function adviceOnTime(waitedMs: number): string {
  const longerMs = Math.min(3_600_000, Math.max(60_000, Math.ceil((3 * waitedMs) / 1000) * 1000));
  return `add \`readyWithinMs: ${longerMs / 1000}_000\` at the end of the target`;
}
