/**
 * The messages between the main thread and the thread that checks a history. A check is one long computation. Because it has its own
 * thread, the main thread can show its progress, interrupt it, and go on if the check runs out of memory.
 */
import type { LinearizabilityResult } from '../../checkers/index.ts';
import type { HistoryFormat, OrderSource } from '../../core/formats/index.ts';
import type { Story } from '../../reports/index.ts';
import type { Hint } from './explain/hints.ts';
import type { CheckSettings, Partitioning } from './settings.ts';

export interface CheckRequest {
  readonly file: string;
  readonly format?: HistoryFormat;
  /** Skips operations without a key and those that the model doesn't know. The history of a run can contain such operations. */
  readonly onlyKnown: boolean;
  readonly settings: CheckSettings;
  /** Ends with the verdict, and doesn't look for the reason of a violation. */
  readonly verdictOnly?: true;
}

export interface CheckDone {
  readonly kind: 'done';
  readonly format: HistoryFormat;
  /** What decided the order of the operations. */
  readonly order?: OrderSource;
  readonly warnings: readonly string[];
  /** How the history was divided into objects: as the user chose, or as its values showed. */
  readonly partition: Partitioning;
  readonly result: LinearizabilityResult;
  /** Line of the operation that makes the history malformed, if that is why there is no verdict. */
  readonly problemLine?: number;
  readonly story?: Story;
  /** Other settings under which the invalid history is valid. */
  readonly hint?: Hint;
  /** How many reads returned `null`. */
  readonly nilReads?: number;
  /** The thread was stopped before it said what the history holds. */
  readonly isUnread?: true;
  readonly readMs: number;
  readonly checkMs: number;
}

export type CheckMessage =
  /** With 0 characters: the reader for all formats is loaded, and begins. */
  | { readonly kind: 'reading'; readonly characters: number }
  | { readonly kind: 'checking'; readonly operations: number }
  /** The history is invalid. The explanation still has to be found. */
  | { readonly kind: 'decided'; readonly done: CheckDone }
  | { readonly kind: 'explaining' }
  /** The explanation is complete. The check may still look for a hint. */
  | { readonly kind: 'explained'; readonly done: CheckDone }
  | { readonly kind: 'malformed'; readonly line: number; readonly message: string }
  | { readonly kind: 'unreadable'; readonly message: string }
  | CheckDone;

export type Send = (message: CheckMessage) => void;

/** How often the message `reading` comes. */
export const reportEveryCharacters = 4_000_000;
