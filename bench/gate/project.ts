/** The marketplace as a team's repository, and the pull requests that come to it. */
import { execFileSync } from 'node:child_process';
import { chmodSync, cpSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

export const command = ['python3', '-B', '-m', 'pytest', '-q', '-p', 'no:cacheprovider'];

/** Each replaces a text in a file, or adds the file. */
export const changes = {
  // The wallet is debited apart from the order's transaction.
  'a handler': [
    'routes/orders.mjs',
    /await db\.query\(('UPDATE wallets.*)\);/,
    'await transaction((other) => other.query($1));',
  ],
  'a catch block': ['routes/refunds.mjs', '    });\n  },', '    }).catch(console.error);\n  },'],
  'a migration': ['migrations/002-faster.sql', '', 'ALTER TABLE donations DROP CONSTRAINT donations_key_key;\n'],
  harmless: ['routes/tips.mjs', 'rowCount === 0', '!rowCount'],
} as const;

/** Returns its folder, which is the caller's to remove. The branch `main` has the correct code. */
export function makeProject(change?: keyof typeof changes): string {
  const folder = mkdtempSync(path.join(tmpdir(), 'seamproof-market-'));
  // Under root, services run as another user.
  chmodSync(folder, 0o755);
  cpSync(new URL('market', import.meta.url), folder, { recursive: true });
  symlinkSync(new URL('../../node_modules', import.meta.url), path.join(folder, 'node_modules'));
  const author = ['-c', 'user.name=Ann', '-c', 'user.email=ann@team.example'];
  for (const words of [
    ['init', '-b', 'main'],
    ['add', '.'],
    ['commit', '-m', 'Begin'],
  ])
    execFileSync('git', [...author, ...words], { cwd: folder, stdio: 'ignore' });
  if (change !== undefined) {
    const [name, from, to] = changes[change];
    const file = path.join(folder, name);
    writeFileSync(file, from === '' ? to : readFileSync(file, 'utf8').replace(from, to));
  }
  return folder;
}
