/**
 * What tests need besides Node.js. A test that lacks something is skipped, and the last lines of the output say how to
 * get it.
 */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { note } from './notes.ts';

/**
 * Skips `tests` for lack of something that can be installed. CI installs everything, so with `CI_REQUIRE_ALL=1` this
 * throws instead.
 */
export function lacking(tests: string, advice: string): false {
  if (process.env['CI_REQUIRE_ALL'] === '1') throw new Error(`CI_REQUIRE_ALL=1, but ${tests} can't run: ${advice}`);
  return impossible(tests, advice);
}

/** Skips `tests` for a reason that no installation removes, such as a kernel's rule. */
export function impossible(tests: string, reason: string): false {
  note('Skipped', `${tests}: ${reason}`);
  return false;
}

/** `debianPackage` is for the advice. */
export function hasProgram(program: string, debianPackage = program): boolean {
  const found = spawnSync('sh', ['-c', 'command -v "$1"', 'sh', program]).status === 0;
  return found || lacking(`tests with ${program}`, `apt-get install ${debianPackage}`);
}

/** `pipPackage` is for the advice. */
export function hasPythonModule(module: string, pipPackage = module): boolean {
  const found = spawnSync('python3', ['-c', `import ${module}`]).status === 0;
  return found || lacking(`tests with ${pipPackage}`, `pip install ${pipPackage}`);
}

/** Debian's Python can make a virtual environment only with a further package. */
export function hasPythonVenv(): boolean {
  const found = spawnSync('/usr/bin/python3', ['-c', 'import ensurepip']).status === 0;
  return found || lacking('tests with pinned Python packages', 'apt-get install python3-venv');
}

const shared = fileURLToPath(new URL('../../../shared', import.meta.url));

/** Inputs with known answers. They are not part of this project, but lie beside it. */
export const sharedData = {
  corpora: process.env['SEAMPROOF_CORPORA'] ?? path.join(shared, 'corpora'),
  cases: process.env['SEAMPROOF_CASES'] ?? path.join(shared, 'cases'),
} as const;

/**
 * A fresh clone has no shared data, and passes. Where there is some, a missing `file` must not skip tests unnoticed.
 */
export function hasSharedData(collection: keyof typeof sharedData, file: string): boolean {
  if (existsSync(path.join(sharedData[collection], file))) return true;
  const tests = `tests with the ${collection}`;
  const advice = `put them in ../shared/${collection}, or set SEAMPROOF_${collection.toUpperCase()}`;
  return existsSync(shared) || existsSync(sharedData[collection])
    ? lacking(tests, `${file} is missing; ${advice}`)
    : impossible(tests, advice);
}
