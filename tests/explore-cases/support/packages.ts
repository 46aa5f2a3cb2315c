/** The packages that a service pins in its `pinned.json` or `requirements.txt`. Each list is installed only once. */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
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
  mkdirSync(folder, { recursive: true });
  // A virtual environment can't be renamed when it is complete, so a file tells it from an interrupted one.
  const once = `test -e done || { find . -mindepth 1 -delete && cp "$0" . && ${script} && touch done; }`;
  // Test files run side by side.
  await execa('flock', [folder, 'sh', '-c', once, list], { cwd: folder });
  return folder;
}

export async function linkPinnedPackages(project: string): Promise<void> {
  for (const { list, makes, script } of managers) {
    if (!existsSync(path.join(project, list))) continue;
    const folder = await installed(path.join(project, list), script);
    symlinkSync(path.join(folder, makes), path.join(project, makes));
  }
}
