/** What `harness explore` has tried and found: the content of `exploration.json`. See docs/reference/explore.md. */
import type { Verdict } from '../history/index.ts';
import { counted } from '../util/counted.ts';
import { groupBy } from '../util/group-by.ts';
import type { CallSite } from './call-sites.ts';
import type { FixName } from './fixes.ts';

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
  /** Its name if operations of GraphQL go by their names in HTTP, as in `POST /graphql #2`. */
  readonly alias?: string;
  readonly journey: string;
  /** One, or a second at a seam that only the first opens. */
  readonly failures: readonly PlacedFailure[];
  /** It belongs to the reduced single failures, and the user has not left it out. `valid` needs it made. */
  readonly isRequired: boolean;
  /** A race that the user has not asked for. It is tried by default, but never required. */
  readonly isOptional?: true;
  /** It is one of those whose number the user is told before the first trial. Older runs don't say. */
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
  /** Under load: those of `endings` that only customers had at whom the fault was not aimed. */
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
  | 'visit'
  | 'boot'
  | 'settling'
  | 'looking'
  | 'horizon'
  | 'reading back'
  | 'second try'
  | 'control'
  | 'other';
export type SpentMs = Readonly<Partial<Record<TimeUse, number>>>;

export function sumOfSpent(all: readonly { readonly spentMs?: SpentMs }[]): SpentMs {
  const sum: Record<string, number> = {};
  for (const [use, ms] of all.flatMap(({ spentMs = {} }) => Object.entries(spentMs))) sum[use] = (sum[use] ?? 0) + ms;
  return sum;
}

export interface EndingTraits {
  /** Once confirmed, it is `invalid`. A person must judge the others. */
  readonly breaksPromise?: true;
  /** What reports call it, if not by its kind. */
  readonly label?: string;
  /** The state alone doesn't tell it from others, so an entry of the accept file must name it. */
  readonly needsName?: true;
  /** With the same state and another summary, it is another ending. */
  readonly differsBySummary?: true;
}

/** `check` includes the built-in checkers. `harness/baseline/logic/oracle/rules.ts` has the rules that find them. */
const kinds = {
  doubled: { breaksPromise: true },
  lost: { breaksPromise: true },
  'refused but done': { breaksPromise: true },
  'paid for nothing': { breaksPromise: true },
  orphaned: { breaksPromise: true },
  'locked out': { breaksPromise: true },
  torn: { breaksPromise: true },
  'two winners': { breaksPromise: true },
  'lost update': { breaksPromise: true },
  unreadable: { breaksPromise: true, label: 'read fails', needsName: true },
  stale: { breaksPromise: true, label: 'stale read', needsName: true },
  stuck: { breaksPromise: true, needsName: true },
  deposed: { breaksPromise: true, label: 'two leaders', needsName: true, differsBySummary: true },
  check: { breaksPromise: true, label: 'check failed', differsBySummary: true },
  crashed: { breaksPromise: true, needsName: true, differsBySummary: true },
  overwritten: { needsName: true, differsBySummary: true },
  'half done': {},
  unfinished: {},
  repaired: { label: 'repaired late', needsName: true },
  died: { needsName: true, differsBySummary: true },
  review: { label: 'different' },
} as const satisfies Record<string, EndingTraits>;

export type EndingKind = keyof typeof kinds;
export const endingKinds: Readonly<Record<EndingKind, EndingTraits>> = kinds;

export const kindsWith = (trait: keyof EndingTraits): readonly EndingKind[] =>
  (Object.keys(endingKinds) as EndingKind[]).filter((kind) => endingKinds[kind][trait]);

/** What an ending hurts, the worst first. */
export const harms = ['money', 'outside effect', 'read', 'record'] as const;

/** What the accept file may allow of an effect: that it is lost, or that it is repeated. */
export const policies = ['best-effort', 'at-least-once'] as const;
export type Policy = (typeof policies)[number];

/** The effect that an ending harms most. */
export interface Harmed {
  readonly table: string;
  /** Absent: the whole row, call or mail. */
  readonly column?: string;
  readonly is: 'missing' | 'doubled' | 'different';
  readonly of: 'row' | 'call' | 'mail' | 'other';
  /** It only tells of other work, as a mail does. */
  readonly isNotification?: true;
  /** It is as without faults, but the rest of its work was undone or declared failed. */
  readonly stays?: true;
  /** The table of what the failed step has done without it. */
  readonly left?: string;
}

