/** What the laws are given, and what they find. */

import type { Ending } from '../../../core/evidence/exploration.ts';
import type { Busy, ToldStep } from '../../../core/evidence/steps.ts';
import type { Effect } from '../model/index.ts';
import type { Lock } from '../roles/index.ts';
import type { Differences } from './compare.ts';
import type { OddRead } from './read-back.ts';
import type { NearestOrders, RaceObservation } from './serial-orders.ts';

/** What the state doesn't show. */
export interface Circumstances {
  /** What the journey's check says, or which invariant is broken, and by which rows. */
  readonly failedCheck?: string | undefined;
  readonly brokenRows?: readonly string[] | undefined;
  /** Why the system never became quiet. */
  readonly busy?: Busy | undefined;
  /** What later customers without faults got, if that was not what the first ones got. */
  readonly laterCustomers?: string | undefined;
  /** Roles whose nodes have ended for good, and those that have crashed if the accept file forbids that. */
  readonly died?: readonly string[];
  readonly crashed?: readonly string[];
  /** One that has died has only closed its port. */
  readonly hasNoExit?: true;
  /** The step that a customer who retries could not get through. */
  readonly unanswered?: string | undefined;
  /** A sender of mail may not know whether it has sent one, so it is right to send it again. */
  readonly mayRepeatMail?: boolean;
  /** The tables of the calls that the trial has made fail. */
  readonly failedCalls?: readonly string[];
  /**
   * What a service has inserted for a call whose response was lost. With so many `rows`, the table has the one of that
   * call.
   */
  readonly unheard?: readonly { readonly table: string; readonly rows: number }[];
  /** With a second fault at a compensation: the lines of what the first fault alone has added, each once. */
  readonly compensations?: readonly string[];
  /** What a leader still does long after another has taken over, as a clause. */
  readonly formerLeader?: string;
  /** How one failure has stopped a periodic job for good, as a clause. */
  readonly stoppedJob?: string;
  /** A job waits although it is due. Its broker says so, or that of a later customer has been done. */
  readonly isJobStuck?: true;
  /** A broker still holds work that it will hand over after the wait has ended. */
  readonly isHeld?: true;
  /**
   * Every try of a job has failed for longer than a horizon, and its queue has then given it up. These tables, if any,
   * have its dead letter.
   */
  readonly deadLetters?: readonly string[];
  /** The harness's declined copy has failed, and the purchase itself lacks nothing. */
  readonly hasOnlyCopyFailed?: true;
  /** The customer has left, and nothing has failed. */
  readonly hasLeft?: true;
  /** A store that the trial has killed, and that has persistence disabled. */
  readonly forgetful?: string | undefined;
  /** The tables of SQLite that have timestamps, which can't be set back. */
  readonly unaged?: readonly string[] | undefined;
  /** The tables in which idle workers look for work. */
  readonly polled?: readonly string[];
  /** Those in which no change has an id of this customer, or refers to one of their rows. */
  readonly untied?: readonly string[];
  /** As `table.column`: shared numbers that have always equalled that of the newest row. A total may do so too. */
  readonly followers?: readonly string[];
  /** Those of `followers` that were left behind once, and caught up with the next customer. */
  readonly cursors?: readonly string[];
  /** The columns in which two customers have got the same number, unlike one after the other. */
  readonly sameNumbers?: readonly string[];
  /** As `table.column`: the masked values that a successor had written, and that a stale write has replaced. */
  readonly overwritten?: readonly string[] | undefined;
  /** Repeated alone, the trial came right after this time, which is beyond the horizon. */
  readonly repairedAfterMs?: number;
  readonly crowd?: InCrowd;
}

/** What is known of a customer among others. `crowd-excuses.ts` says what each means. */
export interface InCrowd {
  /** Each has tables, or results of `deviationOf`. */
  readonly withoutFaults?: readonly string[];
  readonly uncertain?: readonly string[];
  readonly growing?: readonly string[];
  readonly ownerless?: readonly string[];
  readonly isAnswerUnknown?: boolean;
  readonly mayHaveJob?: boolean;
  readonly hasUnserved?: boolean;
  readonly isAtWork?: boolean;
  readonly isPartlyUnseen?: boolean;
  readonly isAged?: boolean;
}

/** The harness has sent a failed step again. This is plain data, which is stored with an ending. */
export interface SecondTry {
  /** The position of its step. */
  readonly at: number;
  readonly told: ToldStep;
  /** Since the journey began. */
  readonly effects: readonly Effect[];
  /** What makes it the same request for a service: an idempotency key, or an object of an earlier step. */
  readonly names?: 'a key' | 'an object';
  /** Its answer is about the copy, as for a spent form token. A customer would load the page again. */
  readonly isVoid?: true;
  /** Sent once more after it had succeeded, it has doubled nothing further. */
  readonly isGuarded?: boolean;
}

