/**
 * The names that a configuration may use: targets, workloads, nemeses and so on. The command line fills the catalogue
 * from the registry, so that this folder doesn't have to import it.
 */
import type { Arrivals } from '../../core/contracts/arrivals.ts';
import type { PipelineSetting } from './pipeline-settings.ts';

/** Something that a flag can name. */
export interface CatalogueEntry {
  readonly name: string;
  /** One sentence. */
  readonly description: string;
}

/** The value in `--nemesis name:key=value`. */
export type NemesisOptionValue = string | number | boolean;

type OptionEntries = Readonly<
  Record<
    string,
    { readonly default: NemesisOptionValue; readonly description: string; readonly values?: readonly string[] }
  >
>;

type TargetOptionEntries = Readonly<
  Record<string, OptionEntries[string] & { readonly under?: Readonly<Record<string, NemesisOptionValue>> }>
>;

/** A nemesis, as `harness list nemeses` describes it. */
export interface NemesisEntry extends CatalogueEntry {
  readonly provenBy: string;
  readonly options: OptionEntries;
  /** Whether `--control` can repeat the fault against a target with unlimited retries, for comparison. */
  readonly hasControl?: boolean;
  /** Default settings of a run with this nemesis. Settings that the user gives win. */
  readonly needs?: {
    readonly timeMs?: number;
    readonly arrivals?: Arrivals;
  };
}

interface WorkloadEntry extends CatalogueEntry {
  /** The default of the setting `arrivals`. */
  readonly arrivals?: Arrivals;
}

/** A target, as `harness list targets` describes it. */
export interface TargetEntry extends CatalogueEntry {
  /** `under`: nemesis → the default of the option in a run with that nemesis. It replaces `default`. */
  readonly options?: TargetOptionEntries;
  /** The default of the setting `workload`. */
  readonly workload?: string;
  /** Run settings that affect this target. Absent: none. */
  readonly settings?: readonly PipelineSetting[];
}

/** A seeded bug, and the run that shows it. */
export interface BugEntry extends CatalogueEntry {
  /** Nemesis and workload that make the bug show, written as for `--nemesis` and `--workload`. */
  readonly nemesis: string;
  readonly workload: string;
  /** Other settings that the run needs, by the name of their flag. */
  readonly settings?: Readonly<Record<string, string>>;
  /** The checker that must find the bug. */
  readonly caughtBy: string;
}

/** Everything that `harness list` can print. */
export interface Catalogue {
  readonly targets: readonly TargetEntry[];
  readonly workloads: readonly WorkloadEntry[];
  readonly nemeses: readonly NemesisEntry[];
  readonly checkers: readonly CatalogueEntry[];
  readonly bugs: readonly BugEntry[];
  readonly drivers: readonly CatalogueEntry[];
  readonly reporters: readonly CatalogueEntry[];
  readonly protocols?: readonly CatalogueEntry[];
}
