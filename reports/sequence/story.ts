/** The story of one journey or order: the rows of a sequence diagram. Plain data, so it can cross threads. */
import type { EvidenceNode, FaultRecord, TrafficRecord } from '../../core/evidence/index.ts';
import type { Operation } from '../../core/history/index.ts';

export interface StorySources {
  /** Has the traffic, the calls of stand-ins and the logs. Each may be missing, or still growing. */
  readonly runDirectory: string;
  readonly history: readonly Operation[];
  readonly faults: readonly FaultRecord[];
  /** With them, the nodes of a role share one lifeline. */
  readonly nodes?: readonly EvidenceNode[];
  /** With it, log lines that have a timestamp stand between the requests. */
  readonly startedAtIso?: string;
  /** Ids of requests that a checker names. They belong to the story, and are not folded. */
  readonly cited?: readonly number[];
  /** Masks secrets, which the logs have in clear. */
  readonly mask?: (<Data>(data: Data) => Data) | undefined;
  /** Changes how a request of the subject is shown. `undefined` leaves it out. */
  readonly retell?: (record: TrafficRecord) => TrafficRecord | undefined;
}

export interface SubjectStory {
  readonly title: string;
  /** What a fault did and what followed, in a sentence or two. Absent if no request was hit or repeated. */
  readonly gist?: string;
  /** The calls that did the harm were tries under one idempotency key. */
  readonly hasStableKeys?: true;
  /** In the order of time. */
  readonly rows: readonly StoryRow[];
  /** Log lines that can't be placed in time. */
  readonly logLines: readonly LogLine[];
  /** How many requests and log lines were over the limits. */
  readonly omitted: number;
}

export interface LogLine {
  readonly node: string;
  readonly line: string;
  readonly at?: number;
}

/** Lighter rows are folded first. */
export const weights = { read: 0, write: 1, step: 2, pinned: 3 } as const;

export interface StoryRow {
  /** A response has a row of its own only if a fault hit it. A `gap` stands for the rows that are `folded` in it. */
  readonly kind: 'step' | 'request' | 'response' | 'fault' | 'log' | 'gap';
  /** Nanoseconds since the run began. */
  readonly at: number;
  /** Lifelines. A row with both is an arrow. */
  readonly from?: string;
  readonly to?: string;
  readonly text: string;
  readonly outcome?: string;
  /** What a fault did to it. */
  readonly fault?: string;
  /** Such as `sent twice, with another idempotency key`, or `stale write`. */
  readonly repeat?: string;
  /** The arrow never arrived. */
  readonly isLost?: boolean;
  readonly weight: number;
  readonly folded?: readonly StoryRow[];
}

export function unfolded(rows: readonly StoryRow[]): readonly StoryRow[] {
  return rows.flatMap((row) => (row.folded === undefined ? row : unfolded(row.folded)));
}

/** The client first, even if a poll precedes its request. The others in the order of their first appearance. */
export function lifelinesOf(rows: readonly StoryRow[]): readonly string[] {
  return [...new Set(rows.flatMap(({ from, to }) => [from ?? [], to ?? []].flat()))].sort(
    (a, b) => Number(b === 'client') - Number(a === 'client'),
  );
}
