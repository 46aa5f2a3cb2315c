/** Finds the providers that a service uses, by its variables and its packages. */

import path from 'node:path';
import { readOptionalFile } from '../../../../core/util/user-file.ts';
import { providers } from './index.ts';

const manifests = [
  'package.json',
  'requirements.txt',
  'requirements/base.txt',
  'pyproject.toml',
  'Pipfile',
  'Gemfile',
  'go.mod',
  'composer.json',
  'pom.xml',
];

function wordsIn(file: string): readonly string[] {
  // A mount may be a file, or a folder that only its service can read.
  const text = readOptionalFile(file, 'manifest').replace(/^[ \t]*(?:#|\/\/|"?description\b).*/gm, '');
  // A module of Go has its host before its name, and its version behind.
  return (text.toLowerCase().match(/[\w@/.-]+/g) ?? []).map((word) => word.replace(/^github\.com\/|\/v\d+$/g, ''));
}

/** By the name of each provider: the variable or the file that shows it. `folders`: where its source may be. */
export function providersInUse(variables: readonly string[], folders: readonly string[]): ReadonlyMap<string, string> {
  const files = manifests.map((file) => ({ file, words: folders.flatMap((one) => wordsIn(path.join(one, file))) }));
  const found = new Map<string, string>();
  for (const [name, { packages, keyVariables }] of Object.entries(providers)) {
    const sign =
      variables.find((one) => keyVariables.test(one)) ??
      // Many variables have the verb "resend" in their name, but every STRIPE_ is Stripe's.
      variables.find((one) => name === 'stripe' && /(?:^|_)STRIPE_/i.test(one)) ??
      files.find(({ words }) => packages.some((one) => words.includes(one)))?.file;
    if (sign !== undefined) found.set(name, sign);
  }
  return found;
}
