/** Reads from the log which crashes the faults have caused. */
import { checksOf, type Entry, entriesOf, type Log } from './log.ts';

/**
 * The nodes whose every crash has an error that came in two trials, or twice in one. The control without faults has
 * run, and has a doubt of its own if they crashed there too. So it no longer matters how long after a fault they ended.
 */
export function crashedByFaultsIn(log: Log): readonly string[] {
  if (checksOf(log, 'crash control').length === 0) return [];
  const all = entriesOf(log, 'crashed');
  const hasComeAgain = ({ crash }: Entry<'crashed'>): boolean =>
    crash.stack.length > 0 && all.filter((one) => one.trial !== undefined && one.crash.id === crash.id).length > 1;
  return [...Map.groupBy(all, ({ node }) => node)].flatMap(([node, own]) => (own.every(hasComeAgain) ? node : []));
}