/** An ending that differs from the fault-free one. Effects are lines such as `payments kind=capture amount=1250`. */
export interface Ending {
  readonly id: string;
  readonly journey: string;
  readonly kind: EndingKind;
  /** It differs only because the journey went on after a step that failed without any effect. */
  readonly wentOn?: true;
  /** What is wrong, as a clause: `payments kind=capture is there twice instead of once`. */
  readonly summary: string;
  readonly told: 'success' | 'no answer' | 'another answer';
  /** Such as `POST /orders → 201`. */
  readonly steps: readonly string[];
  /** Effects that the nearest fault-free state has too, that only that one has, and that only this ending has. */
  readonly same: readonly string[];
  readonly without: readonly string[];
  readonly with: readonly string[];
  /** The same differences with only the columns that differ, or that name a row. Older runs lack it. */
  readonly brief?: {
    readonly without: readonly string[];
    readonly with: readonly string[];
    /** Those of `with` that a fault-free run has in passing. */
    readonly stoppedAt: readonly string[];
    /** The tables of outside effects. */
    readonly outside: readonly string[];
  };
  /** It is compared with the serial orders of a race, and not with a run without faults. */
  readonly isOfRace?: true;
  /** Its harm is a call of a stand-in or a mail, which can't be taken back. */
  readonly isOutside?: true;
  /** The worst that its summary speaks of. Absent: it speaks of no effect, or the run is older. */
  readonly harm?: (typeof harms)[number];
  /** Of an ending to review, as a clause: a provider has taken money, but the order is stored or answered as failed. */
  readonly declinedCharge?: string;
  /** Absent: its state is as expected, or the run is older. */
  readonly harmed?: Harmed;
  /** The usual one for the rule that names it. Older runs lack it. */
  readonly fix?: FixName;
  /** The guesses by which it is only to review, and the kind that it would have without them. */
  readonly excuses?: readonly { readonly id: string; readonly kind: EndingKind; readonly because: string }[];
  /** What the judge was given, so that it can judge again: an `Observation` of the explorer. */
  readonly seen?: object;
  /** Tables and columns that may be mere bookkeeping: caches, and what only failures write. */
  readonly ignorable: readonly string[];
  /** Name of the simplest trial that ends so, and whether its customer retried. */
  readonly trial: string;
  readonly retries: boolean;
  /** What the harness did besides the trial's failure, or what else the ending needs, as a clause. */
  readonly besides?: string;
  /**
   * If it was seen in a crowd: how many customers have ended so, and the key of the one in the story. A sum has none.
   */
  readonly customers?: number;
  readonly customer?: string;
  /** Under load: it came with a takeover. The same harm after a lost response has another cause, and another fix. */
  readonly isOfTakeover?: true;
  /** Under load: it stands for a violation that this checker has found. */
  readonly checker?: string;
  /** Of that trial: a `SubjectStory` of the reports. */
  readonly story?: object;
  /** Of that trial, if it is a race. */
  readonly schedule?: PlayedSchedule;
  /** A command that repeats just that trial, and the same as a test. */
  readonly command: string;
  readonly test: string;
  /** The lines of the accept file that would accept it. Absent: it can't be accepted. */
  readonly acceptance?: string;
  /** Since the first trial began. */
  readonly foundAfterMs: number;
  /** It came again without ageing, and stayed for the whole horizon. Absent: that was not tried. */
  readonly isConfirmed?: boolean;
  /** Under load: what `isConfirmed` rests on, as a clause: `it came again in 2 of 2 repeats`. */
  readonly confirmedBy?: string;
  /** The file of known endings has it, with this reason, which may be empty. It doesn't count for the exit code. */
  readonly knownBecause?: string;
  /** That file has it for some of its trials, but not for these. */
  readonly newTrials?: readonly string[];
  /** What the accept file says. */
  readonly ruling?: { readonly is: 'accepted' | 'rejected'; readonly because: string; readonly isByPolicy?: true };
}

/** What the two sides of a race did, in the order in which it happened. */
export interface PlayedSchedule {
  readonly actors: readonly [string, string];
  /** `wait`: it was held, or blocked. `told`: it has ended. */
  readonly rows: readonly {
    readonly actor: 0 | 1;
    readonly is: 'read' | 'write' | 'wait' | 'told';
    readonly text: string;
  }[];
}

export interface ExploredJourney {
  readonly name: string;
  /** In the order in which they happen. */
  readonly seams: readonly Seam[];
  /** Its effects without faults. */
  readonly effects: readonly string[];
  /** Those that it has only in passing, such as a job that is running. */
  readonly passing?: readonly string[];
  /** Of how many of its writes the loss and the repetition would be noticed. Older runs don't say. */
  readonly sight?: { readonly writes: number; readonly seen: number };
  /** What its endings are compared with: a `Baseline` of the explorer. */
  readonly reference?: object;
}

/** It keeps the verdict from being valid, until the accept file has `name` under `ignore`. */
export interface Question {
  readonly name: string;
  /** A sentence without a full stop. */
  readonly text: string;
  /** Of a late change in a column: its table. Chance decides whether the row or only that column comes late. */
  readonly lateIn?: string;
}

/**
 * The key under `ignore` that covers only this name. A `*` in a name stands for an id, but in a key for any text.
 * Several in a row are the mask of a secret, and must go on matching it.
 */
export const ignoreKeyOf = (name: string): string => name.replace(/(?<!\*)\*(?!\*)/g, '\\*');

/** A service has ended by itself after a fault. */
export interface Crash {
  readonly id: string;
  readonly role: string;
  readonly exit: string;
  /** Its error and the first frames, or else its last lines. */
  readonly stack: readonly string[];
}

