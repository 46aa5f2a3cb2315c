/**
 * Decides which files are effects: those that every fault-free run of a journey adds. They are known by a *pattern*,
 * which is their path with `*` for each part that is new each time, as in `avatars/*.png`. A log or a database file
 * only grows, and a journal or the segment of an index is removed again. So none of them has a pattern that counts.
 */
import type { Change } from '../../../checkers/effects/index.ts';

/** What the runs of one journey have shown. */
interface Layout {
  /** The parts of paths that all runs have. */
  readonly usual: ReadonlySet<string>;
  /** By table and pattern: whether the sizes were the same in all runs. */
  readonly patterns: ReadonlyMap<string, boolean>;
}

/** Two runs agree too easily by chance. */
const runsLeast = 3;
/** A date is equal in three runs, and so may be a short prefix of a hash. */
const mayChange = /\d|^.{1,2}$/;
const extension = /(?<=.)\.[a-z][a-z\d]{0,4}$/i;

export class SteadyFiles {
  readonly layouts = new Set<Layout>();

  /** `runs`: what the same journey has changed in the end. */
  learn(runs: readonly (readonly Change[])[]): void {
    if (runs.length < runsLeast) return;
    const files = runs.map((changes) => changes.filter(({ kind }) => kind === 'file'));
    const added = files.map((changes) => changes.filter(({ is }) => is === 'added'));
    const [first = new Set<string>(), ...others] = added.map((changes) => new Set(changes.flatMap(placedPartsOf)));
    const usual = new Set([...first].filter((part) => others.every((parts) => parts.has(part))));
    const idOf = (file: Change): string => `${file.table} ${patternOf(file, usual)}`;
    const reworked = new Set(files.flat().flatMap((file) => (file.is === 'added' ? [] : idOf(file))));
    const byPattern = added.map((changes) => Map.groupBy(changes, idOf));
    const patterns = new Map<string, boolean>();
    for (const [id, { length }] of byPattern[0] ?? []) {
      const sizes = byPattern.map((run) => (run.get(id) ?? []).map(({ cells }) => cells.get('size')).sort());
      if (reworked.has(id) || sizes.some((ofRun) => ofRun.length !== length)) continue;
      patterns.set(id, new Set(sizes.map(String)).size === 1);
    }
    this.layouts.add({ usual, patterns });
  }

  /** With patterns for the paths of files, and without the files that have none. */
  among(changes: readonly Change[]): readonly Change[] {
    return changes.flatMap((change) => (change.kind === 'file' ? (this.#asEffect(change) ?? []) : change));
  }

  #asEffect(file: Change): Change | undefined {
    // No fault-free run removes a file that counts. A late clean-up that does has lost an upload.
    if (file.is === 'changed') return undefined;
    for (const { usual, patterns } of this.layouts) {
      const path = patternOf(file, usual);
      const hasSize = patterns.get(`${file.table} ${path}`);
      if (hasSize === undefined) continue;
      const cells = new Map([['path', path]]);
      if (hasSize) cells.set('size', file.cells.get('size') ?? '');
      return { ...file, cells };
    }
    return undefined;
  }
}

/** Its key begins with its node. */
const partsOf = ({ key }: Change): readonly string[] => key.split('/').slice(1);

const placed = ({ table }: Change, part: string, depth: number): string => `${table} ${depth} ${part}`;

const placedPartsOf = (file: Change): readonly string[] => partsOf(file).map((part, at) => placed(file, part, at));

function patternOf(file: Change, usual: ReadonlySet<string>): string {
  const parts = partsOf(file).map((part, depth) => {
    const [ending = ''] = extension.exec(part) ?? [];
    const stem = part.slice(0, part.length - ending.length);
    return usual.has(placed(file, part, depth)) && !mayChange.test(stem) ? part : `*${ending}`;
  });
  return parts.join('/');
}
