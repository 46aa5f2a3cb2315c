/** What `harness test` gives the scheduler: its plan, its patience, and customers who come at a rate. */
import type { Effect } from '../../../../checkers/effects/index.ts';
import type { Learned } from '../../../learn/index.ts';
import type { PlannedTrial, SeenSeam } from '../../../plan/index.ts';
import type { Fact } from '../../verdict/index.ts';
import type { AttemptContext, Crowd, PlayedFault, Sightings, UnderLoad } from '../attempt/index.ts';
import type { IsChosen } from './untested.ts';

export interface Load extends UnderLoad {
  /** Only `all` claims to cover a customer, so nothing is chosen without it. */
  readonly isChosen: IsChosen;
  /** How long later customers may go unserved. */
  readonly recoverWithinMs: number;
  /** From the end of one trial to the next fault. With it, there are no groups. */
  readonly intervalMs?: number | undefined;
  /** At most so many customers run at once. */
  readonly concurrency: number | undefined;
  /** Throws a `Halt` if what was learned leaves its nemeses nothing to do. */
  onLearned(context: AttemptContext): void;
  /** Once the first lane has rehearsed: the lanes that make storms. Absent: it alone does. */
  readonly stormLanes?: readonly number[] | undefined;
  /** Is asked in a further lane. It may be a copy without its methods. */
  rehearsalOfFirstLane?(): Promise<Rehearsal | undefined>;
  /** Is asked in a further lane. If not, it has no steady load. */
  screensStorms?(rehearsal: Rehearsal): Promise<boolean>;
  /**
   * What a storm beside other lanes has shown. A busy machine may be to blame for an `undecided` one, so the first lane
   * makes that again. A `known` one has only findings that the known file has too.
   */
  screeningOf?(storm: string): 'passed' | 'known' | 'failed' | 'undecided' | undefined;
  /** `hasFailed`: in some try of this lane, although the machine wasn't starved. `hasPassed`: in the last. */
  recordOfStorm?(storm: string): { readonly hasFailed: boolean; readonly hasPassed: boolean };
  /** Customers without faults, before the trials and after them. */
  before(crowd: Crowd, rehearsal: Rehearsal): Promise<void>;
  after(crowd: Crowd): Promise<void>;
  /** Waits for the health checks of the nodes. */
  whyUnhealthy(): Promise<string | undefined>;
  /** In the order in which they are made. */
  plan(context: AttemptContext, rehearsal: Rehearsal): readonly PlannedTrial[];
  /** The further trials that this one has shown to be possible. */
  planAfter(path: FailurePath, context: AttemptContext): readonly PlannedTrial[];
  /** Those of the periodic jobs that it has not planned yet. */
  planJobs?(context: AttemptContext, withDoubted: boolean): readonly PlannedTrial[];
  /** The trials and nemeses that the user has asked for by name. */
  readonly namedTrials?: readonly string[];
  /** The further trials that a storm has shown to be possible. */
  planAfterStorm?(storm: string, customers: readonly StormPath[], context: AttemptContext): readonly PlannedTrial[];
  /** Might `planAfter` have further trials for a customer who causes the write of this name? */
  isNewWrite?(name: string): boolean;
  /** Is asked before each trial. What has happened so far may have made it pointless. */
  whyNot(trial: string): Fact<'untried'>['as'] | undefined;
  /** A storm or the soak. `again`: it is repeated for as long, with only these of its faults. */
  play(trial: string, crowd: Crowd, again?: readonly string[]): Promise<readonly PlayedFault[]>;
}

/** What one customer has caused under the fault of a trial. */
export interface FailurePath {
  readonly trial: PlannedTrial;
  readonly learned: Learned;
  readonly seams: readonly SeenSeam[];
  readonly effects: readonly Effect[];
}

/** What one customer of a storm has caused. */
export interface StormPath extends Pick<FailurePath, 'learned' | 'effects'> {
  /** The names of its writes that no customer without faults has. */
  readonly writes: readonly string[];
  /** That of its first request that the storm has hit. Absent: none has shown whose it is. */
  readonly failedAt: string | undefined;
}

/** What a few customers at once have shown. */
export interface Rehearsal {
  readonly ratePerSecond: number;
  /** About so many customers a second could be served, however long each of them waits for its own sake. */
  readonly capacity?: number;
  /** Why only one can come at a time. With fixtures, only a trial can have one. */
  readonly obstacle?: { readonly text: string; readonly hasFixtures: boolean };
  readonly owners?: Sightings;
  /** So many customers came at once. */
  readonly size: number;
  /**
   * By journey and shared table: how often each customer has written there. Absent: the parts of a shared number can't
   * be told apart, so there are no groups.
   */
  readonly writes: ReadonlyMap<string, ReadonlyMap<string, number>> | undefined;
  /** Each customer has left what a single one does, so a further lane would learn nothing by its own. */
  readonly isClean?: boolean;
}
