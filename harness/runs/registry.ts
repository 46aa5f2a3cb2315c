/**
 * Everything that a configuration can name, such as nemeses and checkers. `harness/registry.ts` is the list that a run
 * gets.
 */
import type { Checker } from '../../checkers/index.ts';
import type { FindIneffective } from '../../core/contracts/loose-part.ts';
import type { EvidencePart } from '../../core/evidence/index.ts';
import type { DriverKind } from '../../drivers/index.ts';
import type { Nemesis } from '../../nemesis/index.ts';
import type { LinkProtocol } from '../../proxy/index.ts';
import type { ReporterEntry, Rules } from '../../reports/index.ts';
import type { Known } from '../system/index.ts';
import type { ClientOptions, WorkloadClient } from '../workloads/index.ts';

export interface Registry extends Known {
  readonly nemeses: readonly Nemesis[];
  /** The names of the failures that a fault may pick for a request. */
  readonly pickableFailures: readonly string[];
  readonly checkers: readonly Checker[];
  /** The protocol of links whose target names no other. */
  readonly protocol: LinkProtocol;
  /** Performs the operations of a target that describes them as requests. */
  readonly createClient: (options: ClientOptions) => WorkloadClient;
  /** What links can speak. */
  readonly protocols: readonly LinkProtocol[];
  /** What domains know of parts of a target that can have no effect. */
  readonly findIneffective: readonly FindIneffective[];
  readonly drivers: readonly DriverKind[];
  readonly reporters: readonly ReporterEntry[];
  /** What reports say about violated rules. Loaded only when a report is written. */
  readonly loadRules: () => Promise<Rules>;
  /** The parts of the final state, one for each domain. */
  readonly evidence: readonly EvidencePart<unknown>[];
}

/** Throws when there is no such entry. That is a bug: names in a configuration are checked before a run begins. */
export function entryNamed<Entry extends { readonly name: string }>(
  entries: readonly Entry[],
  kind: string,
  name: string,
): Entry {
  const found = entries.find((entry) => entry.name === name);
  if (found === undefined) throw new Error(`there is no ${kind} ${name}; the configuration should have been rejected`);
  return found;
}
