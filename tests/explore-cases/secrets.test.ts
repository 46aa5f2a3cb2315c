/** Whatever its verdict, an exploration must not give away a secret. */
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { deep } from '../test-support/cases.ts';
import { hasProgram } from '../test-support/needs.ts';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { type Project, patient, projectOf } from './support/project.ts';
import { trialsMade } from './support/verdicts.ts';

/** Of the files that CI uploads, which are all but `data/` and `logs/`. */
function filesWith(secrets: RegExp, project: Project): readonly string[] {
  const runs = project.file('runs');
  const files = readdirSync(runs, { recursive: true, encoding: 'utf8' }).filter(
    (file) => !/\/(data|logs)\//.test(file) && statSync(path.join(runs, file)).isFile(),
  );
  expect(files).toContainEqual(expect.stringContaining('traffic.jsonl'));
  expect(files).toContainEqual(expect.stringMatching(/\.html$/));
  return files.filter((file) => secrets.test(readFileSync(path.join(runs, file), 'utf8')));
}

const hasStores = hasOwnNetworksAnd('psql', 'redis-server') && hasProgram('mariadbd', 'mariadb-server');

describe.runIf(hasStores)('secrets', patient, () => {
  it('of .env, of columns and of requests are neither in the terminal nor in the reports', async () => {
    const secrets = /CANARY(stripe|hash|apitoken|dbpw|redispw|loginpw|bearer|urltoken|responsetoken)/;
    const project = await projectOf('secrets-in-report');
    writeFileSync(project.file('.env'), 'DB_PASSWORD=CANARYdbpw\nSTRIPE_KEY=CANARYstripe\n');
    const { code, stdout, stderr } = await project.run({ only: ['lost-response api>db', 'lost-response api>pay'] });
    expect(code).toBe(1);
    expect(stdout).toContain('pay.example/charges');
    expect(stdout + stderr).not.toMatch(secrets);
    expect(filesWith(secrets, project)).toEqual([]);
  });

  if (deep)
    it('in the path of an outside call are not in the reports', async () => {
      const project = await projectOf('webhook-url-in-report');
      const report = await project.explore({ only: ['lost-response api>hooks.chat.example'] });
      expect(trialsMade(report)).not.toEqual([]);
      expect(filesWith(/MadeUpHookZx9Qw8Er7Ty6Ui5|MadeUpMapsKeyLk3Jh4Gf5Ds6/, project)).toEqual([]);
    });
});
