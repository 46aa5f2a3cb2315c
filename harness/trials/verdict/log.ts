/**
 * What an exploration has observed, in order. Entries are plain data and are never changed: `next.ts` reads from them
 * what is due, and `exploration.ts` what was found. A log of lanes or shards is their logs, one after the other.
 */

import type { Observation, Stored } from '../../../checkers/effects/index.ts';
import type { CustomerRecord, EffectFinding } from '../../../core/evidence/effects.ts';
import type {
  Crash,
  Ending,
  Exploration,
  PlacedFailure,
  Question,
  SpentMs,
  Trial,
} from '../../../core/evidence/exploration.ts';
import type { CallSite, FaultRecord } from '../../../core/evidence/index.ts';
import type { ProofExample } from '../../../core/evidence/proof-examples.ts';
import type { CheckResult } from '../../../core/history/index.ts';
import type { ExploreOptions } from '../../plan/index.ts';

export interface Planned {
  /** Without a `why`, it is to be made. */
  readonly trial: Trial;
  readonly isReduced?: boolean;
  /** How long it may take if it holds. */
  readonly expectedMs?: number;
  /** Its neighbours may stand for it. `position` is its place among them. */
  readonly sample?: { readonly group: number; readonly position: number; readonly mayHoldAlike: boolean };
  /** If they do, it is made all the same, in the time that a budget has left. */
  readonly fillsBudget?: true;
  /** The verdict doesn't need it. So it is stored like this if there was no time for it. */
  readonly ifUnmade?: Pick<Trial, 'why' | 'leftOutBy'>;
  /** Without a budget, it is not begun after this time. */
  readonly untilMs?: number;
  /** Of a schedule, as a sentence begins with it. */
  readonly race?: string;
  /** Why its failure may hit another request than the planned one. */
  readonly doubt?: string;
  /** Under load: its kind of fault, and whether a change of the code makes it come first. */
  readonly sort?: Sort;
  readonly isUrgent?: true;
  /** Under load: it needs a copy of the system in which this role has a second node. */
  readonly secondNode?: string;
  /** Under load: it may be screened with trials that have the same `key`, in groups of this `size`. */
  readonly group?: { readonly key: string; readonly size: number };
}

export type Sort = 'loss' | 'pause' | 'kill' | 'storm' | 'soak';

/** What shows that a trial was made, for a run that continues this one. */
export interface Proof {
  readonly trial: string;
  readonly faults: readonly FaultRecord[];
  /** By checker: what it has said of these faults alone. */
  readonly results?: Readonly<Record<string, CheckResult>>;
}

export interface AttemptOfTrial {
  readonly trial: string;
  readonly retries: boolean;
  /** Its number. */
  readonly attempt: number;
}

export interface Harm {
  readonly ending: Ending;
  /** What the story of its customer must show. */
  readonly example: Pick<EffectFinding, 'words' | 'writes' | 'fault'>;
}

/** Work after the trials, which `next.ts` explains. */
export type Check =
  | { readonly is: 'horizon' | 'crash control' | 'last look' }
  /** Unless it is the last or only an interim one, kills follow. */
  | { readonly is: 'as before'; readonly isLast: boolean; readonly isInterim?: true }
  | { readonly is: 'crowd repeat'; readonly crowd: number }
  | { readonly is: 'cut timers' | 'late change' | 'race control'; readonly of: AttemptOfTrial }
  /** `isOfTrial`: the question is whether this trial causes the ending. See `known-harms.ts`. */
  | { readonly is: 'confirmation'; readonly of: AttemptOfTrial; readonly isOfTrial?: true }
  /** As a result: its ending has lasted for `afterMs`. See `absences.ts`. */
  | { readonly is: 'repair'; readonly of: AttemptOfTrial; readonly afterMs: number };

