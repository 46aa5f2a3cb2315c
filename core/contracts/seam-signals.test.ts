import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { seamSignals } from './seam-signals.ts';

it.each(seamSignals)('docs/examples/pipeline.md explains $name as a $kind', ({ name, kind }) => {
  const page = readFileSync(new URL('../../docs/examples/pipeline.md', import.meta.url), 'utf8');
  const row = page.split('\n').find((line) => line.startsWith('|') && line.includes(`\`${name}\``)) ?? '';
  expect(row.split('|')[2]?.trim()).toBe(kind);
});
