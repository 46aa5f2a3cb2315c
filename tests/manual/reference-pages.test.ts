/** The generated pages of the manual. `npm run docs` runs this file with `--update`, which writes them. */
import { expect, it } from 'vitest';
import { apiPage, exportsWithoutComment } from './api.ts';
import { commandsPage, exitCodesPage } from './commands.ts';
import { endingsPage } from './endings.ts';
import { faultsPage } from './faults.ts';
import { checkersPage, modelsPage, workloadsPage } from './judging.ts';
import { generatedMark } from './markdown.ts';
import { sightPage } from './sight.ts';

const pages: Readonly<Record<string, () => string | Promise<string>>> = {
  commands: commandsPage,
  faults: faultsPage,
  workloads: workloadsPage,
  checkers: checkersPage,
  endings: endingsPage,
  sight: sightPage,
  models: modelsPage,
  'exit-codes': exitCodesPage,
  api: apiPage,
};

it.each(Object.entries(pages))('docs/reference/%s.md is as `npm run docs` writes it', async (name, page) => {
  await expect(`${generatedMark}\n\n${await page()}\n`).toMatchFileSnapshot(`../../docs/reference/${name}.md`);
});

it('every export has a doc comment', () => {
  expect(exportsWithoutComment()).toEqual([]);
});
