/** What the observer is given. */

import type { Baseline, Change } from '../../../../../../checkers/effects/index.ts';
import type { CustomerRecord } from '../../../../../../core/evidence/effects.ts';
import type { ToldStep } from '../../../../../../core/evidence/steps.ts';

/** One customer without faults, while the system had no other. */
export interface SingleRun {
  readonly ids: ReadonlyMap<string, string>;
  readonly changes: readonly Change[];
  /** The changes before each step, and after each write. Only some runs have them. */
  readonly earlier: readonly (readonly Change[])[];
  readonly path: readonly { readonly changes: readonly Change[] }[];
}

/** A journey's baseline, with the runs that it was learned from. */
export interface Reference extends Baseline {
  readonly name: string;
  readonly runs: readonly SingleRun[];
}

export interface LoadCustomer extends CustomerRecord {
  /** Its ids, and the values that it has sent, by their names. */
  readonly ids: ReadonlyMap<string, string>;
  readonly sent: ReadonlyMap<string, string>;
  /** What it was told. Several if requests can't be assigned to customers; any of them may be the true one. */
  readonly answers: readonly (readonly ToldStep[])[];
  readonly isAnswerUnknown?: true;
  readonly complaint?: Complaint;
}

/** Why a customer was not served. */
export interface Complaint {
  readonly text: string;
  readonly told: 'nothing sent' | 'no answer' | 'an answer';
}
