import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { temporaryDirectory } from '../../tests/test-support/whole-run.ts';
import { actionNamesIn } from './server-actions.ts';

it.each(['.next/server', 'apps/web/.next/dev/server'])('finds the names of actions in %s', (place) => {
  const project = temporaryDirectory();
  onTestFinished(project.remove);
  const nameOf = actionNamesIn(() => [project.path]);
  expect(nameOf('early')).toBeUndefined();
  mkdirSync(path.join(project.path, place), { recursive: true });
  const node = { a1: { exportedName: 'buy' }, b2: { exportedName: '$$RSC_SERVER_ACTION_0' }, c3: {} };
  writeFileSync(path.join(project.path, place, 'server-reference-manifest.json'), JSON.stringify({ node }));
  expect(['a1', 'b2', 'c3'].map(nameOf)).toEqual(['buy', undefined, undefined]);
});
