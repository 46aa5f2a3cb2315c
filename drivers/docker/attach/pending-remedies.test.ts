import { describe, expect, it } from 'vitest';
import type { JournalEntry } from '../../journal.ts';
import { PendingRemedies, remediesSchema, stillNeeded } from './pending-remedies.ts';

function open() {
  const entries: JournalEntry[] = [];
  const pending = new PendingRemedies({ runId: 'a run', append: (entry) => void entries.push(entry) });
  for (const node of ['a', 'b']) pending.addContainer({ engine: 'unix:///engine', container: `id of ${node}`, node });
  /** What `harness recover` would have to do now. */
  const needed = () =>
    stillNeeded(entries.flatMap((entry) => (entry.entry === 'made' ? [remediesSchema.parse(entry.thing)] : []))).map(
      ({ node, remedies }) => `${node}: ${remedies.join(', ')}`,
    );
  return { pending, entries, needed };
}

describe('a remedy', () => {
  it('is pending in the journal until it is removed', () => {
    const { pending, needed } = open();
    pending.add('a', 'resume');
    pending.add('b', 'open-network');
    pending.add('a', 'start');
    expect(needed()).toEqual(['a: resume, start', 'b: open-network']);
    pending.remove('a', 'start', 'resume');
    expect(needed()).toEqual(['b: open-network']);
  });

  it('is written into the journal once, and removing one that was never added writes nothing', () => {
    const { pending, entries } = open();
    pending.remove('a', 'start');
    expect(entries).toEqual([]);
    pending.add('a', 'start');
    pending.add('a', 'start');
    expect(entries).toHaveLength(1);
  });
});
