/**
 * Builds the catalogue of names that a configuration may use. From each registry entry it takes only the data, not the
 * functions.
 */

import { defined } from '../../core/util/defined.ts';
import type { BugEntry, Catalogue, CatalogueEntry, TargetEntry } from '../config/index.ts';
import type { Registry } from '../runs/index.ts';
import type { Target } from '../system/index.ts';
import { readSeededBugs } from './seeded-bugs.ts';

/** `bugs`: the seeded bugs, if they are known. To read them starts another process. */
export async function loadCatalogue(
  { targets, workloads, nemeses, checkers, drivers, reporters, protocols }: Registry,
  bugs?: readonly BugEntry[],
): Promise<Catalogue> {
  return {
    targets: targets.map(describeTarget),
    workloads: workloads.map((workload) => ({
      ...describe(workload),
      ...defined({ arrivals: workload.defaults.arrivals }),
    })),
    nemeses: nemeses.map((nemesis) => ({
      ...describe(nemesis),
      provenBy: nemesis.provenBy,
      options: nemesis.options,
      ...(nemesis.control === undefined ? {} : { hasControl: true }),
      ...(nemesis.needs === undefined
        ? {}
        : { needs: defined({ timeMs: nemesis.needs.timeMs, arrivals: nemesis.needs.arrivals }) }),
    })),
    checkers: checkers.map(({ name, question }) => ({ name, description: question })),
    bugs: bugs ?? (await readSeededBugs()),
    drivers: drivers.map(describe),
    reporters: reporters.map(describe),
    protocols: protocols.map(describe),
  };
}

/** Also used for a target from a user's file. */
export function describeTarget({ name, description, options, settings }: Target): TargetEntry {
  return { name, description, ...defined({ options, settings }) };
}

function describe({ name, description }: CatalogueEntry): CatalogueEntry {
  return { name, description };
}
