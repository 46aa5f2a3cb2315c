/** The trials of a run: where each puts its failure, and what became of it. */
import type { CallSite } from '../call-sites.ts';

/** One request of a journey on one link. Its ends are roles, stand-ins, or `client`. */
export interface Seam {
  readonly from: string;
  readonly to: string;
  /** With its occurrence, from the second on: `POST /charges #2`. */
  readonly request: string;
  /** The same for the statements of one transaction of a journey, and its COMMIT. */
  readonly transaction?: number;
  /** A digest of its text without values. */
  readonly shape?: string;
  /** Of SQL: the beginning of its text, without parameters and quoted values. Only the seams of a journey have it. */
  readonly statement?: string;
  /** What its caller was working on, if that is certain: `while it serves POST /orders`. */
  readonly during?: string;
  /** It is a customer's GET that has written in every run without faults. */
  readonly isWritingRead?: true;
  /** The line that sends it, then at most two more of its stack. Only the seams of a journey have them. */
  readonly sites?: readonly CallSite[];
}

export interface PlacedFailure {
  /** Such as `lost-response`. */
  readonly failure: string;
  readonly seam: Seam;
  /** Completes "When …": `the response to POST /charges (api → payments) is lost`. */
  readonly inWords: string;
}

export interface Trial {
  /** The same in every run: `place: lost-response api>payments POST /charges`. */
  readonly name: string;
  /**
   * Its name if operations of GraphQL go by their names in HTTP, as in `POST /graphql #2`, and scripts of Redis by
   * their keys alone.
   */
  readonly alias?: string;
  readonly journey: string;
  /** One, or a second at a seam that only the first opens. */
  readonly failures: readonly PlacedFailure[];
  /** It belongs to the reduced single failures, and the user has not left it out. `valid` needs it made. */
  readonly isRequired: boolean;
  /** A race that the user has not asked for. It is tried by default, but never required. */
  readonly isOptional?: true;
  /** It is one of those whose number the user is told before the first trial. */
  readonly isPlanned?: true;
  /** With `--changed`: the change touches it. */
  readonly isOfChange?: true;
  readonly status: 'made' | 'not reached' | 'skipped';
  /** Why it was not made. */
  readonly why?: string;
  /**
   * A flag, or the lack of one, has skipped it; it belongs to another shard or lane; its neighbours end alike, or
   * another test has its step; it is not among the reduced failures; or the change doesn't touch it.
   */
  readonly leftOutBy?: 'flag' | 'shard' | 'sample' | 'reduction' | 'change';
  /** Ids of its endings that were not expected. A customer who gives up and one who retries may have different ones. */
  readonly endings: readonly string[];
  /** Under load: those of `endings` that only bystanders had, or that its own repetition has lacked. */
  readonly byChance?: readonly string[];
  /** Tables and columns that differed, and are suspected to be bookkeeping. Each is a question. */
  readonly suspects?: readonly string[];
  /** Its second try has passed. Without the excuses with these ids, the first would have broken a promise. */
  readonly excuses?: readonly string[];
  /** Ids of the crashes that it has caused. */
  readonly crashes?: readonly string[];
  /** It held only once its rows were aged. So a real customer waits for a recovery job. */
  readonly isAged?: true;
  /** How often the journey ran for it, and how often that reached its seam. */
  readonly tries: number;
  readonly reached: number;
  /** How long that took. */
  readonly ms?: number;
  readonly spentMs?: SpentMs;
}

/**
 * - `visit`: the customer's steps, and the faults until they have healed.
 * - `boot`: until a node that has ended, or a new instance, is ready and quiet.
 * - `settling`: until the system is quiet.
 * - `looking`: reads of the stores, and the journey's check.
 * - `horizon`: the wait for what may still change.
 * - `control`: customers and restarts without a fault.
 */
export type TimeUse =
  'visit' | 'boot' | 'settling' | 'looking' | 'horizon' | 'reading back' | 'second try' | 'control' | 'other';
export type SpentMs = Readonly<Partial<Record<TimeUse, number>>>;

export function sumOfSpent(all: readonly { readonly spentMs?: SpentMs }[]): SpentMs {
  const sum: Record<string, number> = {};
  for (const [use, ms] of all.flatMap(({ spentMs = {} }) => Object.entries(spentMs))) sum[use] = (sum[use] ?? 0) + ms;
  return sum;
}

/** It only holds the endings that came without any fault. */
export const hasNoFault = ({ failures }: Pick<Trial, 'failures'>): boolean => failures[0]?.failure === 'none';
