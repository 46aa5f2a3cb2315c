import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it } from 'vitest';
import { readSignals } from './signals.ts';

it('returns every sample as it was written, whichever scrape and series it belongs to', async () => {
  const directory = mkdtempSync(path.join(tmpdir(), 'signals-'));
  const buckets = ['0.5', '+Inf'].map((le) => ({ name: 'wait_seconds_bucket', labels: { le } }));
  const scrape = (time: number, node: string) =>
    [{ name: 'up' }, ...buckets].map((series, value) => ({ time, answeredAt: time + 5, node, ...series, value }));
  const samples = [
    ...scrape(1, 'a'),
    ...scrape(1, 'b'),
    { time: 3, answeredAt: 9, node: 'a', name: 'up' },
    ...scrape(3, 'b'),
    ...scrape(7, 'a'),
  ];
  try {
    const file = path.join(directory, 'signals.jsonl');
    writeFileSync(file, samples.map((sample) => `${JSON.stringify(sample)}\n`).join(''));
    const read = await readSignals(file);
    expect(
      read.map(({ time, answeredAt, node, name, labels, value }) => ({ time, answeredAt, node, name, labels, value })),
    ).toEqual(samples);
  } finally {
    rmSync(directory, { recursive: true });
  }
});
