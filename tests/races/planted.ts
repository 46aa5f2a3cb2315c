/** Makes a project of the service in `planted/` and the journeys for it. */
import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';

export const plantedRaces = ['signup', 'seat', 'deposit', 'cancel', 'oncall', 'coupon', 'pay', 'job'] as const;

const root = path.resolve(import.meta.dirname, '../..');

/** Copies the service into a new folder in `parent`. Returns the file of a target with these journeys. */
export function plantedTarget(parent: string, journeys: readonly string[]): string {
  const [source, folder] = [path.join(import.meta.dirname, 'planted'), mkdtempSync(path.join(parent, 'planted-'))];
  for (const file of readdirSync(source)) copyFileSync(path.join(source, file), path.join(folder, file));
  copyFileSync(path.join(import.meta.dirname, 'journeys.ts'), path.join(folder, 'journeys.ts'));
  const modules = path.join(folder, 'node_modules');
  mkdirSync(modules);
  symlinkSync(root, path.join(modules, 'seamproof'));
  for (const name of ['ioredis', 'pg']) symlinkSync(path.join(root, 'node_modules', name), path.join(modules, name));
  const target = path.join(folder, 'chosen.ts');
  writeFileSync(
    target,
    `export { default } from './target.ts';\nexport { ${journeys.join(', ')} } from './journeys.ts';\n`,
  );
  return target;
}
