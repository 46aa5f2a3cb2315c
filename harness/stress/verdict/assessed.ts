/** What the oracle has said of a customer, of a sum in one period, or of a crash. */
import { breaksPromise } from '../../../core/evidence/exploration.ts';
import { deviationsIn, type JudgedEnding } from '../../baseline/index.ts';
import type { Blame, RecordedCustomer } from './recording.ts';

export interface Assessed {
  readonly journey: string;
  readonly customer?: RecordedCustomer;
  /** A sum may have several. Empty: no fault can have touched it. */
  readonly blames: readonly Blame[];
  /** Absent: it is as expected. */
  readonly ending: JudgedEnding | undefined;
  /** See `Assessment`. */
  readonly suspects: readonly string[];
  /** The id of a crash. */
  readonly crash?: string;
  /** Positions among the sums and the customers of the recording. */
  readonly period?: { readonly sum: number; readonly from: number; readonly to: number };
  /** See `Ending`. */
  readonly confirmedBy?: string | undefined;
  readonly wasRepeated?: boolean;
}

export const isHarm = (ending: JudgedEnding | undefined): ending is JudgedEnding =>
  ending !== undefined && (breaksPromise(ending) || ending.excuses !== undefined);

export const deviationsOfControls = (all: readonly Assessed[]): readonly string[] => [
  ...new Set(all.filter(({ blames }) => blames.length === 0).flatMap(({ ending }) => deviationsIn(ending))),
];