interface Kinds {
  /** The first entry of each lane and shard. */
  began: {
    readonly settings: Pick<
      Exploration,
      'horizonMs' | 'timersMs' | 'acceptFile' | 'shards' | 'ignored' | 'rejected' | 'commit' | 'lanes' | 'isUnderLoad'
    >;
    /** The trials that have passed in the run which this one resumes. */
    readonly held: readonly Trial[];
    readonly proofs?: readonly Proof[];
    /** In a repository: a digest of the code that it tests. */
    readonly code?: string;
    /** Once it is joined to another log: its name, such as `lane-2`. */
    readonly part?: string;
  };
  learned: Pick<Exploration, 'journeys' | 'masks' | 'testsLeftOut' | 'change'>;
  /** In the order in which they are made. Pairs come later, as first failures open them. */
  planned: { readonly trials: readonly Planned[] };
  /** Every attempt leaves this, also one that holds, misses its seam or has no fault. */
  attempted: {
    /** Counts from 1 in each lane. */
    readonly attempt: number;
    readonly purpose: 'trial' | 'repetition' | 'lead-in' | 'probe' | 'control' | 'crowd';
    readonly trial?: string;
    /** What the oracle was given at the last look. */
    readonly seen: Stored<Observation>;
    /** Under load: who it was, and the ids of the faults that have hit. */
    readonly customer?: CustomerRecord;
    readonly faults?: readonly string[];
  };
  /** Many customers have come at once. That clears trials, but finds nothing. See `crowds.ts`. */
  crowded: {
    readonly purpose: 'rehearsal' | 'control' | 'group' | 'storm' | 'soak' | 'repetition' | 'twin';
    readonly customers: readonly CustomerRecord[];
    /** Whose faults it had, and those of a group that must be made alone. */
    readonly trials: readonly string[];
    readonly inDoubt: readonly string[];
    readonly faults: readonly { readonly id: string; readonly name: string; readonly failure: PlacedFailure }[];
    /** The endings that were not expected, each once. */
    readonly harms: readonly Harm[];
    /** Those that the accept file has settled since. It may change again. */
    readonly settled?: readonly Harm[];
  };
  /** A control has shown that a retry or a takeover changes these tables and columns by itself. */
  bookkeeping: { readonly names: readonly string[] };
  /** One of the tries of a trial is over. `trials.ts` says whether another is due. */
  tried: Pick<AttemptOfTrial, 'trial' | 'retries'> & {
    readonly ms: number;
    readonly spentMs?: SpentMs;
    /** Why its failure had no effect; how the user's own code went wrong; why the actors of its race did not meet. */
    readonly missed?: string;
    readonly mistake?: string;
    readonly apart?: string;
    /** An actor that was silent for so long was taken for blocked, so a try with more patience follows. */
    readonly silentMs?: number;
    /** Late work of an earlier trial may have caused its ending. */
    readonly isDisturbed: boolean;
    /** A customer who retries would have gone on. */
    readonly mayRetry: boolean;
    readonly isAged: boolean;
    /** Under load: another node has taken over from the one that it has paused. */
    readonly isTakenOver?: true;
  };
  proven: Proof;
  /** Under load: the lanes that would make storms, by their numbers. */
  'storm lanes': { readonly lanes: readonly number[] };
  /** A checker has objected to this storm. It may have passed in another lane, but `--resume` must make it again. */
  refuted: { readonly trial: string };
  /** Under load: it shows more than any earlier one of its kind. */
  example: { readonly example: ProofExample };
  /** The trial is another lane's, or has turned out to be impossible. */
  untried: {
    readonly trial: string;
    readonly as: Pick<Trial, 'status' | 'why' | 'leftOutBy'> & Partial<Pick<Trial, 'isRequired'>>;
  };
  /** An attempt counts for its trial: it has reached its seam, and nothing has disturbed it. */
  observed: AttemptOfTrial & {
    readonly beganMs: number;
    readonly suspects: readonly string[];
    /** See `Trial`. */
    readonly excuses?: readonly string[];
    /** Absent: it was expected. It has what the oracle was given, so `rejudge.ts` can judge it again. */
    readonly ending?: Ending;
    /** See `Assessment`. */
    readonly completed?: string;
    /** Of an ending in a crowd. */
    readonly example?: Harm['example'];
    /** No timer can put its ending right. */
    readonly isFinal?: true;
    /** Its ending was not given a horizon, since the same had lasted for one before. */
    readonly isHurried?: true;
    /** It ended as soon as it looked right, so a service may still have timers for it. */
    readonly hasTimersFromMs?: number;
  };
  /** A service has logged these frames of its own when this seam failed. `kind` is the same for equal requests. */
  logged: {
    readonly journey: string;
    readonly seam: string;
    readonly kind: string;
    readonly sites: readonly CallSite[];
  };
  /** Thread dumps have shown the line of this seam. It comes after the verdict, and so after `ended`. */
  dumped: { readonly journey: string; readonly seam: string; readonly sites: readonly CallSite[] };
  /** The user was told of an ending, perhaps while its attempt was still waiting. */
  sighted: { readonly id: string; readonly text: string };
  /** A check has shown that the endings of these attempts did not last or were not their own. */
  withdrawn: { readonly attempts: readonly number[] };
  /** Something has changed after the attempt that it belongs to. */
  late: {
    readonly seenMs: number;
    /** As a line, without the ids of its journey. */
    readonly change: string;
    readonly table: string;
    /** The table or the column, for a question. */
    readonly name: string;
    readonly isOutside: boolean;
    readonly journey?: string;
    readonly owner?: AttemptOfTrial & { readonly isDoubleClick: boolean };
    /** Its customer has no trial of its own, but was in a crowd that had faults. */
    readonly isOfCrowd?: true;
    /** If that attempt had ended wrong: whether its customer has all its effects now. */
    readonly isRight?: boolean;
  };
  /** The system's longest lease and period together take longer than the horizon. */
  timer: { readonly ms: number; readonly leaseMs: number };
  /** Of the slowest background job. The last entry counts, since it may be a guess that is given up later. */
  period: { readonly ms: number };
  /** Left alone, the system has put this ending right after so long. */
  repaired: {
    readonly trial: string;
    readonly ending: string;
    readonly summary: string;
    readonly ms: number;
    /** It has not done so for a customer whose rows were aged. */
    readonly isOnlyUnaged?: true;
  };
  /** The suspects of these trials have shared a wait. Of those in `alone`, no shared wait can tell anything. */
  waited: { readonly trials: readonly string[]; readonly alone: readonly string[] };
  /** A service has ended by itself, perhaps because of a fault. */
  crashed: {
    readonly crash: Crash;
    readonly trial?: string;
    readonly node: string;
    /** How long it had run, and how many visits of each journey it had served. */
    readonly lifeMs: number;
    readonly visits: Readonly<Record<string, number>>;
  };
  /** A service has ended, for whatever reason, and its timers with it. `isReset`: the data are gone too. */
  'timers ended': { readonly endedMs: number; readonly isReset?: true };
  /** A violation stays in a system that can't be reset. It is still confirmed there, but no other trial is run. */
  spoilt: { readonly why: string };
  /** `why` some are left. `isLast`: no checks follow either. */
  'end of trials': { readonly why?: string; readonly isLast?: true };
  checked: {
    readonly check: Check;
    /** The number of the repetition. Absent: it has missed its seam, or was disturbed. */
    readonly again?: number;
    /** Another lane makes it. */
    readonly isElsewhere?: true;
    readonly spentMs?: SpentMs;
  };
  /** `causes`: the trials that may have led to it, and that `--resume` must make again. */
  doubt: { readonly text: string; readonly causes?: readonly string[] | 'any trial' };
  notice: { readonly text: string };
  question: Question;
  /** The system has been stopped. */
  closed: Pick<Exploration, 'notCompared'>;
  /** The command has ended. A lane without this entry was killed. */
  ended: Pick<Exploration, 'unused' | 'phasesMs'> & {
    /** Under load: a checker has objected to something that no trial explains, so none counts as passed. */
    readonly isSpoilt?: true;
  };
  /** The lanes or shards before it should have made all trials that these flags choose. */
  joined: { readonly choice: Pick<ExploreOptions, 'only' | 'skip' | 'shard'>; readonly gaps: readonly string[] };
  /** What the answers of a new accept file need besides. */
  'judged again': { readonly needs: readonly string[] };
}

