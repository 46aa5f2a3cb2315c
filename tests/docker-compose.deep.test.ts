/** Compose projects in containers: every kind of fault, bad input, killed harnesses, and nothing but the socket. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { isExpected } from '../examples/runner/outcome.ts';
import { composeProject, inContainers, runWithOnlyTheSocket } from './test-support/compose-project.ts';
import { docker, hasCompose, labelledThings } from './test-support/engine.ts';
import { impossible } from './test-support/needs.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { makeStandInImages, mayTakeOfficialNames } from './test-support/stand-in-images.ts';
import { processesOf, readTrafficOf, runHarness, startHarness, temporaryDirectory } from './test-support/whole-run.ts';

const root = path.resolve(import.meta.dirname, '..');
const isRoot = () => process.getuid?.() === 0 || impossible('tests as another user', 'they need root');
const api = { environment: { STORE: 'registers' } };

function withOptions(directory: string, options: object) {
  const file = path.join(directory, 'target.ts');
  writeFileSync(file, readFileSync(file, 'utf8').replace('import.meta.url)', `$&, ${JSON.stringify(options)}`));
}

describe.runIf(hasCompose())('a compose project in containers', () => {
  it.each([
    'partition:targets=store,packet-loss:targets=store',
    'partition:targets=store:by=proxies,pause:targets=store,restart:targets=api',
    'latency:from=api,lost-connection:from=api,lost-request:from=api',
  ])('has the proof of %s', async (faults) => {
    const project = composeProject();
    const run = await runHarness(project.path, `${inContainers} --nemesis ${faults} --time 18 --json`);
    const { verdict, checkers } = run.report();
    expect([verdict, checkers['efficacy']?.verdict], run.stderr).toEqual(['valid', 'valid']);
  });

  it("is reached by a user's client under an alias and an unlisted port, through the proxies", async () => {
    const project = composeProject();
    const line = `${inContainers} --nemesis none --time 3 --json`;
    const run = await runHarness(project.path, line, { CLIENT: 'own' });
    const { verdict, runDirectory } = run.report();
    expect(verdict, run.stderr).toBe('valid');
    expect(readTrafficOf(runDirectory).filter(({ edge }) => edge === 'client->store').length).toBeGreaterThan(20);
  });

  it('has as many replicas as its options say, although the service publishes a port', async () => {
    const project = composeProject();
    withOptions(project.path, { replicas: { api: 2 } });
    const run = await runHarness(project.path, `${inContainers} --nemesis none --time 3 --json`);
    const { verdict, runDirectory } = run.report();
    expect(verdict, run.stderr).toBe('valid');
    const callers = readTrafficOf(runDirectory).flatMap(({ from, to }) => (to === 'store' ? from : []));
    expect([...new Set(callers)]).toEqual(expect.arrayContaining(['api-1', 'api-2']));
  });

  it('reaches the hosts outside that the target lists, and not even its own machine otherwise', async () => {
    const calls: string[] = [];
    const server = createServer(({ url = '' }, response) => response.end(String(calls.push(url))));
    await once(server.listen(0, '0.0.0.0'), 'listening');
    onTestFinished(() => void server.close());
    const { port } = server.address() as AddressInfo;
    const script = `const own = require('os').networkInterfaces().eth0[0].address;
      for (const [name, host] of [['listed', 'host.docker.internal'], ['gateway', own.replace(/\\d+$/, '1')], ['unknown', 'mail.example']])
        fetch('http://' + host + ':${port}/' + name).then(() => 'reached', () => 'failed').then((how) => console.log(name, how));`;
    const caller = {
      image: 'seamproof-base',
      command: ['node', '-e', script.replaceAll('$', '$$$$')],
      networks: ['back'],
    };
    const waiting = { ...api, depends_on: { caller: { condition: 'service_completed_successfully' } } };
    const project = composeProject({ services: { api: waiting, caller } });
    withOptions(project.path, { outside: ['host.docker.internal'] });
    const { runDirectory } = (
      await runHarness(project.path, `${inContainers} --nemesis none --time 2 --json`)
    ).report();
    const said = readFileSync(path.join(runDirectory, 'logs/caller.log'), 'utf8').trim().split('\n');
    expect([said.sort(), calls]).toEqual([['gateway failed', 'listed reached', 'unknown failed'], ['/listed']]);
    expect(readTrafficOf(runDirectory).map(({ edge }) => edge)).toContain('caller->host.docker.internal');
  });

  it('waits for a port that only an image exposes, and excuses crashes while compose still starts others', async () => {
    const node = (script: string) => ['node', '-e', script];
    const crashing =
      "const fs = require('fs'); if (!fs.existsSync('/tmp/x')) { fs.writeFileSync('/tmp/x', ''); throw Error('early'); }";
    const slow = node(
      `${crashing} setTimeout(() => require('net').createServer((s) => s.resume()).listen(3306, () => console.log('open')), 14000)`,
    );
    const build = { context: '.', dockerfile: 'Slow' };
    const project = composeProject({
      services: { api, slow: { build, command: slow, restart: 'on-failure', networks: ['back'] } },
    });
    writeFileSync(path.join(project.path, 'Slow'), 'FROM seamproof-base\nEXPOSE 3306\n');
    const run = await runHarness(project.path, `${inContainers} --nemesis none --time 1 --json`);
    const { verdict, runDirectory } = run.report();
    expect([verdict, run.stderr]).toEqual(['valid', expect.stringContaining('slow ended before the load')]);
    expect(readFileSync(path.join(runDirectory, 'logs/slow.log'), 'utf8')).toMatch(/early.*open/s);
  });

  it.runIf(hasOwnNetworksAnd())(
    "is chosen without a target, and explored beside the team's stack despite a rare health check",
    async () => {
      let calls = 0;
      const theirs = createServer((_, response) => response.end(String(++calls)));
      await once(theirs.listen(18_433, '127.0.0.1'), 'listening');
      onTestFinished(() => void theirs.close());
      const project = composeProject({
        services: {
          api: { ...api, healthcheck: { test: 'true', interval: '1h' }, volumes: ['/anonymous'] },
          // Processes can't have so many ports.
          store: { expose: ['7345-7445'], healthcheck: { interval: '1h' } },
          agent: { image: 'seamproof-base', network_mode: 'host' },
        },
      });
      writeFileSync(path.join(project.path, 'visit.mjs'), "await fetch('http://127.0.0.1:18433/set');");
      const volumes = docker('volume', 'ls', '--quiet');
      const run = await runHarness(
        project.path,
        'explore --without agent --horizon 1s --only lost-request --json -- node visit.mjs',
      );
      expect(run.stderr).toMatch(/services run in containers.*because store has 101 ports/);
      expect([run.stdout, calls], run.stderr).toEqual([expect.stringContaining('api>store'), 0]);
      expect(docker('volume', 'ls', '--quiet')).toBe(volumes);
      project.expectUntouched();
    },
  );

  const sick = { test: ['CMD-SHELL', 'echo no tables yet; exit 1'], retries: 2 };
  it.each([
    [
      'host network',
      { services: { agent: { image: 'seamproof-base', network_mode: 'host' } } },
      /agent has `network_mode: host`.*without/s,
    ],
    ['health check that fails', { services: { store: { healthcheck: sick } } }, /store is unhealthy.*no tables yet/s],
    [
      'job that fails',
      { services: { migrate: { command: ['sh', '-c', 'echo bad column; exit 3'] } } },
      /migrate exited with 3.*bad column/s,
    ],
    [
      'program that is missing',
      { services: { api: { command: ['nothing-here'] } } },
      /api could not be started.*nothing-here/s,
    ],
  ])('names a %s, and leaves nothing', async (_, override, message) => {
    const project = composeProject(override);
    const { code, stderr } = await runHarness(project.path, inContainers);
    expect([code, stderr]).toEqual([4, expect.stringMatching(message)]);
    project.expectUntouched();
  });

  it('names a build that fails, and leaves no container of it', async () => {
    const project = composeProject();
    const before = docker('ps', '--all', '--quiet');
    appendFileSync(path.join(project.path, 'Dockerfile'), 'RUN echo cannot compile; exit 1\n');
    const { code, stderr } = await runHarness(project.path, inContainers);
    expect([code, stderr]).toEqual([4, expect.stringMatching(/the build of store failed.*cannot compile/s)]);
    expect(docker('ps', '--all', '--quiet')).toBe(before);
  });

  it('names a bind mount that is too large to copy, with the option for it', async () => {
    const project = composeProject({ services: { api: { volumes: ['./large:/large'] } } });
    mkdirSync(path.join(project.path, 'large'));
    execFileSync('fallocate', ['--length', '5121M', path.join(project.path, 'large/file')]);
    const { code, stderr } = await runHarness(project.path, inContainers);
    expect([code, stderr]).toEqual([4, expect.stringMatching(/large, and that is too large.*mountAsIs/s)]);
    project.expectUntouched();
  });

  /** By what the engine has of the run, or what the harness has printed. */
  const moments: Record<string, RegExp> = {
    'the volume for copies': /^volume .*-copies$/m,
    'the container that copies': /^\w+ .*-copies$/m,
    'the build': /building store/,
    'the networks': /^network /m,
    'the first holder': /^\w+ .*\.holder-1$/m,
    'the last container': /^\w+ .*-api-1$/m,
    'a running holder': /^running .*\.holder-1$/m,
    'a running store': /^running .*-store-1$/m,
    'a running api': /^running .*-api-1$/m,
    'a paused store': /^paused .*-store-1$/m,
  };
  it.each(Object.entries(moments))(
    'leaves nothing and loses nothing if the harness is killed at %s',
    async (_, moment) => {
      const project = composeProject();
      const harness = startHarness(
        project.path,
        `${inContainers} --nemesis pause:targets=store:durationMs=5000 --time 20`,
      );
      let printed = '';
      harness.child.stderr?.on('data', (text) => {
        printed += text;
      });
      const list = (format: string, ...words: string[]) =>
        docker(...words, '--filter', 'label=seamproof.run', '--format', format);
      const seen = () =>
        [
          printed,
          list('{{.State}} {{.Names}}', 'ps', '--all'),
          list('network {{.Name}}', 'network', 'ls'),
          list('volume {{.Name}}', 'volume', 'ls'),
        ].join('\n');
      await expect.poll(seen, { interval: 1, timeout: 120_000 }).toMatch(moment);
      harness.child.kill('SIGKILL');
      await harness.finished;
      await expect.poll(() => processesOf(path.join(project.path, 'runs/latest'))).toEqual([]);
      project.expectUntouched();
    },
  );

  it.runIf(isRoot())(
    'can be attached to by an ordinary user, with faults of links, and runs on afterwards',
    async () => {
      const extra = { image: 'seamproof-base', command: ['sleep', '600'], stop_signal: 'SIGKILL' };
      const services = { api, store: { expose: [7345] }, 'api-docs': extra, idle: { ...extra, networks: ['back'] } };
      const project = composeProject({ services, volumes: { kept: { name: 'seamproof-test-attached' } } });
      withOptions(project.path, { without: ['api-docs'] });
      const yaml = path.join(project.path, 'compose.yaml');
      writeFileSync(yaml, readFileSync(yaml, 'utf8').replace(/ports: .*/, 'expose: [8080]'));
      const own = (...words: string[]) =>
        docker('compose', '--project-directory', project.path, '-p', 'seamproof-test', ...words);
      onTestFinished(() => void own('down', '--volumes', '--timeout', '0'));
      own('build');
      own('up', '--detach');
      // Like a pool, it keeps a connection open, and opens another when that one is broken.
      const pool = `const open = () => require('net').connect(7345, 'registers').on('error', String)
        .on('connect', function () { require('fs').writeFileSync('/tmp/port', String(this.localPort)); })
        .on('close', () => setTimeout(open, 100)).resume(); open()`;
      own('exec', '--detach', 'idle', 'node', '-e', pool);
      const poolPort = () =>
        Number(own('exec', '-T', 'idle', 'cat', '/tmp/port'))
          .toString(16)
          .toUpperCase();
      const faults = 'lost-response:from=api,kill:targets=store';
      const { verdict, summary, checkers, runDirectory } = await runWithOnlyTheSocket(
        project.path,
        `${inContainers} --attach seamproof-test --nemesis ${faults} --nemesis-interval 10s --time 30`,
      );
      expect([verdict, checkers['efficacy']?.verdict], summary).toEqual(['valid', 'valid']);
      expect(readTrafficOf(runDirectory).map(({ edge }) => edge)).toContain('api->store');
      const expectWhole = () => {
        expect(labelledThings()).toEqual([]);
        const script = "fetch('http://registers:7345/set').then(({ status }) => console.log(status))";
        expect(own('exec', '-T', 'api', 'node', '-e', script)).toBe('200');
        for (const service of ['api', 'store']) {
          const beside = `container:${own('ps', '--quiet', service)}`;
          const tables = docker(
            'run',
            '--rm',
            '--cap-add',
            'NET_ADMIN',
            '--network',
            beside,
            'seamproof-base',
            'nft',
            'list',
            'tables',
          );
          expect(tables).not.toContain('seamproof');
        }
      };
      expectWhole();
      await expect
        .poll(() => own('exec', '-T', 'store', 'cat', '/proc/net/tcp6').includes(`:${poolPort()} 01 `), {
          timeout: 10_000,
        })
        .toBe(true);

      // Root needs relays only for the ports that are not published.
      const harness = startHarness(project.path, `${inContainers} --attach seamproof-test --nemesis none --time 60`);
      await harness.seen(/clean-before/);
      expect(labelledThings()).toHaveLength(2);
      harness.child.kill('SIGKILL');
      await expect.poll(labelledThings).toEqual([]);
      expectWhole();
    },
  );

  it('passes the trial of `harness doctor`', async () => {
    const { stdout } = await runHarness(composeProject().path, 'doctor');
    expect(stdout).toMatch(/✓ compose projects: .* passed a relay/);
    expect(labelledThings()).toEqual([]);
  });
});

describe.runIf(hasCompose() && isRoot() && mayTakeOfficialNames())(
  'the order service, from its unchanged compose file, with nothing but the socket',
  () => {
    const example = path.join(root, 'examples/order-service');
    const { setups } = JSON.parse(readFileSync(path.join(example, 'setups.json'), 'utf8')) as {
      setups: { name: string; flags: string; finds?: string[]; quick?: true }[];
    };
    const directory = temporaryDirectory();
    beforeAll(() => {
      cpSync(example, directory.path, { recursive: true });
      symlinkSync(path.join(root, 'node_modules'), path.join(directory.path, 'node_modules'));
      return makeStandInImages();
    }, 600_000);
    afterAll(() => directory.remove());

    it.each(setups.filter(({ quick }) => quick))(
      'has the verdict that it has as processes: $name',
      async ({ flags, finds }) => {
        const report = await runWithOnlyTheSocket(
          directory.path,
          `test --target ./target.ts --driver docker --seed 3 ${flags}`,
        );
        expect(isExpected(report, { finds }), report.summary).toBe(true);
        expect(labelledThings()).toEqual([]);
      },
    );
  },
);
