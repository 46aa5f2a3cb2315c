import type { z } from 'zod';
import type { LinkProtocol } from '../../proxy/index.ts';
import type { PackageModules } from '../user-code/index.ts';
import type { Workload } from '../workloads/index.ts';
import type { TargetConventions } from './conventions.ts';
import type { Target } from './target.ts';

/** The entries of the registry that are needed to read and validate a target file. */
export interface Known {
  readonly packageModules: PackageModules;
  readonly targets: readonly Target[];
  /** The properties of `requests` must be functions of these workloads. */
  readonly workloads: readonly Workload[];
  /** The properties that domains add to a target, with their schemas. */
  readonly targetFields: Readonly<Record<string, z.ZodType>>;
  readonly conventions: TargetConventions;
  /** What the `ports` of a target can speak. */
  readonly protocols: readonly LinkProtocol[];
}
