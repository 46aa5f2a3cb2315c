/** The lines of findings in the JVM and Go. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, realpathSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { hasProgram } from '../test-support/needs.ts';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { atCharge, built, lineOfCharge } from './support/dumped-lines.ts';
import { patient } from './support/project.ts';

const hasImage = spawnSync('docker', ['image', 'inspect', 'seamproof-base']).status === 0;
const inContainer = { ...atCharge, more: ['--driver', 'docker'] };

describe.runIf(hasOwnNetworksAnd('go'))('a finding in Go', patient, () => {
  it('names the request that a storm has multiplied, although --fail-fast has stopped the run', async () => {
    const project = await built('lines-go');
    const more = ['--nemesis', 'retry-storm:how=fail'];
    const { code, stdout, stderr } = await project.test({ options: { TRIES: '30' }, failFast: true, more });
    expect(code, stderr).toBe(1);
    expect(stdout).toMatch(/retries amplify/i);
    expect(stdout).toContain(lineOfCharge(project, 'main.go'));
  });

  it.each([
    ['there is none', { ...atCharge, options: { TRIES: '1' }, only: ['error api>pay.example POST /charges'] }, 0],
    ['--no-lines is given', { ...atCharge, more: ['--no-lines'] }, 1],
  ])('costs no further start if %s', async (_, flags, expected) => {
    const project = await built('lines-go');
    const { code, stdout } = await project.run(flags);
    expect(code, stdout).toBe(expected);
    expect(existsSync(project.file('runs/latest/lines'))).toBe(false);
  });

  it.runIf(hasImage)('has its line in a container that has only the binary', async () => {
    const project = await built('lines-go', { CGO_ENABLED: '0' });
    writeFileSync(project.file('Dockerfile'), 'FROM scratch\nCOPY api /api\nUSER 1000\n');
    const { code, stdout, stderr } = await project.run(inContainer);
    expect(code, stderr).toBe(1);
    expect(stdout).toContain(lineOfCharge(project, 'main.go'));
  });
});

describe.runIf(hasOwnNetworksAnd('java') && hasProgram('javac', 'default-jdk-headless'))(
  'a finding in Java',
  patient,
  () => {
    it('has its line on a virtual thread, behind a proxy and a helper', async () => {
      const project = await built('lines-java');
      const { code, stdout, stderr } = await project.run(atCharge);
      expect(code, stderr).toBe(1);
      expect(stdout).toContain(lineOfCharge(project, 'Api.java'));
    });

    it.runIf(hasImage)('has its line in a container of another user', async () => {
      const project = await built('lines-java');
      const home = path.resolve(realpathSync(execFileSync('which', ['java'], { encoding: 'utf8' }).trim()), '../..');
      const dockerfile =
        'FROM seamproof-base\nCOPY classes /app/classes\nWORKDIR /app\nENV PATH=/jdk/bin:$PATH\nUSER 1000\n';
      writeFileSync(project.file('Dockerfile'), dockerfile);
      writeFileSync(
        project.file('compose.override.yaml'),
        JSON.stringify({ services: { api: { volumes: [`${home}:/jdk:ro`] } } }),
      );
      const { code, stdout, stderr } = await project.run(inContainer);
      expect(code, stderr).toBe(1);
      expect(stdout).toContain(lineOfCharge(project, 'Api.java'));
    });
  },
);