export type Fact<Kind extends keyof Kinds = keyof Kinds> = { [One in Kind]: { readonly is: One } & Kinds[One] }[Kind];

/** `atMs` counts from the start of its lane. */
export type Entry<Kind extends keyof Kinds = keyof Kinds> = Fact<Kind> & { readonly atMs: number };

export type Log = readonly Entry[];

export const entriesOf = <Kind extends keyof Kinds>(log: Log, kind: Kind): readonly Entry<Kind>[] =>
  log.filter(({ is }) => is === kind) as unknown as Entry<Kind>[];

export const checksOf = (log: Log, kind: Check['is']): readonly Entry<'checked'>[] =>
  entriesOf(log, 'checked').filter(({ check }) => check.is === kind);

/** The attempts that checks of this kind were about. */
export const checkedIn = (log: Log, kind: Check['is']): readonly AttemptOfTrial[] =>
  checksOf(log, kind).flatMap(({ check }) => ('of' in check ? check.of : []));

/** Do they have the same trial, and the same kind of customer? */
export const isRepetitionOf = (one: AttemptOfTrial, other: AttemptOfTrial): boolean =>
  one.trial === other.trial && one.retries === other.retries;

export const attemptIn = ({ trial, retries, attempt }: AttemptOfTrial): AttemptOfTrial => ({ trial, retries, attempt });

/** The logs of its lanes and shards. Each has learned for itself, and has a clock of its own. */
export function lanesIn(log: Log): readonly Log[] {
  const starts = log.flatMap(({ is }, at) => (is === 'began' ? at : []));
  return starts.map((start, at) => log.slice(start, starts[at + 1]));
}

export const horizonMsIn = (lane: Log): number => entriesOf(lane, 'began')[0]?.settings.horizonMs ?? 0;

/** What a timer has started must also end. */
export const workMsIn = (lane: Log): number => Math.min(horizonMsIn(lane), 10_000);

/** How long after a fault a timer may still spoil a state that looks right. A sweeper can double an effect too. */
export function watchMsIn(lane: Log): number {
  const [horizonMs, periodMs] = [horizonMsIn(lane), entriesOf(lane, 'period').at(-1)?.ms ?? 0];
  return periodMs > horizonMs ? periodMs + workMsIn(lane) : horizonMs;
}

/** It tells of an attempt with a fault, or of the end of a service. */
export const isFault = (entry: Entry): boolean =>
  entry.is === 'crowded'
    ? entry.purpose !== 'control'
    : // An attempt of a crowd only names a trial of the crowd before it.
      entry.is === 'timers ended' ||
      (entry.is === 'attempted' && entry.trial !== undefined && entry.purpose !== 'crowd');

export const isUnderLoad = (lane: Log): boolean => entriesOf(lane, 'began')[0]?.settings.isUnderLoad === true;
