// Runs the check that everything released still works: commands, flags, names, exports, programs and stored runs. It
// lives beside the project, in ../shared/released, so that no change of the project can change what it is checked
// against.
// Try it: npm run build && node scripts/check-released.mjs
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import path from 'node:path';

const root = path.resolve(import.meta.dirname, '..');
const check = path.resolve(root, '../shared/released/check.mjs');

if (existsSync(check)) {
  process.exitCode = spawnSync(process.execPath, [check, root], { stdio: 'inherit' }).status ?? 1;
} else {
  // A fresh clone has no ../shared, and passes. Where there is one, the check must not be left out unnoticed.
  const required = existsSync(path.resolve(root, '../shared'));
  console.error(
    `${required ? 'FAILED' : 'Skipped'} the check of released promises: there is no ../shared/released/check.mjs`,
  );
  process.exitCode = required ? 1 : 0;
}
