/** Finds the invariants of a run. */
import path from 'node:path';
import { digestOf } from '../../../../checkers/effects/index.ts';
import { findInvariants, Invariants, readInvariants } from '../../../learn/index.ts';
import type { PreparedRun } from '../../../runs/index.ts';

/** Throws a `UsageError` if their file has a mistake. `digest`: of their queries. */
export function invariantsOf({ config, target }: PreparedRun): {
  readonly invariants?: Invariants;
  readonly digest?: string;
} {
  const beside = [...(target.project?.files ?? []), target.file ?? []].flat().map((file) => path.dirname(file));
  const file = config.invariants ?? findInvariants([...beside, '.']);
  if (file === undefined) return {};
  const queries = readInvariants(file);
  const routes = Object.entries(target.standIns ?? {}).map(([name, one]) => [name, Object.keys(one.routes)] as const);
  return {
    invariants: new Invariants(queries, new Map(routes)),
    digest: digestOf(queries.map(({ sql }) => sql).join()),
  };
}
