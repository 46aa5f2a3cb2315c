/** What the progress line shows while baselines are learned: `run 3 of 6 · checkout`. */

export class LearningProgress {
  /** Of the progress line. Empty before the first run. */
  parts: readonly string[] = [];
  readonly #runs = new Map<string, { begun: number; total: number }>();

  /** So many runs of this journey are still to come. Its first runs show how many more its reads need. */
  expect(journey: string, runs: number): void {
    const begun = this.#runs.get(journey)?.begun ?? 0;
    this.#runs.set(journey, { begun, total: begun + runs });
  }

  beginRun(journey: string): void {
    const runs = this.#runs.get(journey) ?? { begun: 0, total: 0 };
    this.#runs.set(journey, runs);
    runs.begun += 1;
    const { size } = this.#runs;
    const position = size > 1 ? `journey ${[...this.#runs.keys()].indexOf(journey) + 1} of ${size}: ` : '';
    // A line break in a test's title would keep the line from being redrawn.
    this.parts = [`run ${runs.begun} of ${Math.max(runs.begun, runs.total)}`, position + journey.replace(/\s+/g, ' ')];
  }

  /** What happens between two runs. */
  show(text: string): void {
    this.parts = [text];
  }
}
