/**
 * Waits until the target is quiet: it has no unfinished work, or its work makes no progress any more. A machine may be
 * slow, so the target gets more time as long as there is progress. Work without progress is stuck.
 */
export interface QuiesceOptions {
  /**
   * Unfinished work, in figures that change with its progress; `undefined` when there is none. Rejects when the target
   * can't be asked.
   */
  readonly pendingWork: () => Promise<string | undefined>;
  /** Nanoseconds, monotonic. */
  readonly now: () => number;
  readonly sleep: (ms: number) => Promise<void>;
  /** Called after every poll, because an interruption shortens the limits. */
  readonly patience: () => Patience;
  /**
   * How long the harness itself was stalled so far, in nanoseconds. The target could make no progress then, so this
   * time doesn't count.
   */
  readonly harnessStalledNs: () => number;
}

export interface Patience {
  /** After this time without progress, the work counts as stuck. */
  readonly noProgressMs: number;
  /** The longest time to wait in total. */
  readonly limitMs: number;
}

export interface Quiescence {
  /** The work that was still unfinished at the end; absent when there was none. */
  readonly pendingWork?: string;
  /** For how long the unfinished work is known to have made no progress; 0 when there is none. */
  readonly unchangedForMs: number;
}

const pollMs = { first: 200, max: 2000 };

export async function awaitQuiet({
  pendingWork,
  now,
  sleep,
  patience,
  harnessStalledNs,
}: QuiesceOptions): Promise<Quiescence> {
  const startedAt = now();
  const stalledBeforeNs = harnessStalledNs();
  let stalledNs = stalledBeforeNs;
  let changedAt = startedAt;
  let last: string | undefined;
  // Two equal answers mean no progress in between. While the target can't be asked, progress is unknown.
  let unchanged: { readonly figures: string; readonly since: number; readonly until: number } | undefined;
  const unchangedForMs = (): number => (unchanged === undefined ? 0 : (unchanged.until - unchanged.since) / 1e6);
  for (let waitMs = pollMs.first; ; waitMs = Math.min(pollMs.max, waitMs * 1.5)) {
    const { figures, failure } = await ask(pendingWork);
    if (figures === undefined && failure === undefined) return { unchangedForMs: 0 };
    const found = figures ?? `it can't be asked for unfinished work: ${failure ?? ''}`;
    const stalledNowNs = harnessStalledNs();
    const at = now();
    if (stalledNowNs !== stalledNs) unchanged = undefined;
    if (found !== last || stalledNowNs !== stalledNs) changedAt = at;
    if (figures !== undefined)
      unchanged = { figures, since: unchanged?.figures === figures ? unchanged.since : at, until: at };
    last = found;
    stalledNs = stalledNowNs;
    const waitedMs = (at - startedAt - (stalledNs - stalledBeforeNs)) / 1e6;
    const { noProgressMs, limitMs } = patience();
    if ((at - changedAt) / 1e6 >= noProgressMs || waitedMs >= limitMs)
      return { pendingWork: found, unchangedForMs: unchangedForMs() };
    await sleep(waitMs);
  }
}

async function ask(
  pendingWork: QuiesceOptions['pendingWork'],
): Promise<{ readonly figures?: string | undefined; readonly failure?: string }> {
  try {
    return { figures: await pendingWork() };
  } catch (error) {
    return { failure: error instanceof Error ? error.message : String(error) };
  }
}
