/** A compose project that compose itself starts, with relays in the networks of its services. */
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { deep } from './test-support/cases.ts';
import { composeProject, inContainers } from './test-support/compose-project.ts';
import { hasCompose } from './test-support/engine.ts';
import { runHarness, startHarness } from './test-support/whole-run.ts';

const linesOf = (...file: string[]) =>
  readFileSync(path.join(...file), 'utf8')
    .split('\n')
    .filter(Boolean);

describe.runIf(hasCompose())('a compose project in containers', () => {
  it("has every connection counted at the proxies, also on a port that no file names, and leaves the user's data alone", async () => {
    const project = composeProject();
    const harness = startHarness(project.path, `${inContainers} --nemesis lost-response:from=api --time 8 --json`);
    await harness.seen(/lost-response-1/);
    expect((await fetch('http://127.0.0.1:18433/by-a-script')).status).toBe(200);
    const run = await harness.finished;
    const { verdict, checkers, runDirectory } = run.report();
    expect([verdict, checkers['efficacy']?.verdict], run.stderr).toEqual(['valid', 'valid']);

    const proxied = linesOf(runDirectory, 'connections.jsonl').map((line) => JSON.parse(line).edge as string);
    const counts = (items: string[]) => [...new Set(items)].map((one) => items.filter((item) => item === one).length);
    const [ofMigration, ofApi = 0] = counts(proxied.filter((edge) => edge.endsWith('->store')));
    expect([ofMigration, ofApi > 50]).toEqual([1, true]);
    // Each line has the address of a caller.
    expect(counts(linesOf(runDirectory, 'logs/store.log'))).toEqual([ofMigration, ofApi]);
    expect(linesOf(runDirectory, 'traffic.jsonl').filter((line) => line.includes('/by-a-script'))).toHaveLength(2);
    expect(linesOf(runDirectory, 'logs/migrate.log')).toEqual(['migrated']);
    expect(spawnSync('grep', ['-r', 'ecret-of-the-project', runDirectory]).status).toBe(1);
    project.expectUntouched();
  });

  if (deep)
    it('is valid if a service ends because a killed one refuses it, and its policy restarts it', async () => {
      const project = composeProject();
      const run = await runHarness(project.path, `${inContainers} --nemesis kill:targets=store --time 8 --json`);
      const { verdict, runDirectory } = run.report();
      expect(verdict, run.stderr).toBe('valid');
      expect(linesOf(runDirectory, 'logs/api.log').join()).toContain('ECONNREFUSED');
      project.expectUntouched();
    });

  it('is refused while one of its published ports is taken, if it must share the network', async () => {
    const project = composeProject();
    const server = createServer((socket) => socket.destroy()).listen(18_433, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    const { code, stderr } = await runHarness(project.path, `${inContainers} --network shared`);
    expect([code, stderr]).toEqual([4, expect.stringMatching(/18433 of api.*`docker compose stop`/s)]);
    project.expectUntouched();
  });
});
