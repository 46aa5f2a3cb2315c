/** A structured log line of a node, as far as checkers care; `fields` holds the rest of the line. */
export interface LogRecord {
  readonly node: string;
  /** For example `fence.rejected`. */
  readonly event: string;
  /** Wall-clock milliseconds by the node's own clock: good for display, never for ordering. */
  readonly wallMs?: number;
  readonly fields: Readonly<Record<string, unknown>>;
  /** The line as printed. */
  readonly line: string;
}

/** A line that must never be printed, with what was printed around it. */
export interface Complaint {
  /** What such a line means. */
  readonly meaning: string;
  readonly line: string;
  /** In the node's log, from 1. */
  readonly lineNumber: number;
  /** The trace that the line ends, and the one it begins. */
  readonly before: readonly string[];
  readonly after: readonly string[];
}

/** Everything a node printed, as far as it can be kept: how much it was, and what must never be there. */
export interface NodeOutput {
  readonly node: string;
  readonly lines: number;
  /** All complaints, by meaning. */
  readonly counts: Readonly<Record<string, number>>;
  /** The first few of each meaning. */
  readonly complaints: readonly Complaint[];
}
