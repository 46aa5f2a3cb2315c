/** An object whose keys are ids, as in `acl: { jfDxyypFQ1: … }`, would give each customer columns of its own. */
import type { Change } from '../../../checkers/effects/index.ts';

/** For `acl.x.read` in `users`: `users`, `users.acl`, `users.acl.x` and `users.acl.x.read`. */
const pathsOf = (table: string, column: string): readonly string[] =>
  column.split('.').map((_, at, keys) => [table, ...keys.slice(0, at + 1)].join('\n'));

const parentOf = (path: string): string => path.slice(0, path.lastIndexOf('\n'));

export class IdKeys {
  /** By the path of the object: its other keys, which several runs have had. */
  readonly objects = new Map<string, readonly string[]>();

  /** `runs`: of one journey. Each must have a key there that no other has. */
  learn(runs: readonly (readonly Change[])[]): void {
    if (runs.length < 3) return;
    const byRun = runs.map(
      (changes) =>
        new Set(changes.flatMap(({ table, cells }) => [...cells.keys()].flatMap((column) => pathsOf(table, column)))),
    );
    const isOwn = (path: string): boolean => byRun.filter((paths) => paths.has(path)).length === 1;
    const [first = [], ...others] = byRun.map((paths) => [...paths].filter(isOwn).map(parentOf));
    for (const object of first.filter((one) => others.every((other) => other.includes(one)))) {
      const shared = byRun.flatMap((paths) => [...paths]).filter((path) => parentOf(path) === object && !isOwn(path));
      this.objects.set(object, [...new Set([...(this.objects.get(object) ?? []), ...shared])]);
    }
  }

  /** Two ids in one object stay two values. */
  masked(change: Change): Change {
    if (this.objects.size === 0) return change;
    const isId = (path: string): boolean => this.objects.get(parentOf(path))?.includes(path) === false;
    const values = new Map<string, string[]>();
    for (const [column, value] of change.cells) {
      const paths = pathsOf(change.table, column);
      const name = column
        .split('.')
        .map((key, at) => (isId(paths[at] ?? '') ? '*' : key))
        .join('.');
      values.set(name, [...(values.get(name) ?? []), value]);
    }
    const cells = new Map([...values].map(([column, all]) => [column, all.sort().join()]));
    // The values may be masked too.
    for (const [column, { length }] of values) if (length > 1) cells.set(`${column}.times`, String(length));
    return { ...change, cells };
  }
}
