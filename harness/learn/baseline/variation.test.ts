import { expect, it } from 'vitest';
import { Masks } from '../effects/masks.ts';
import type { FaultFreeRuns } from './clean-run.ts';
import { whyUnrepeatable } from './variation.ts';

it('says that a mail comes twice in only some fault-free runs', () => {
  const mail = { table: 'smtp/mails', kind: 'mail', is: 'added', key: '', cells: new Map([['to', 'ann']]) };
  const plain = [[mail, mail], [mail], [mail]].map((changes) => ({ changes }));
  const runs = { name: 'book', warmUp: plain[0], plain } as unknown as FaultFreeRuns;
  expect(whyUnrepeatable(runs, new Masks(() => false), [mail.table])).toContain(
    'smtp/mails to=ann twice in one run, and once in another',
  );
});