/** What `--recheck` says of a finding of an earlier run. `why` is a clause. */
export interface Rechecked {
  readonly id: string;
  readonly headline: string;
  readonly result: 'fixed' | 'still there' | 'could not tell';
  readonly why: string;
}

/** A test or journey that ran once, and was not learned. */
export interface LeftOutTest {
  readonly name: string;
  /** The tests that have all its steps. Absent: the change doesn't touch it. */
  readonly like?: readonly string[];
}

export interface Exploration {
  /** It is of `harness test`, and its trials are the faults of that run. */
  readonly isUnderLoad?: true;
  readonly horizonMs: number;
  /** All kinds of failures, in the order in which they are tried. */
  readonly failures: readonly { readonly name: string; readonly description: string }[];
  readonly journeys: readonly ExploredJourney[];
  /** All single failures that are possible, also those that were skipped, and the pairs that were tried. */
  readonly trials: readonly Trial[];
  /** In the order in which they were found. */
  readonly endings: readonly Ending[];
  /** Columns whose values are not compared: `orders.id`. */
  readonly masks: readonly string[];
  /** What else is not compared: a column, a table, or the files of a service. `why` is a clause. */
  readonly notCompared?: readonly { readonly name: string; readonly why: string }[];
  /** Those that don't come from the `suspects` of its trials. */
  readonly questions?: readonly Question[];
  readonly crashes?: readonly Crash[];
  /** Findings that were shown during the run, and did not last: `when …, …`. */
  readonly withdrawn?: readonly string[];
  /** The keys under `ignore` of the accept file. What they name was not read. */
  readonly ignored?: readonly string[];
  /** The tables and columns that its entries under `reject` spoke of. They were compared in any case. */
  readonly rejected?: readonly string[];
  /** A notice for each entry of the accept file that nothing has matched. Absent: not all trials were chosen. */
  readonly unused?: readonly string[];
  /** Of the file of known endings: the names of the questions that it has, and its endings that no longer come. */
  readonly known?: { readonly file: string; readonly questions: readonly string[]; readonly gone: readonly string[] };
  readonly rechecked?: readonly Rechecked[];
  /** Doubts of a run that was judged again: what its answers need besides. */
  readonly needs?: readonly string[];
  /** Work that a `valid` needs was left out, because the verdict was going to be invalid. */
  readonly isCutShort?: true;
  /** Sentences without a full stop. A doubt keeps the verdict from being valid. */
  readonly doubts: readonly string[];
  readonly notices: readonly string[];
  /** Which of so many shards it has made, from 1. Trials of the others are skipped, and not required. */
  readonly shards?: { readonly made: readonly number[]; readonly of: number; readonly byTests?: true };
  readonly testsLeftOut?: readonly LeftOutTest[];
  /** With `--changed`: the revision, and the changed files that some stack of the journeys names, or that none does. */
  readonly change?: {
    readonly since: string;
    readonly named: readonly string[];
    readonly unnamed: readonly string[];
    /** Those of `unnamed` that any step may depend on, so `valid` needs the whole plan. Older runs don't say. */
    readonly unassigned?: readonly string[];
  };
  /** The time of the trials, without the start and the confirmations. */
  readonly trialsMs: number;
  /** By phase, from `deploy` on. Of the first lane, if there were several. */
  readonly phasesMs?: Readonly<Record<string, number>>;
  readonly lanes?: number;
  /** Of git, in the working directory. */
  readonly commit?: string;
  readonly acceptFile: string;
}

/** The `why` of the trials that were left when a run was stopped. A doubt says what has stopped it. */
export const endedEarly = 'the exploration ended early';

export const breaksPromise = ({ kind }: Pick<Ending, 'kind'>): boolean => endingKinds[kind].breaksPromise === true;

/** Money has moved, and its work was given up. No report offers to accept that. */
export const keepsMoney = ({ kind, declinedCharge }: Ending): boolean =>
  declinedCharge !== undefined || kind === 'orphaned' || kind === 'paid for nothing';

/** Nothing is invalid on first sight. */
export function verdictOfEnding(ending: Ending): Verdict {
  if (ending.ruling?.is === 'accepted') return 'valid';
  return ending.isConfirmed === true && (breaksPromise(ending) || ending.ruling !== undefined) ? 'invalid' : 'unknown';
}

/** One for each table or column, however many trials it makes differ. */
export function questionsOf({ questions = [], trials, isUnderLoad }: Exploration): readonly Question[] {
  const suspects = groupBy(
    trials.flatMap((trial) => trial.suspects ?? []),
    (name) => name,
  );
  const ofTrials = [...suspects].map(([name, { length }]) => ({
    name,
    text: `${name} differs after ${isUnderLoad ? counted`${length} fault[s]` : counted`${length} trial[s]`}, but may be only bookkeeping`,
  }));
  return [...new Map([...ofTrials, ...questions].map((question) => [question.name, question])).values()];
}

/** Whether the ending makes the verdict invalid once it is confirmed. */
export const wouldBeInvalid = (ending: Pick<Ending, 'kind' | 'ruling'>): boolean =>
  ending.ruling === undefined ? breaksPromise(ending) : ending.ruling.is === 'rejected';
