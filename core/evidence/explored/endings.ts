/** An ending that differs from the fault-free one, and what it means for the verdict. */
import type { Verdict } from '../../history/index.ts';
import type { FixName } from '../fixes.ts';
import { type EndingKind, endingKinds } from './ending-kinds.ts';
import type { Seam } from './trials.ts';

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
  /** It is a refund, in a table that also has charges. */
  readonly isRefund?: true;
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
  /** Its work has failed, and is wholly undone. Reports call it compensated. */
  readonly isUndone?: true;
  /** What is wrong, as a clause: `payments kind=capture is there twice instead of once`. */
  readonly summary: string;
  readonly told: 'success' | 'no answer' | 'another answer';
  /** Such as `POST /orders → 201`. */
  readonly steps: readonly string[];
  /** Effects that the nearest fault-free state has too, that only that one has, and that only this ending has. */
  readonly same: readonly string[];
  readonly without: readonly string[];
  readonly with: readonly string[];
  /**
   * The same differences with only the columns that differ, or that name a row. Absent: it has only the whole lines.
   */
  readonly brief?: {
    readonly without: readonly string[];
    readonly with: readonly string[];
    /** Those of `with` that a fault-free run has in passing. */
    readonly stoppedAt: readonly string[];
    /** The tables of outside effects. */
    readonly outside: readonly string[];
    /** If work is stored as failed: the rows that are still as without faults. */
    readonly standing?: readonly string[];
  };
  /** The names of those that are broken. */
  readonly invariants?: readonly string[];
  /** The first that they return. */
  readonly brokenRows?: readonly string[];
  /** It is compared with the serial orders of a race, and not with a run without faults. */
  readonly isOfRace?: true;
  /** Its harm is a call of a stand-in or a mail, which can't be taken back. */
  readonly isOutside?: true;
  /** The worst that its summary speaks of. Absent: it speaks of no effect. */
  readonly harm?: (typeof harms)[number];
  /** Of an ending to review, as a clause: a provider has taken money, but the order is stored or answered as failed. */
  readonly declinedCharge?: string;
  /** Absent: its state is as expected. */
  readonly harmed?: Harmed;
  /** The usual one for the way in which it differs. */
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
  /** Of a node that was paused before a call: the name of the first write that was applied for its job afterwards. */
  readonly staleWrite?: string;
  /** Under load: it stands for a violation that this checker has found. */
  readonly checker?: string;
  /** Of a retry storm: the request that the retries have multiplied, without an occurrence. */
  readonly multiplied?: Pick<Seam, 'from' | 'to' | 'request' | 'shape'>;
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

export const breaksPromise = ({ kind }: Pick<Ending, 'kind'>): boolean => endingKinds[kind].breaksPromise === true;

/** Time can repair it. What a race has lost, no timer knows of. */
export const isAbsence = ({ kind, isOfRace }: Pick<Ending, 'kind' | 'isOfRace'>): boolean =>
  endingKinds[kind].isAbsence === true && isOfRace !== true;

/** Something was paid or held, and its work was given up. Not even a review offers to accept that. */
export const keepsMoney = ({ kind, declinedCharge }: Ending): boolean =>
  declinedCharge !== undefined || kind === 'orphaned' || kind === 'paid for nothing';

/** A report may offer the entry that accepts it. It doesn't for a broken promise, or for money that stays. */
export const mayBeRight = (ending: Pick<Ending, 'kind' | 'declinedCharge'>): boolean =>
  !breaksPromise(ending) && ending.declinedCharge === undefined;

/** It passes by itself, and not by an entry of the accept file. */
export const isCompensated = ({ isUndone, ruling }: Pick<Ending, 'isUndone' | 'ruling'>): boolean =>
  isUndone === true && ruling?.isByPolicy === true;

/** Nothing is invalid on first sight. */
export function verdictOfEnding(ending: Ending): Verdict {
  if (ending.ruling?.is === 'accepted') return 'valid';
  return ending.isConfirmed === true && (breaksPromise(ending) || ending.ruling !== undefined) ? 'invalid' : 'unknown';
}

/** Whether the ending makes the verdict invalid once it is confirmed. */
export const wouldBeInvalid = (ending: Pick<Ending, 'kind' | 'ruling'>): boolean =>
  ending.ruling === undefined ? breaksPromise(ending) : ending.ruling.is === 'rejected';
