/** The words that customers write to each column. Another one, such as `kind=startup`, sets a row apart from theirs. */
import type { Change, Runs } from '../../../checkers/effects/index.ts';

type Cell = readonly [column: string, value: string];

const wordsIn = ({ cells }: Change): readonly Cell[] => [...cells].filter(([, value]) => /^[a-z_.-]+$/i.test(value));

const keyOf = ({ table }: Change, [column, value]: Cell): string => `${table}.${column}=${value}`;

export class Words {
  readonly written = new Set<string>();
  readonly #isMasked: (name: string) => boolean;

  /** `isMasked` takes a `table.column`. */
  constructor(isMasked: (name: string) => boolean) {
    this.#isMasked = isMasked;
  }

  learn(runs: Runs): void {
    for (const row of runs.flat()) for (const cell of wordsIn(row)) this.written.add(keyOf(row, cell));
  }

  unusualIn(row: Change): readonly Cell[] {
    return wordsIn(row)
      .filter((cell) => !this.written.has(keyOf(row, cell)))
      .filter(([column]) => !this.#isMasked(`${row.table}.${column}`));
  }
}
