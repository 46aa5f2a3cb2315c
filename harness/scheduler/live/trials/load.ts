/** What `harness test` gives the scheduler: its plan, its patience, and customers who come at a rate. */
import type { PlannedTrial } from '../../../baseline/index.ts';
import type { Fact } from '../../verdict/index.ts';
import type { AttemptContext, Crowd, Owners, PlayedFault, UnderLoad } from '../attempt/index.ts';

export interface Load extends UnderLoad {
  /** How long later customers may go unserved. */
  readonly recoverWithinMs: number;
  /** From the end of one trial to the next fault. With it, there are no groups. */
  readonly intervalMs?: number | undefined;
  /** At most so many customers run at once. */
  readonly concurrency: number | undefined;
  /** Throws a `Halt` if what was learned leaves its nemeses nothing to do. */
  onLearned(context: AttemptContext): void;
  /** Customers without faults, before the trials and after them. */
  before(crowd: Crowd, rehearsal: Rehearsal): Promise<void>;
  after(crowd: Crowd): Promise<void>;
  /** Waits for the health checks of the nodes. */
  whyUnhealthy(): Promise<string | undefined>;
  /** In the order in which they are made. */
  plan(context: AttemptContext, rehearsal: Rehearsal): readonly PlannedTrial[];
  /** Is asked before each trial. What has happened so far may have made it pointless. */
  whyNot(trial: string): Fact<'untried'>['as'] | undefined;
  /** A storm or the soak. `again`: it is repeated for as long, with only these of its faults. */
  play(trial: string, crowd: Crowd, again?: readonly string[]): Promise<readonly PlayedFault[]>;
}

/** What a few customers at once have shown. */
export interface Rehearsal {
  readonly ratePerSecond: number;
  /** Why only one can come at a time. With fixtures, only a trial can have one. */
  readonly obstacle?: { readonly text: string; readonly hasFixtures: boolean };
  readonly owners?: Owners;
}
