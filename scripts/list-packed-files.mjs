// Writes `dist/.npmignore`, so that `npm pack` takes only the bundles, and the declarations that the exports need.
// `dist/` also holds every compiled file, and chunks of earlier builds that a running command may still load.
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';

export function listPackedFiles(root, bundles) {
  const read = (file) => readFileSync(path.join(root, file), 'utf8');
  const entries = Object.values(JSON.parse(read('package.json')).exports);
  const declarations = new Set(entries.map(({ types }) => path.posix.normalize(types)));
  // The loop also visits what it adds.
  for (const file of declarations) {
    const code = read(file).replaceAll(/^ *\/\*.*?\*\//gms, '');
    for (const [, imported] of code.matchAll(/(?:from |import[ (])['"](\.[^'"]+)\.[jt]s['"]/g))
      declarations.add(path.posix.join(file, '..', `${imported}.d.ts`));
  }
  const packed = [...bundles, ...declarations, 'dist/**/*.cjs', 'dist/reports/client/*'];
  const lines = ['*.*', ...packed.map((file) => file.replace(/^dist/, '!'))];
  writeFileSync(path.join(root, 'dist/.npmignore'), `${lines.join('\n')}\n`);
}
