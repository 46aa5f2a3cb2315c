import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { readTransactions } from '../../core/formats/transactions/index.ts';
import { hasSharedData, sharedData } from '../../tests/test-support/needs.ts';
import { limits } from '../linearizable/test-support/budgets.ts';
import { checkIsolation } from './check.ts';
import type { Level } from './levels.ts';

const corpora = path.join(sharedData.corpora, 'transactions');
const present = hasSharedData('corpora', 'transactions/elle/verdicts.json');

interface Expected {
  readonly model: string;
  readonly format: string;
  readonly levels: Readonly<Record<Level, boolean | null>>;
  readonly anomalies: readonly string[] | null;
}

/** Judged as a whole, by other checkers. */
const otherModels = ['bank', 'set'];
const otherNames: Readonly<Record<string, string>> = {
  'long-fork': 'G-nonadjacent',
  'non-repeatable-read': 'G-single',
};

describe.runIf(present)('known histories of transactions get their levels and anomalies', () => {
  it.each([
    ['elle', 32],
    ['elle-cli', 4],
    ['awdit', 14],
    ['isovista', 18],
  ])('from %s', async (folder, count) => {
    const verdicts = JSON.parse(readFileSync(path.join(corpora, folder, 'verdicts.json'), 'utf8')) as Record<
      string,
      Expected
    >;
    const judged = Object.entries(verdicts).filter(([, { model }]) => !otherModels.includes(model));
    expect(judged.length).toBeGreaterThanOrEqual(count);
    for (const [file, expected] of judged) {
      const model = expected.model === 'list-append' ? 'list-append' : 'rw-register';
      const { table, format } = await readTransactions(path.join(corpora, folder, file), { model });
      const { levels, anomalies } = checkIsolation(table, { limits });
      const known = Object.entries(expected.levels).filter(([, holds]) => holds !== null) as [Level, boolean][];
      const found = Object.fromEntries(known.map(([level]) => [level, levels[level].state]));
      expect(found, file).toEqual(
        Object.fromEntries(known.map(([level, holds]) => [level, holds ? 'holds' : 'broken'])),
      );
      const names = anomalies.map(({ name }) => name);
      for (const name of expected.anomalies ?? []) expect(names, file).toContain(otherNames[name] ?? name);
      expect(expected.format.startsWith(format), `${file} is ${format}`).toBe(true);
    }
  });
});
