/** A target that cannot be deployed ends the run with a message, and leaves nothing running. */
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import path from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { nodesLeft, runHarness, temporaryDirectory } from './test-support/whole-run.ts';

const directory = temporaryDirectory();
afterAll(() => directory.remove());

describe('a target that cannot be deployed', () => {
  it('is exit code 4 when a port is taken, named in the message', async () => {
    const server = createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { port } = server.address() as { port: number };
    const run = await runHarness(directory.path, `test --nemesis none --time 5 --base-port ${port - 4}`);
    server.close();
    expect(run.code).toBe(4);
    expect(run.stderr).toContain(String(port));
    expect(run.stderr).not.toMatch(/\n\s+at /);
  });

  it('is exit code 4 when a node exits at start, with where its output is, also in junit.xml', async () => {
    const run = await runHarness(directory.path, 'test --nemesis none --time 5 --reporter junit', {
      COMPACT_BYTES: 'plenty',
    });
    expect(run.code).toBe(4);
    expect(run.stderr).toMatch(/exited with 64/);
    expect(run.stderr).toContain('logs');
    const files = readdirSync(directory.path, { recursive: true, encoding: 'utf8' });
    const junit = files.find((file) => file.endsWith('junit.xml')) ?? 'junit.xml';
    expect(readFileSync(path.join(directory.path, junit), 'utf8')).toMatch(/<error type="aborted".*exited with 64/);
    expect(nodesLeft(directory.path)).toEqual([]);
  });
});
