/** All that a load of version 0.5.0 has seen of its customers, as its `effects.json` has it under `recording`. */
import type { CustomerRecord } from '../../../core/evidence/effects.ts';
import type { Crash, Exploration, PlacedFailure, Question } from '../../../core/evidence/exploration.ts';
import type { InCrowd, Observation, Stored } from '../../baseline/index.ts';
import type { ToldStep } from '../../load/index.ts';
import type { Share, Sum } from '../../scheduler/index.ts';

export interface LoadRecording
  extends Required<Pick<Exploration, 'horizonMs' | 'journeys' | 'masks' | 'notCompared' | 'ignored' | 'rejected'>> {
  /** The journeys whose own `check` judges their customers. */
  readonly checked: readonly string[];
  /** See `groupOf`: what is summed, or expires. */
  readonly unowned: readonly string[];
  /** As `table.column`: what is not compared under load, although the baseline has it. */
  readonly leftOut: readonly string[];
  readonly faults: readonly RecordedFault[];
  /** Those of the plan that have not hit. */
  readonly missed: readonly (Pick<RecordedFault, 'name' | 'journey' | 'failure'> & { readonly why: string })[];
  /** Most customers end alike, so they share these. */
  readonly sightings: readonly Sighting[];
  /** In the order of their ends. */
  readonly customers: readonly RecordedCustomer[];
  readonly sums: readonly Sum[];
  readonly periods: readonly Period[];
  /** New rows that lead to no customer, in tables whose rows all do without faults. */
  readonly orphans?: readonly Omit<Sum, 'column'>[];
  /** What holds for all customers and sums. */
  readonly crowd: InCrowd;
  /** See `Observation`. */
  readonly forgetful?: string;
  readonly crashes: readonly RecordedCrash[];
  readonly outages: readonly Outage[];
  readonly questions: readonly Question[];
  readonly doubts: readonly string[];
  /** By customer: a `SubjectStory` of the reports. */
  readonly stories: Readonly<Record<string, object>>;
}

export interface RecordedFault {
  readonly id: string;
  readonly nemesis: string;
  /** As in the coverage. Equal faults have the same. */
  readonly name: string;
  /** Absent: it is aimed at no seam. */
  readonly journey?: string;
  readonly failure: PlacedFailure;
  /** Repeats it. */
  readonly command: string;
  /** An experiment has made it. */
  readonly isRepeat?: true;
  /** A paused node's write was applied after a takeover. */
  readonly hasStaleWrite?: true;
  /** See `Observation`. */
  readonly overwritten?: readonly string[];
}

export interface Sighting {
  /** With the customer's own effects only. */
  readonly seen: Stored<Observation>;
  /** If requests can't be assigned to customers: what else it may have been told. */
  readonly otherAnswers: readonly (readonly ToldStep[])[];
  /** By sum. `null`: it follows a value that is not known. */
  readonly shares: readonly (Share | null)[];
}

/**
 * - `hit`: the fault was aimed at its request.
 * - `exposed`: its work was under way during a fault that may touch any customer.
 * - `later`: it has only come after the fault.
 */
export interface Blame {
  readonly fault: string;
  readonly is: 'hit' | 'exposed' | 'later';
}

export interface RecordedCustomer extends CustomerRecord {
  /** Positions in `sightings`. The second is what it had before a restart changed that. */
  readonly sighting: number;
  readonly beforeRestart?: number;
  /** Absent: it is a control, which no fault can have touched. */
  readonly blame?: Blame;
  /** The tables to which a write with its id was applied again, after its response was lost. */
  readonly resent?: readonly string[];
}

/** The time up to a look at the system at rest. The counts are of all periods so far. */
export interface Period {
  /** Of the look. */
  readonly at?: number;
  readonly customers: number;
  readonly faults: number;
  /** By sum. `null`: its changes can't be added up. */
  readonly totals: readonly (number | null)[];
}

export interface RecordedCrash {
  readonly crash: Crash;
  /** No restart policy has started it again. */
  readonly isForGood: boolean;
  /** The last one before it. */
  readonly fault: string;
}

export type Cure = 'expiry' | 'restart';

/** For `--recover-within` after a fault, no fresh customer of this journey was served and got all its effects. */
export interface Outage {
  readonly journey: string;
  /** The ids of those that may have caused it. */
  readonly faults: readonly string[];
  readonly victims: readonly string[];
  /** Completes "for later customers, …". */
  readonly symptom: string;
  /** The table whose work is not done. Absent: customers are not served. */
  readonly lacks?: string;
  /** What has ended it. Absent: nothing has. */
  readonly cure?: Cure;
  readonly confirmedBy?: string;
}
