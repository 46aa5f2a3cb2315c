import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { ResolvedConfig } from '../../config/index.ts';
import type { Target } from '../target.ts';
import { refuseUnfenced } from './fence.ts';
import { application } from './index.ts';

// What listens on this machine must not decide the test.
vi.mock(import('../../../core/util/ports.ts'), async (real) => ({ ...(await real()), isAnswered: async () => false }));

it.each([
  ['cd ../backend && serve', '../backend/db.sqlite3 is a'],
  ['SHOP_DB=ROOT/backend/db.sqlite3 serve', 'SHOP_DB names the database'],
])('refuses an unfenced run that leads to a database of SQLite: %s', async (command, reason) => {
  const root = mkdtempSync(path.join(tmpdir(), 'seamproof-fence-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const name of ['frontend', 'backend']) mkdirSync(path.join(root, name));
  writeFileSync(path.join(root, 'backend/db.sqlite3'), 'SQLite format 3'.padEnd(512, '\0'));
  const start = command.replace('ROOT', root);
  const target = { ...application(path.join(root, 'frontend'), { start }), nodes: () => [] };
  const config = { driver: 'local', network: 'shared', runsDirectory: path.join(root, 'runs') } as ResolvedConfig;
  await expect(refuseUnfenced(target as unknown as Target, config)).rejects.toThrow(reason);
});
