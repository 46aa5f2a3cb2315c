import type { FoundSystem } from '../../../core/contracts/found.ts';
import type { Secrets } from '../../../core/secrets/index.ts';
import type { MachinePart } from '../../../drivers/index.ts';
import type { SchedulePlan } from '../../../nemesis/index.ts';
import type { ResolvedConfig } from '../../config/index.ts';
import type { Target } from '../../system/index.ts';
import type { Workload } from '../../workloads/index.ts';
import type { Registry } from '../registry.ts';

/** A configuration with everything that it names: the target, the workload and the planned faults. */
export interface PreparedRun {
  readonly config: ResolvedConfig;
  readonly registry: Registry;
  readonly target: Target;
  /** What runs already, if the driver looks for that. The nodes of `target` are these then. */
  readonly found?: FoundSystem | undefined;
  /** Roles that the user described, and that `found` lacks. */
  readonly absentRoles?: readonly string[] | undefined;
  readonly secrets: Secrets;
  readonly workload: Workload;
  readonly plan: SchedulePlan;
  /** Its faults are those of an earlier run, so it makes no plan of its own. */
  readonly isReplay?: boolean;
  /** The members of `all` that are impossible on this target. */
  readonly inapplicable?: readonly { readonly nemesis: string; readonly why: string }[];
  /** The user's own, in an exploration. */
  readonly unaskedCheckers?: Registry['checkers'] | undefined;
  /** The warm-up may lower the rate. */
  readonly fitsLoad?: boolean;
  /** The command that repeats the run, if that is a test file. */
  readonly again?: string;
  /**
   * A service without a port gets all the time that nodes have to connect to another, also after a restart. Without a
   * load that goes on, a worker that is still starting would look like one that has nothing to do.
   */
  readonly awaitsSilent?: true;
  /** Parts of the nodes' machines that the driver must let faults break, because the target can't. */
  readonly breaks: ReadonlySet<MachinePart>;
}
