/** `--changed`: assigns the changed files to requests, by their stacks and by the files that import them. */
import { clients } from '../../../../nemesis/index.ts';
import type { SeenSeam } from './seams.ts';
import { stepsIn } from './steps.ts';

export interface ChangedFiles {
  /** As stacks name them. */
  readonly files: readonly string[];
  /** Those of them that are gone. */
  readonly deleted?: readonly string[];
  /** By file of the repository: those that import it. */
  readonly importers?: ReadonlyMap<string, readonly string[]>;
}

export interface Assignment {
  /** Changed code may run before this request, or after it has failed. */
  reaches(seam: SeenSeam): boolean;
  /** A service may depend on these, in any step. */
  readonly unassigned: readonly string[];
}

const prose =
  /\.(?:md|rst|adoc|png|jpe?g|gif|svg|ico|webp|css)$|(?:^|\/)(?:(?:README|LICEN[SC]E|NOTICE|NOTES|AUTHORS|CHANGELOG|CODEOWNERS)(?:\.txt)?|\.git\w+|\.editorconfig)$|^(?:\.\.\/)*(?:\.github\/|docs?\/.*\.(?:txt|mdx|html)$)/;
const test = /\.(?:test|spec)\.\w+$|_(?:test|spec)\.(?:py|go|rb)$|(?:^|\/)(?:test_\w+|conftest)\.py$/;
const script = /\.(?:[cm]?[jt]sx?|py)$/;
/** Another process runs these before the services start. */
const setUp = /migrat|alembic|schema|seed|config|setup|prepare|(?:^|\/)(?:db|init)/i;

/** `journeys`: the seams of each. `modules`: what the services have loaded. */
export function assign(
  { files, deleted, importers }: ChangedFiles,
  journeys: readonly (readonly SeenSeam[])[],
  modules: Iterable<string> = [],
): Assignment {
  const stacks = new Set(journeys.flat().flatMap((seam) => seam.files ?? []));
  function withImporters(some: readonly string[], endsAt?: ReadonlySet<string>): ReadonlySet<string> {
    const found = new Set(some);
    for (const file of found) if (!endsAt?.has(file)) for (const one of importers?.get(file) ?? []) found.add(one);
    return found;
  }
  const [nearest, all] = [withImporters(files, stacks), withImporters(files)];
  const routers = routersIn(journeys);
  // A router imports every handler, so each change would need the whole plan. It counts only for its own requests.
  const counts = (file: string, seam: SeenSeam): boolean =>
    nearest.has(file) || (all.has(file) && (!routers.has(file) || file === (seam.sites?.[0]?.file ?? seam.files?.[0])));
  const mayBeLoaded = loadedAmong(modules, journeys.flat());
  const isUnloaded = (file: string): boolean =>
    script.test(file) && !setUp.test(file) && !deleted?.includes(file) && !mayBeLoaded(file);
  const isInert = (file: string): boolean => prose.test(file) || test.test(file) || isUnloaded(file);
  return {
    reaches: (seam) => seam.files?.some((file) => counts(file, seam)) === true,
    unassigned: files.filter((file) => {
      const users = [...withImporters([file])];
      return !users.some((one) => stacks.has(one)) && !users.every(isInert);
    }),
  };
}

/** Compares only names, because a container or a compiler gives a file another folder and extension. */
function loadedAmong(modules: Iterable<string>, seams: readonly SeenSeam[]): (file: string) => boolean {
  const nameOf = (file: string): string => file.replace(/^.*\//, '').replace(script, '');
  const names = new Set([...modules].map(nameOf));
  const isListed = (file: string): boolean => names.has(nameOf(file));
  const hooked = new Set(seams.flatMap(({ from, files = [] }) => (files.length > 0 ? from : [])));
  // A service without a hook lists nothing, and a bundle hides its sources.
  const isComplete =
    hooked.size > 0 &&
    seams.every(({ from, files = [] }) => from === clients || (hooked.has(from) && files.every(isListed)));
  return (file) => !isComplete || isListed(file);
}

/** The files that are on a stack of each of the customer's steps. */
function routersIn(journeys: readonly (readonly SeenSeam[])[]): ReadonlySet<string> {
  const [first = [], ...others] = journeys
    .flatMap((seams) => [...stepsIn(seams)])
    .map(([head, members]) => (head.from === clients ? members.flatMap((seam) => seam.files ?? []) : []))
    .filter(({ length }) => length > 0);
  return new Set(first.filter((file) => others.every((step) => step.includes(file))));
}
