/** The manual's table of protocols and failures is made from the registry. `--update` writes it. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import type { FaultAction } from '../core/contracts/links.ts';
import { registry } from './registry.ts';

const page = fileURLToPath(new URL('../docs/reference/protocols.md', import.meta.url));

/** Each with the actions of which it needs one. */
const failures: Readonly<Record<string, readonly FaultAction['does'][]>> = {
  '`lost-response`': ['lose-response'],
  '`lost-request`': ['refuse'],
  '`crash-point`': ['hold'],
  'an error': ['answer', 'fail'],
  '`duplicate`': ['repeat'],
  '`redelivery`': ['redeliver'],
};

it('says in the manual which failure works on which protocol', async () => {
  const row = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;
  // `tcp` stands for whichever protocol is recognised.
  const rows = registry.protocols
    .filter(({ standsForAny }) => standsForAny !== true)
    .map(({ name, actions }) =>
      row([
        `\`${name}\``,
        ...Object.values(failures).map((needed) =>
          needed.some((action) => actions.includes(action))
            ? 'yes'
            : needed.includes('lose-response')
              ? 'by turns'
              : '',
        ),
      ]),
    );
  const head = ['protocol', ...Object.keys(failures)];
  const table = [row(head), `|${'---|'.repeat(head.length)}`, ...rows].join('\n');
  const text = readFileSync(page, 'utf8');
  const old = /^\| protocol \| `lost-response`.*(?:\n\|.*)*/m;
  expect(text).toMatch(old);
  await expect(text.replace(old, table)).toMatchFileSnapshot(page);
});
