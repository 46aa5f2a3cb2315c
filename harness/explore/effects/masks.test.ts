import { describe, expect, it } from 'vitest';
import type { Change } from '../model/change.ts';
import { lineOf } from '../model/lines.ts';
import { Masks } from './masks.ts';

const added = (table: string, cells: Record<string, string> = {}, key = table): Change => ({
  table,
  key,
  kind: 'rows',
  is: 'added',
  cells: new Map(Object.entries(cells)),
});
const effectsOf = (changes: Change[], comparesLibraries = false) =>
  new Masks(() => false, comparesLibraries).effectsOf(changes).map((effect) => `${effect.kind}: ${lineOf(effect)}`);

describe('of a well-known job queue', () => {
  const done = added('pgboss.job', { name: 'mail', state: 'completed', retry_count: '1' });

  it('only the state of each job is compared, and jobs that are done count once', () => {
    const waiting = added('db/procrastinate_jobs', { status: 'doing', attempts: '2' });
    expect(effectsOf([done, done, waiting, added('procrastinate_events'), added('redis/bull:mail:id')])).toEqual([
      'topic: pgboss.job name=mail state=completed',
      'queue: db/procrastinate_jobs status=doing',
    ]);
  });

  it('all is compared if the user asks for that', () =>
    expect(effectsOf([done], true)).toEqual(['rows: pgboss.job name=mail retry_count=1 state=completed']));

  it.each(['jobs', 'redis/pitbull:sales', 'river_levels', 'my_pgboss.job'])('%s is no table', (table) =>
    expect(effectsOf([added(table)])).toEqual([`rows: ${table}`]),
  );
});

it('a value that only a failure writes is an id if it equals the key of a new row', () => {
  const parked = added('parked', { invite: '7', tries: '3' });
  expect(effectsOf([added('invites', {}, '["7"]'), parked]).at(-1)).toBe('rows: parked invite=* tries=3');
});
