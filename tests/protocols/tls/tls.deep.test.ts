/** Whole runs in which the proxies open the TLS of real servers and clients. */
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { hasProgram } from '../../test-support/needs.ts';
import { expectVerdicts } from '../../test-support/real-systems.ts';
import { readTrafficOf, temporaryDirectory } from '../../test-support/whole-run.ts';
import { hasMariadb } from '../mysql/server.ts';
import { natsProgram } from '../nats/server.ts';

const hasServers = hasProgram('pg_ctlcluster', 'postgresql') && hasMariadb() && hasProgram(natsProgram, 'nats-server');

describe.skipIf(!hasServers)("with the run's certificate", () => {
  it('requests are read and lost inside the TLS of HTTP, PostgreSQL, MariaDB and NATS', async () => {
    const directory = temporaryDirectory();
    onTestFinished(directory.remove);
    const faults = '--nemesis lost-response:kind=INSERT:to=postgres --nemesis lost-response:kind=INSERT:to=mariadb';
    const flags = `--target ${path.join(import.meta.dirname, 'target.ts')} --workload unique-ids --rate 20 --time 12`;
    const run = await expectVerdicts(directory.path, `${flags} ${faults}`, { verdict: 'valid', efficacy: 'valid' });
    const traffic = readTrafficOf(run.report().runDirectory);
    expect(traffic.map(({ protocol, name }) => `${protocol}: ${name}`)).toEqual(
      expect.arrayContaining([
        expect.stringMatching(/^http1: POST/),
        expect.stringMatching(/^postgres: CREATE/),
        'postgres: INSERT ids',
        expect.stringMatching(/^mysql: CREATE/),
        'mysql: INSERT copies',
        'nats: publish ids',
      ]),
    );
    const lost = traffic.filter(({ outcome }) => outcome === 'dropped').map(({ protocol }) => protocol);
    expect(new Set(lost)).toEqual(new Set(['postgres', 'mysql']));
    expect(run.stderr).not.toMatch(/passed unread|TLS failed/);
  });
});
