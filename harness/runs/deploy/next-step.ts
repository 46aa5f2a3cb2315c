/** What to do about a node that didn't start, by the error that it has printed. */
import { existsSync } from 'node:fs';

const missingPackage =
  /Cannot find package|Cannot find module '[^./]|No module named|GemNotFound|cannot load such file|vendor\/autoload\.php/;
const missingFile = /Cannot find module|can't open file|: (?:command )?not found$|No such file or directory|ENOENT/m;
const missingTable = /relation \S+ does not exist|Table \S+ doesn't exist|no such table/;

export const lacksTables = (output: string): boolean => missingTable.test(output);

/** `isProcessOfImage`: it runs on this machine, although its service has an image. */
export function nextStepFor(role: string, output: string, isProcessOfImage: boolean): string | undefined {
  const otherwise = isProcessOfImage ? ' on this machine, or add --driver docker' : '';
  const isOfPython = /No module named|: (?:command )?not found$/m.test(output);
  if (isOfPython && process.env['VIRTUAL_ENV'] === undefined && existsSync('.venv/bin/activate'))
    return `activate your virtual environment first: . .venv/bin/activate; or install what ${role} is missing${otherwise}`;
  if (missingPackage.test(output)) return `install the packages of ${role}${otherwise}`;
  if (lacksTables(output)) return `run the migrations before ${role} starts, because a run's stores begin empty`;
  return missingFile.test(output) ? `build or install what ${role} is missing${otherwise}` : undefined;
}
