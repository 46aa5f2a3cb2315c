/**
 * Decides whether a candidate still fails. Some failures depend on the order of events and occur only in some runs. So
 * each candidate runs several times. It must fail in at least half of its runs, or as often as the original if that
 * failed less often.
 */

export interface Tally {
  readonly failures: number;
  readonly runs: number;
}

export interface JudgeOptions<Candidate> {
  /** How often each candidate is run at most. */
  readonly runs: number;
  /**
   * Runs once. `true`: the candidate failed in the same way. `undefined`: there is no result (interrupted, or no time
   * left).
   */
  readonly run: (candidate: Candidate) => Promise<boolean | undefined>;
}

export interface Judge<Candidate> {
  /** Measures how often the original fails. Later candidates must fail as often. */
  gauge(original: Candidate): Promise<Tally>;
  /** Stops as soon as further runs can't change the answer. Also `false` when there was no time for enough runs. */
  fails(candidate: Candidate): Promise<boolean>;
  /** Runs the candidate until it reaches the limit, and returns the counts of all its runs. */
  measure(candidate: Candidate): Promise<Tally>;
}

export function createJudge<Candidate>({ runs, run }: JudgeOptions<Candidate>): Judge<Candidate> {
  const most = Math.ceil(runs / 2);
  const tallies = new Map<string, { failures: number; runs: number }>();
  let needed = most;

  const runUntil = async (candidate: Candidate, settled: (tally: Tally) => boolean): Promise<Tally> => {
    const key = JSON.stringify(candidate);
    const tally = tallies.get(key) ?? { failures: 0, runs: 0 };
    tallies.set(key, tally);
    while (tally.runs < runs && !settled(tally)) {
      const failed = await run(candidate);
      if (failed === undefined) break;
      tally.runs += 1;
      if (failed) tally.failures += 1;
    }
    return { ...tally };
  };

  return {
    async gauge(original) {
      const tally = await runUntil(original, ({ failures }) => failures >= most);
      needed = Math.max(1, Math.min(most, tally.failures));
      return tally;
    },
    async fails(candidate) {
      const { failures } = await runUntil(
        candidate,
        (tally) => tally.failures >= needed || tally.failures + runs - tally.runs < needed,
      );
      return failures >= needed;
    },
    measure: (candidate) => runUntil(candidate, () => false),
  };
}
