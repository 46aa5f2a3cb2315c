/**
 * Adds the journeys, workloads, checkers and faults that people define in files of their own. From then on they are
 * equal to those of the package.
 */

import { existsSync } from 'node:fs';
import type { Checker } from '../../checkers/index.ts';
import type { Nemesis } from '../../nemesis/index.ts';
import { isTargetFile, type ResolvedConfig, UsageError } from '../config/index.ts';
import { type DefinitionKind, kindOf, loadExports, missingPackage, whyUnloaded } from '../user-code/index.ts';
import { allJourneys, type Journey, outlineOf, type Workload, workloadOf } from '../workloads/index.ts';
import type { Registry } from './registry.ts';

const properties = {
  journey: 'workloads',
  workload: 'workloads',
  checker: 'checkers',
  nemesis: 'nemeses',
} as const satisfies Record<DefinitionKind, keyof Registry>;

/**
 * What is exported beside the target counts too. A target's file that can't be loaded is left to `findTarget`, which
 * says why.
 */
export async function withDefinitions(
  registry: Registry,
  { target, use = [] }: { readonly target?: string | undefined } & Pick<ResolvedConfig, 'use'>,
): Promise<Registry> {
  const besideTarget =
    target !== undefined && isTargetFile(target) && existsSync(target)
      ? await loadExports(target, registry.packageModules).catch(() => ({}))
      : {};
  let known = add(registry, target ?? '', definitionsIn(besideTarget));
  for (const file of use) {
    const found = definitionsIn(await read(file, registry));
    if (found.length === 0) throw unusable(`${file} exports nothing that a run can use`);
    known = add(known, file, found);
  }
  const journeys = known.workloads.flatMap((workload) => workload.journeys ?? []);
  if (journeys.length === 0) return known;
  if (known.workloads.some(({ name }) => name === allJourneys))
    throw unusable(`the name ${allJourneys} is taken by the workload that mixes all journeys`);
  const mixed = workloadOf(
    allJourneys,
    `All journeys, mixed: ${journeys.map(({ name }) => name).join(', ')}.`,
    journeys,
  );
  return { ...known, workloads: [...known.workloads, mixed] };
}

async function read(file: string, { packageModules }: Registry): Promise<Readonly<Record<string, unknown>>> {
  if (!existsSync(file)) throw unusable(`there is no ${file}`);
  try {
    return await loadExports(file, packageModules);
  } catch (cause) {
    throw unusable(`${file} could not be loaded: ${whyUnloaded(cause)}`, cause);
  }
}

type Definition = Journey | Workload | Checker | Nemesis;

function definitionsIn(exported: Readonly<Record<string, unknown>>): readonly Definition[] {
  return [...new Set(Object.values(exported))].filter((value): value is Definition => kindOf(value) !== undefined);
}

function add(registry: Registry, file: string, definitions: readonly Definition[]): Registry {
  let known = registry;
  for (const definition of definitions) {
    const kind = kindOf(definition) as DefinitionKind;
    const property = properties[kind];
    const present: readonly Definition[] = known[property];
    if (present.some(({ name }) => name === definition.name))
      throw unusable(
        `${file} defines a ${kind} ${definition.name}, but there is ${kind === 'journey' ? 'a workload' : 'one'} of that name already`,
      );
    known = { ...known, [property]: [...present, kind === 'journey' ? asWorkload(definition as Journey) : definition] };
  }
  return known;
}

function asWorkload(journey: Journey): Workload {
  return workloadOf(journey.name, journey.description ?? `The journey ${journey.name}.`, [outlineOf(journey)]);
}

function unusable(happened: string, cause?: unknown): UsageError {
  return new UsageError(
    {
      code: 'definitions-unreadable',
      happened,
      expected:
        'a file that exports what defineJourney, defineWorkload, defineChecker or defineNemesis returned, each under a name of its own',
      advice: missingPackage(cause) ?? 'docs/guides/extend.md, which shows one of each',
    },
    { cause },
  );
}
