import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { writeTarget } from './write-target.ts';

let directory = '';
beforeEach(() => {
  directory = mkdtempSync(path.join(tmpdir(), 'seamproof-write-target-'));
  const services = 'adminer: { image: adminer, ports: [8080] }, api: { build: ., command: node, ports: [80] }';
  writeFileSync(path.join(directory, 'compose.yaml'), `services: { ${services} }`);
});
afterEach(() => rmSync(directory, { recursive: true }));

describe('the target of a command without a target file', () => {
  it('leaves out a dashboard, as harness init does', () => {
    expect(readFileSync(writeTarget(directory, 'runs'), 'utf8')).toMatch(/without: \['adminer'\].*clientRole: 'api'/s);
  });

  it('has the stand-ins for mail that harness init writes, and guesses no provider', () => {
    const api = 'api: { command: node, ports: [80], environment: { PAY_URL: "https://pay.example" } }';
    writeFileSync(path.join(directory, 'compose.yaml'), `services: { mailpit: { image: axllent/mailpit }, ${api} }`);
    expect(readFileSync(writeTarget(directory, 'runs'), 'utf8')).toMatch(
      /without: \['mailpit'\].*mailpit: mailStandIn\(\),\s*\},/s,
    );
  });

  it('takes the options of compose, and lets clients call a service that is left', () => {
    const file = writeTarget(directory, 'runs', { without: ['api'], mountAsIs: ['./models'] });
    expect(readFileSync(file, 'utf8')).toMatch(
      /without: \['api'\].*mountAsIs: \['.\/models'\].*clientRole: 'adminer'/s,
    );
    expect(() => writeTarget(directory, 'runs', { without: ['apy'] })).toThrow(/"apy" to leave out, only adminer, api/);
  });

  it('keeps the folder that it makes out of git', () => {
    writeTarget(directory, 'runs');
    expect(readFileSync(path.join(directory, 'runs/.gitignore'), 'utf8')).toBe('*\n');
  });

  it("doesn't hide a folder of the user's own", () => {
    mkdirSync(path.join(directory, 'runs'));
    writeTarget(directory, 'runs');
    expect(existsSync(path.join(directory, 'runs/.gitignore'))).toBe(false);
  });
});
