/** `--changed`: assigns the changed files to requests, by their stacks and by the files that import them. */
import { clients } from '../../nemesis/index.ts';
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

/** No service runs these files. */
const inert: readonly RegExp[] = [
  // Documentation and assets
  /\.(?:md|rst|adoc|png|jpe?g|gif|svg|ico|webp|css)$/,
  /(?:^|\/)(?:README|LICEN[SC]E|NOTICE|NOTES|AUTHORS|CHANGELOG|CODEOWNERS)(?:\.txt)?$/,
  /^(?:\.\.\/)*docs?\/.*\.(?:txt|mdx|html)$/,
  // Settings of the repository
  /(?:^|\/)(?:\.git\w+|\.editorconfig)$/,
  /^(?:\.\.\/)*\.github\//,
  // Tests
  /\.(?:test|spec)\.\w+$/,
  /_(?:test|spec)\.(?:py|go|rb)$/,
  /(?:^|\/)(?:test_\w+|conftest)\.py$/,
];
const script = /\.(?:[cm]?[jt]sx?|py)$/;
/** Another process runs these before the services start. */
const setUp = /migrat|alembic|schema|seed|config|setup|prepare|(?:^|\/)(?:db|init)/i;

/** The seams of each journey. */
type Journeys = readonly (readonly SeenSeam[])[];

/** `modules`: what the services have loaded. */
export function assign(change: ChangedFiles, journeys: Journeys, modules: Iterable<string> = []): Assignment {
  const seams = journeys.flat();
  const onStacks = new Set(seams.flatMap((seam) => seam.files ?? []));
  return {
    reaches: reachOf(change, onStacks, routersIn(journeys)),
    unassigned: unassignedIn(change, onStacks, loadedAmong(modules, seams)),
  };
}

/** A change reaches a request if its stack has a changed file, or a file that imports one. */
function reachOf(
  { files, importers }: ChangedFiles,
  onStacks: ReadonlySet<string>,
  routers: ReadonlySet<string>,
): Assignment['reaches'] {
  const nearest = withImporters(files, importers, onStacks);
  const dependents = withImporters(files, importers);
  return ({ files: stack = [], sites }) => {
    const sender = sites?.[0]?.file ?? stack[0];
    return stack.some((file) => {
      if (nearest.has(file)) return true;
      // A router imports every handler, so each change would need the whole plan. It counts only for its own requests.
      if (routers.has(file) && file !== sender) return false;
      return dependents.has(file);
    });
  };
}

/** The changed files that a service may run, although no stack has them or any of their importers. */
function unassignedIn(
  { files, deleted = [], importers }: ChangedFiles,
  onStacks: ReadonlySet<string>,
  mayBeLoaded: (file: string) => boolean,
): readonly string[] {
  const mayRun = (file: string): boolean => {
    if (inert.some((pattern) => pattern.test(file))) return false;
    const wouldBeListed = script.test(file) && !setUp.test(file) && !deleted.includes(file);
    return !wouldBeListed || mayBeLoaded(file);
  };
  return files.filter((file) => {
    const dependents = [...withImporters([file], importers)];
    return dependents.some(mayRun) && !dependents.some((one) => onStacks.has(one));
  });
}

/** A breadth-first search up the import graph. It doesn't go beyond the files in `stopAt`. */
function withImporters(
  files: readonly string[],
  importers: ChangedFiles['importers'],
  stopAt?: ReadonlySet<string>,
): ReadonlySet<string> {
  const found = new Set(files);
  for (const file of found) {
    if (stopAt?.has(file)) continue;
    for (const importer of importers?.get(file) ?? []) found.add(importer);
  }
  return found;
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
function routersIn(journeys: Journeys): ReadonlySet<string> {
  const [first = [], ...others] = journeys
    .flatMap((seams) => [...stepsIn(seams)])
    .map(([head, members]) => (head.from === clients ? members.flatMap((seam) => seam.files ?? []) : []))
    .filter(({ length }) => length > 0);
  return new Set(first.filter((file) => others.every((step) => step.includes(file))));
}