export interface SecondTryFacts extends SecondTry {
  /** What the step makes without faults, and what its first try had left. */
  readonly made: readonly Effect[];
  readonly left: readonly Effect[];
  /** A key has been left that will expire. */
  readonly hasExpiringKey: boolean;
  /** Those that were held before it, and still are. */
  readonly locks: readonly Lock[];
}

/** What a second try has come to. */
export interface Course {
  readonly isComplete: boolean;
  readonly lacksRow: boolean;
  /** A clause. */
  readonly doubled: string | undefined;
}

interface CommonFacts extends Circumstances, Pick<Differences, 'effects' | 'missing' | 'extra'> {
  /** A row shows that its work is being tried again. */
  readonly isRetrying?: boolean;
  /** The reads that show more than the stores do. */
  readonly oddReads?: readonly OddRead[];
}

/** After a failure, the allowed endings are the fault-free run and its prefixes. */
export interface FailureFacts extends CommonFacts, Differences, Pick<Ending, 'told' | 'steps'> {
  readonly race?: undefined;
  /** Then the differences are those after it, from the end of its step. */
  readonly again?: SecondTryFacts;
  /** See `onTheSideOf`. Only of the steps that have succeeded when they were sent again. */
  readonly onTheSide?: readonly Effect[];
  /** Only if nothing else differs: how the test has failed after its usual statuses, and a step with another body. */
  readonly objections?: { readonly test: string | undefined; readonly body: string | undefined };
}

/** After a race, they are its serial orders. */
export interface RaceFacts extends CommonFacts {
  readonly race: RaceObservation & NearestOrders;
  /** Nothing differs, but both requests of a double click have spent one credential, such as a mailed link. */
  readonly isSpentTwice?: boolean;
}

export type Facts = FailureFacts | RaceFacts;

export interface Violation {
  /** A clause. */
  readonly summary: string;
  /** Those that are there too often, or missing. */
  readonly effects?: readonly Effect[];
  /** The column that is wrong, of the first of them. */
  readonly columns?: readonly string[];
  /** Further rows and calls, which may make up for it. */
  readonly mayCompensate?: readonly Effect[];
  /** It is the harm, although a fault-free run has it too. */
  readonly stays?: Effect;
  /** In place of the usual one. */
  readonly fix?: Ending['fix'];
  /** No timer can put it right, so a trial doesn't wait for one. */
  readonly isFinal?: true;
  readonly wentOn?: true;
  /** It is a copy that is still on its way, and that a sweeper may remove. */
  readonly isLeftOver?: true;
  /** It harms all customers, which is worse than any harm to one. */
  readonly isOfAll?: true;
  /** In place of that of its effects. */
  readonly harm?: Ending['harm'];
}

/** Which of these is asked depends on the trial. */
export interface Finder {
  /** For what the state doesn't show. */
  always?(facts: Facts): Found;
  afterFailure?(facts: FailureFacts): Found;
  /** Is asked only if no serial order allows the ending. */
  afterRace?(facts: RaceFacts): Found;
  /** Is asked only if no promise was broken before it. */
  afterSecondTry?(facts: FailureFacts, again: SecondTryFacts): Found;
}

export interface Breach extends Violation, Pick<Ending, 'kind'> {
  readonly fix: NonNullable<Ending['fix']>;
  /** Of its law. */
  readonly isOfRows: boolean;
}

export const doubts = [
  'It may not be over',
  'It may have been made up for',
  'It may not matter',
  'It may not have been promised',
  'It may not be this customer, or this fault',
] as const;

/** `absences`: all that time can repair. `rows`: any breach of a law about rows. */
export type Reach = 'absences' | 'rows' | 'all' | readonly Ending['kind'][];

export interface Excuse {
  readonly id: string;
  readonly doubt: (typeof doubts)[number];
  /** The breaches that it may put in doubt. */
  readonly reach: Reach;
  /** Completes "This would be lost, but …". */
  readonly because: string;
  /** For the manual. */
  readonly example: string;
  applies(breach: Breach, facts: Facts): boolean;
  /** The ending is then to review under this summary. Otherwise its differences name it. */
  summaryOf?(breach: Breach, facts: Facts): string | undefined;
}

/** A text is the summary. Several are the worst first, and each may have an excuse of its own. */
export type Found = string | Violation | readonly Violation[] | false | undefined;

export const withCheck = ({ failedCheck }: Circumstances, summary: string): string =>
  failedCheck === undefined ? summary : `${failedCheck}: ${summary}`;
