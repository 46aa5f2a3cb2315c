// Skips a build whose inputs and outputs are as the last one left them. It compares content, because a checkout or a
// copy changes the times of files.
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';

const inputFiles = ['package.json', 'package-lock.json', 'tsconfig.json', 'tsconfig.build.json'];
const inputFolders = [
  'checkers',
  'core',
  'drivers',
  'examples/reference',
  'harness',
  'nemesis',
  'proxy',
  'reports',
  'scripts',
  'target-pipeline',
];

/** @type {(root: string, folder: string) => string[]} */
function sourcesIn(root, folder) {
  if (!existsSync(path.join(root, folder))) return [];
  return readdirSync(path.join(root, folder), { withFileTypes: true })
    .filter(({ name }) => name !== 'test-support' && !name.endsWith('.test.ts'))
    .flatMap((entry) => (entry.isDirectory() ? sourcesIn(root, `${folder}/${entry.name}`) : `${folder}/${entry.name}`));
}

/** @type {(root: string, files: readonly string[]) => string} */
function digestOf(root, files) {
  const hash = createHash('sha256');
  for (const file of files.toSorted()) {
    if (!existsSync(path.join(root, file))) continue;
    const content = readFileSync(path.join(root, file));
    hash.update(`${file}\0${content.length}\0`).update(content);
  }
  return hash.digest('hex');
}

/** @type {(root: string) => string} */
const digestOfInputs = (root) =>
  digestOf(root, [...inputFiles, ...inputFolders.flatMap((folder) => sourcesIn(root, folder))]);

/** @type {(file: string) => { inputs: string, outputs: string, files: string[] } | undefined} */
function readStamp(file) {
  try {
    return JSON.parse(readFileSync(file, 'utf8'));
  } catch {
    // There was no build yet, or it was killed while it wrote the stamp.
    return undefined;
  }
}

/**
 * @param {string} root
 * @param {() => Promise<string[]>} build resolves with the files that it wrote, relative to `root`
 * @returns {Promise<void>}
 */
export async function buildUnlessCurrent(root, build) {
  const stampFile = path.join(root, 'dist/stamp.json');
  const stamp = readStamp(stampFile);
  const inputs = digestOfInputs(root);
  if (stamp?.inputs === inputs && stamp.outputs === digestOf(root, stamp.files)) return;
  const files = await build();
  // After an edit during the build, the outputs may hold either version.
  if (digestOfInputs(root) !== inputs) return;
  writeFileSync(stampFile, JSON.stringify({ inputs, outputs: digestOf(root, files), files }));
}
