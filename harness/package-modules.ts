/** What users' files import of this package. They stand above all its folders, so the loader is given this list. */
import type { PackageModules } from './user-code/index.ts';

const extension = import.meta.url.endsWith('.ts') ? 'ts' : 'js';
const urlOf = (name: string): string => new URL(`./api/exports/${name}.${extension}`, import.meta.url).href;

export const packageModules: PackageModules = {
  seamproof: urlOf('index'),
  'seamproof/config': urlOf('config'),
  'seamproof/target': urlOf('target'),
};
