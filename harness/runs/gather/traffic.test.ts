import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it } from 'vitest';
import { registry } from '../../registry.ts';
import { readTraffic } from './traffic.ts';

it('keeps only the records that some checker reads, such as withdrawn orders and copies that a fault delivered', async () => {
  const directory = mkdtempSync(path.join(tmpdir(), 'collect-'));
  const copy = ['duplicated', 'copy'];
  const records = [
    { id: 0, kind: 'withdrawal', faults: [] },
    { id: 1, idempotencyKey: 'order-1', faults: copy },
    { id: 2, idempotencyKey: 'order-1', faults: [] },
    { id: 3, kind: 'replica-read', faults: [] },
    { id: 4, kind: 'effect', faults: [] },
  ];
  try {
    const file = path.join(directory, 'traffic.jsonl');
    writeFileSync(file, records.map((record) => `${JSON.stringify(record)}\n`).join(''));
    expect((await readTraffic(file, registry, { nodes: [] })).map(({ id }) => id)).toEqual([0, 1, 4]);
  } finally {
    rmSync(directory, { recursive: true });
  }
});
