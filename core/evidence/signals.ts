/** A sampled metric, a line of `signals.jsonl`. A missing `value` is a failed scrape: a gap is data. */
export interface SignalSample {
  /** When it was asked for. */
  readonly time: number;
  /** When the answer arrived or the scrape timed out. The value was true at some time between `time` and this. */
  readonly answeredAt?: number;
  readonly node: string;
  readonly name: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly value?: number;
}
