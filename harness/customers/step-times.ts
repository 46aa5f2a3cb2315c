/** How long the customer of a journey in code waits for an answer, judged by its runs without faults. */
import { maxOf } from '../../core/util/extremes.ts';
import { answerMs } from '../runs/index.ts';

export class StepTimes {
  /** By journey and position. Each run overwrites them, because the first is slower than all others. */
  readonly #usualMs = new Map<string, number[]>();

  /** For one visit. */
  mannerOf(
    journey: string,
    isFaultFree: boolean,
    compileMs = 0,
  ): { readonly deadlineMs: number; onAnswer?(ms: number): void } {
    const usualMs = this.#usualMs.get(journey) ?? [];
    this.#usualMs.set(journey, usualMs);
    const deadlineMs = answerMs.inTrial(maxOf([0, ...usualMs])) + compileMs;
    if (!isFaultFree) return { deadlineMs };
    let position = 0;
    return {
      deadlineMs: Math.max(deadlineMs, answerMs.withoutFaults),
      onAnswer(ms) {
        usualMs[position++] = ms;
      },
    };
  }
}
