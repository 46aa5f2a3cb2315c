/** What `exploration.json` of format 1 may lack. */
import type { Ending, Exploration, Harmed, Trial } from '../../../core/evidence/exploration.ts';
import { defined } from '../../../core/util/defined.ts';
import { isPayment } from '../../../reports/findings/index.ts';

/** Before there was `leftOutBy`, only these words told it. */
const leftOutWords: ReadonlyMap<unknown, NonNullable<Trial['leftOutBy']>> = new Map([
  ['it belongs to another shard', 'shard'],
  ['left out by --only', 'flag'],
  ['left out by --skip', 'flag'],
  ['left out without --crash-points', 'flag'],
]);

export const migratedExploration = (stored: Exploration): Exploration => ({
  ...stored,
  trials: stored.trials.map((trial) => ({ ...defined({ leftOutBy: leftOutWords.get(trial.why) }), ...trial })),
  endings: stored.endings.map(migratedEnding),
});

/** Before endings had a `fix`, they didn't say what is harmed. Their lines tell nearly as much. */
export function migratedEnding(stored: Ending): Ending {
  const { fix, brief, summary } = stored;
  if (fix !== undefined) return stored;
  const movesMoney = brief?.outside.some((table) => isPayment(table) && summary.includes(table));
  return { ...(movesMoney && { harm: 'money' }), ...defined({ harmed: harmedIn(stored) }), ...stored };
}

function harmedIn({ kind, brief, with: more = [], without = [] }: Ending): Harmed | undefined {
  const is = kind === 'doubled' ? 'doubled' : without.length > 0 ? 'missing' : 'different';
  const tables = (is === 'missing' ? without : more).map((line) => line.split(' ', 1).join());
  const table = tables.find((one) => brief?.outside.includes(one)) ?? tables[0];
  if (table === undefined) return undefined;
  return table.endsWith('/mails') ? { table, is, of: 'mail', isNotification: true } : { table, is, of: 'other' };
}
