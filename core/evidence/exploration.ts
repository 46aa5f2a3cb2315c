/** What `harness explore` has tried and found: the content of `exploration.json`. See docs/guides/explore.md. */
import type { Ending } from './explored/endings.ts';
import type { Question } from './explored/questions.ts';
import type { Seam, Trial } from './explored/trials.ts';

export * from './explored/ending-kinds.ts';
export * from './explored/endings.ts';
export * from './explored/questions.ts';
export * from './explored/trials.ts';

/** What the judge takes a table, a route or a queue for. */
export interface LearnedTable {
  readonly name: string;
  readonly role: string;
  /** A short line for each effect of one customer there. Empty: a later step removes them all. */
  readonly leaves: readonly string[];
  /** Those whose roles can decide a verdict. */
  readonly columns: readonly { readonly name: string; readonly role: string }[];
}

export interface ExploredJourney {
  readonly name: string;
  /** In the order in which they happen. */
  readonly seams: readonly Seam[];
  /** Its effects without faults. */
  readonly effects: readonly string[];
  /** Those that it has only in passing, such as a job that is running. */
  readonly passing?: readonly string[];
  /** Those that it writes and that are compared, by the accept file with which it was last judged. */
  readonly tables?: readonly LearnedTable[];
  /** Of how many of its writes the loss and the repetition would be noticed. */
  readonly sight?: { readonly writes: number; readonly seen: number };
  /** What its endings are compared with: a `Baseline` of the explorer. */
  readonly reference?: object;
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
  /** A loss counts only once it has lasted for at least so long. Absent: for a horizon. */
  readonly timersMs?: number;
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
    /** Those of `unnamed` that any step may depend on, so `valid` needs the whole plan. */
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
