/** The packages that a service pins in its `pinned.json` or `requirements.txt`. Each list is installed only once. */
import { createHash } from 'node:crypto';
import { copyFileSync, existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { execa } from 'execa';

const cache = path.resolve(import.meta.dirname, '../../../node_modules/.cache/explore-cases');

const managers = [
  {
    // Under its usual name, it would keep TypeScript from resolving `seamproof` in the target beside it.
    list: 'pinned.json',
    makes: 'node_modules',
    script: 'mv pinned.json package.json && npm install --prefix . --ignore-scripts --no-audit --no-fund',
  },
  {
    list: 'requirements.txt',
    makes: '.venv',
    // The system's Python, because nodes may run as nobody, who can't read one in a home.
    script: '/usr/bin/python3 -m venv .venv && .venv/bin/pip install --quiet --requirement requirements.txt',
  },
];

/** Returns the folder in which `script` has installed `list`. */
async function installed(list: string, script: string): Promise<string> {
  const folder = path.join(cache, createHash('sha256').update(readFileSync(list)).digest('hex').slice(0, 16));
  // A virtual environment can't be renamed when it is complete, so a file tells it from an interrupted one.
  const done = path.join(folder, 'done');
  if (existsSync(done)) return folder;
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  copyFileSync(list, path.join(folder, path.basename(list)));
  await execa('sh', ['-c', script], { cwd: folder });
  writeFileSync(done, '');
  return folder;
}

export async function linkPinnedPackages(project: string): Promise<void> {
  for (const { list, makes, script } of managers) {
    if (!existsSync(path.join(project, list))) continue;
    const folder = await installed(path.join(project, list), script);
    symlinkSync(path.join(folder, makes), path.join(project, makes));
  }
}
