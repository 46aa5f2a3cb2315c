/** The TypeScript in the manual compiles against the package's exports. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { generatedMark } from '../manual/markdown.ts';
import { root } from '../manual/program.ts';
import { typeErrorsIn } from '../manual/type-errors.ts';

const pages = ['README.md', ...readdirSync(path.join(root, 'docs'), { recursive: true }).map((name) => `docs/${name}`)]
  .filter((name) => name.endsWith('.md'))
  .map((name) => [name, readFileSync(path.join(root, name), 'utf8')] as const)
  .filter(([, text]) => !text.startsWith(generatedMark));

const mistakes = [
  "import { defineJourny } from 'seamproof';",
  "clientRol: 'api',",
  'await system.setled();',
  "import { compose } from 'seamproof'; refused('taken');",
];

let errors: readonly string[];
beforeAll(() => {
  const wrong = mistakes.map((line) => `\`\`\`ts\n${line}\n\`\`\`\n`).join('');
  errors = typeErrorsIn(new Map([...pages, ['wrong.md', wrong]]));
});

it('finds a mistake in each kind of block, at its line', () => {
  expect(errors.flatMap((error) => /^wrong\.md:(\d+)/.exec(error)?.[1] ?? [])).toEqual(['2', '5', '8', '11']);
});

it('finds none in the manual', () => {
  expect(pages.length).toBeGreaterThan(20);
  expect(errors.filter((error) => !error.startsWith('wrong.md'))).toEqual([]);
});
