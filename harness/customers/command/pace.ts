/** When a program is ended, judged by its runs without faults. */
import type { StepOutcome } from '../../../core/evidence/steps.ts';
import { isPageData, type Sent, stepsOf, toldBy } from './steps.ts';
import type { Watch } from './watch.ts';

/** The first run may compile something, or start a browser from a cold disk. */
const firstDeadlineMs = 120_000;
const deadlineLeastMs = 15_000;
/** A failure may hold a request, or last, for so long. */
const forFailuresMs = 10_000;
/** A page may retry by itself after a second or two. */
const silenceLeastMs = 3000;

type Watched = Pick<Watch, 'ownMs' | 'silenceMs' | 'longestSilenceMs' | 'sent'>;

const textOf = ({ name, outcome, result }: StepOutcome): string => `${name} ${outcome} ${result}`;

/** A script of the page may send its write again, after any time. */
const mayBeRetried = (one: Sent): boolean =>
  one.loadedAs === 'data' && !isPageData(one) && toldBy(one).outcome !== 'ok';

export class Pace {
  readonly #statedMs: number | undefined;
  readonly #stepsOf: (sent: readonly Sent[]) => readonly StepOutcome[];
  #runs = 0;
  /** Of the last run that has passed. The first is slower than all others. */
  #usual: { readonly ms: number; readonly silenceMs: number; readonly steps: readonly string[] } | undefined;

  /** `statedMs`: the user's deadline. */
  constructor(statedMs: number | undefined, stepsIn: (sent: readonly Sent[]) => readonly StepOutcome[] = stepsOf) {
    this.#stepsOf = stepsIn;
    this.#statedMs = statedMs;
  }

  get deadlineMs(): number {
    const learnedMs = Math.max(deadlineLeastMs, 2 * (this.#usual?.ms ?? 0) + forFailuresMs);
    return this.#statedMs ?? (this.#runs === 0 ? firstDeadlineMs : Math.round(learnedMs / 1000) * 1000);
  }

  /** No fault can make such a run hang, and the machine may be busier than in the last one. */
  get faultFreeDeadlineMs(): number {
    return this.#statedMs ?? Math.max(this.deadlineMs, this.passes ? firstDeadlineMs : 0);
  }

  /** A test that takes nearly all of its own time-out would fail in a trial for that alone. */
  get neededMs(): number {
    return 1.25 * (this.#usual?.ms ?? 0) + forFailuresMs;
  }

  get lateFromMs(): number {
    return 1.5 * (this.#usual?.ms ?? Number.POSITIVE_INFINITY);
  }

  /** What doesn't count towards a learned deadline, since a server may have compiled meanwhile. */
  excusedMs({ awaitedMs }: Pick<Watch, 'awaitedMs'>, compileMs = 0): number {
    return this.#statedMs === undefined ? Math.min(awaitedMs, compileMs) : 0;
  }

  /** Whether it passes without faults. */
  get passes(): boolean {
    return this.#usual !== undefined;
  }

  /** The position of the first that is not as without faults, or -1. */
  firstOddOf(steps: readonly StepOutcome[]): number {
    return steps.findIndex((step, at) => textOf(step) !== this.#usual?.steps[at]);
  }

  /** Takes a run without faults, when it has ended. */
  learn({ ownMs, silenceMs, longestSilenceMs, sent }: Watched, hasPassed: boolean): void {
    this.#runs += 1;
    const steps = this.#stepsOf(sent).map(textOf);
    if (hasPassed) this.#usual = { ms: ownMs, silenceMs: Math.max(silenceMs, longestSilenceMs), steps };
  }

  /**
   * A browser test that has got another answer, or all of them, waits for its own time-out. Any other program may be
   * about to retry.
   */
  onlyWaits({ silenceMs, sent }: Watched): boolean {
    const usual = this.#usual;
    if (usual === undefined || silenceMs < silenceLeastMs + 2 * usual.silenceMs) return false;
    if (sent.some(mayBeRetried)) return false;
    const steps = this.#stepsOf(sent);
    const hasFailedRead = sent.some(({ outcome, status = 0 }) => outcome !== 'completed' || status >= 500);
    const isOdd = hasFailedRead || this.firstOddOf(steps) !== -1;
    return sent.some(({ loadedAs }) => loadedAs === 'page') && (isOdd || steps.length === usual.steps.length);
  }
}
