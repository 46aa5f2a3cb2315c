/** What services that run as processes can do to the machine: reach its servers' sockets, and change its files. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { execa } from 'execa';
import { describe, expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../drivers/index.ts';
import { insideVariable } from '../drivers/networks/enter.ts';
import { runIdVariable } from '../drivers/process-table.ts';
import { serverFinder } from '../drivers/view/socket-table.ts';
import { deep } from './test-support/cases.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { isRoot, main, nobody, usersIf } from './test-support/users.ts';

const patience = { timeout: 60_000 };

/** Nodes may write to it, under any user. */
function own(file: string): string {
  if (isRoot) chownSync(file, nobody, nobody);
  return file;
}

function folderIn(parent: string): string {
  // These characters are special in the options of an overlay, in a shell, or in the kernel's tables.
  const folder = own(mkdtempSync(path.join(parent, "a b,'c-")));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** A server of the machine, which lets everybody connect. */
async function serveAt(file: string): Promise<string> {
  const server = createServer((socket) => socket.end('machine'));
  onTestFinished(() => void server.close());
  await once(server.listen({ path: file, writableAll: true }), 'listening');
  return file;
}

function projectWith(options: object, mounts: readonly string[] = []): string {
  const project = folderIn(tmpdir());
  cpSync(path.join(import.meta.dirname, 'machine-view/service.mjs'), path.join(project, 'service.mjs'));
  for (const folder of ['data', 'kept']) mkdirSync(path.join(project, folder));
  for (const file of ['data/orders', 'data/old', 'kept/log']) writeFileSync(path.join(project, file), 'mine');
  for (const file of ['data', 'data/orders', 'data/old', 'kept/log']) own(path.join(project, file));
  const service = { command: 'node service.mjs', volumes: ['.:/app', ...mounts], restart: 'always', expose: [3000] };
  const services = { api: { ...service, ports: ['$PORT:3000'] }, peer: service };
  writeFileSync(path.join(project, 'compose.yaml'), JSON.stringify({ services }));
  writeFileSync(
    path.join(project, 'target.ts'),
    `import { compose } from 'seamproof';
    export default { name: 'view', clientRole: 'api', ...compose('compose.yaml', ${JSON.stringify(options)}) };`,
  );
  return project;
}

/** `as`: the words that start the harness. Resolves once the services are ready. */
async function start(project: string, as: readonly string[]) {
  const [port] = await freePorts(1);
  const line = 'test --target target.ts --workload unique-ids --nemesis none --rate 2 --time 600'.split(' ');
  const [program = '', ...args] = [...as, process.execPath, main, ...line];
  const env = { PATH: process.env['PATH'], HOME: project, PORT: String(port) };
  const harness = execa(program, args, { cwd: project, env, extendEnv: false, reject: false, all: true });
  let output = '';
  harness.all.on('data', (part: Buffer) => {
    output += part.toString();
  });
  const stop = async (): Promise<string> => {
    harness.kill('SIGINT');
    return (await harness).all.replace(/\s+/g, ' ');
  };
  onTestFinished(async () => void (await stop()));
  await expect
    .poll(() => harness.nodeChildProcess.exitCode !== null || output.includes('warm-up'), patience)
    .toBe(true);
  expect(output).toContain('warm-up');
  const ask = async (verb: string, file = '', peer = ''): Promise<string> =>
    (await fetch(`http://127.0.0.1:${port}/do/${verb}?path=${encodeURIComponent(file)}${peer}`)).text();
  return { stop, api: ask, peer: (verb: string, file = '') => ask(verb, file, '&peer=1') };
}

const isPossible = hasOwnNetworksAnd();
const users = await usersIf(isPossible);

describe.runIf(isPossible).each(deep ? users : users.slice(-1))('services that $user starts', ({ as }) => {
  it("reach the sockets that are mounted or their own, and none of the machine's others", async () => {
    const [outside, mounted, inRun] = [folderIn('/var/tmp'), folderIn('/var/tmp'), folderIn('/run/lock')];
    const [byItself, inFolder] = [await serveAt(`${inRun}/mounted`), await serveAt(`${mounted}/socket`)];
    const project = projectWith({}, [`${byItself}:/socket`, `${mounted}:/sockets`]);
    const hidden = await Promise.all([outside, inRun, `${project}/data`].map((folder) => serveAt(`${folder}/socket`)));
    const { api, peer, stop } = await start(project, as);
    for (const socket of hidden) expect([socket, await api('connect', socket)]).toEqual([socket, 'ECONNREFUSED']);
    for (const socket of [byItself, inFolder]) expect(await api('connect', socket)).toBe('machine');

    expect(await api('listen', `${outside}/own`)).toBe('done');
    expect(await api('connect', await serveAt(`${inRun}/late`))).toBe('ECONNREFUSED');
    const late = await serveAt(`${outside}/late`);
    await expect.poll(() => peer('connect', late), patience).toBe('ECONNREFUSED');
    expect(await peer('connect', `${outside}/own`)).toBe('node');
    for (const socket of [...hidden, late]) expect(await text(connect(socket))).toBe('machine');

    await Promise.all([api('append', 'data/orders'), api('remove', 'data/old'), api('append', 'data/new')]);
    expect(readFileSync(`${project}/data/orders`, 'utf8')).toBe('mine+test');
    expect(await stop()).toContain('your files changed while the services ran: data/old, data/orders, data/new;');
  });

  it('share a private view of their folders, which outlasts a restart but not the run', async () => {
    const outside = folderIn('/var/tmp');
    const file = path.join(folderIn('/var/tmp'), 'file');
    writeFileSync(file, 'mine');
    const mounts = [`${outside}:/uploads`, `${own(file)}:/file`];
    const project = projectWith({ privateFiles: true, mountAsIs: ['kept'] }, mounts);
    const { api, peer, stop } = await start(project, as);
    for (const one of ['data/orders', 'kept/log', `${outside}/new`, file])
      expect(await peer('append', one)).toBe('done');
    const pid = await peer('pid');
    await peer('exit');
    await expect.poll(() => existsSync(`/proc/${pid}`), patience).toBe(false);
    await expect.poll(() => peer('read', 'data/orders'), patience).toBe('mine+test');
    expect([await api('read', `${outside}/new`), await api('read', file)]).toEqual(['+test', 'mine+test']);
    expect([await api('renew', 'data'), await api('listen', 'data/own')]).toEqual(['done', 'done']);
    expect(await peer('connect', 'data/own')).toBe('node');
    expect(await api('connect', await serveAt(`${project}/late`))).toBe('ECONNREFUSED');

    expect(await stop()).not.toContain('your files');
    const originals = [`${project}/data/orders`, file, `${project}/kept/log`].map((one) => readFileSync(one, 'utf8'));
    expect(originals).toEqual(['mine', 'mine', 'mine+test']);
    expect([`${outside}/new`, `${project}/runs/latest/data/.layers`].filter(existsSync)).toEqual([]);
  });
});

it.runIf(isPossible && isRoot)('keeps a project private that has a mount inside, as in a dev container', async () => {
  const [project, volume] = [projectWith({ privateFiles: true }), folderIn('/var/tmp')];
  writeFileSync(`${volume}/log`, 'volume');
  own(`${volume}/log`);
  const script = 'mount --bind "$1" kept && shift && exec "$@"';
  const { api } = await start(project, ['unshare', '--mount', 'sh', '-c', script, 'sh', volume]);
  for (const file of ['kept/log', 'data/orders', 'new']) expect(await api('append', file)).toBe('done');
  expect([await api('read', 'kept/log'), readFileSync(`${volume}/log`, 'utf8')]).toEqual(['volume+test', 'volume']);
  expect([readFileSync(`${project}/data/orders`, 'utf8'), existsSync(`${project}/new`)]).toEqual(['mine', false]);
});

it.runIf(isPossible)('hides the socket of a server in a container, which knows it under another path', async () => {
  const [shared, inside] = [folderIn('/var/tmp'), folderIn('/var/tmp')];
  const serve = "net.createServer((s) => s.end('machine')).listen({ path: process.argv[1], writableAll: true })";
  const script = 'mount --bind "$1" "$2" && exec "$3" -e "$4" "$2/socket"';
  const namespaces = [...(isRoot ? [] : ['--map-root-user']), '--net', '--mount'];
  const container = spawn('unshare', [
    ...namespaces,
    'sh',
    '-c',
    script,
    'sh',
    shared,
    inside,
    process.execPath,
    serve,
  ]);
  onTestFinished(() => void container.kill());
  await expect.poll(() => text(connect(`${shared}/socket`)), patience).toBe('machine');
  const { api } = await start(projectWith({}), []);
  expect(await api('connect', `${shared}/socket`)).toBe('ECONNREFUSED');
});

it.runIf(isPossible)(
  'finds the server of a container in every search, and that of another run only in a whole one',
  async () => {
    const folder = folderIn('/var/tmp');
    const serve = "net.createServer((s) => s.end('here')).listen(process.argv[1])";
    const marks = { container: {}, lane: { [insideVariable]: '1' }, node: { [runIdVariable]: 'another' } };
    for (const [name, env] of Object.entries(marks)) {
      const words = [
        ...(isRoot ? [] : ['--map-root-user']),
        '--net',
        process.execPath,
        '-e',
        serve,
        `${folder}/${name}`,
      ];
      const server = spawn('unshare', words, { env: { ...process.env, ...env } });
      onTestFinished(() => void server.kill());
      await expect.poll(() => text(connect(`${folder}/${name}`)), patience).toBe('here');
    }
    const find = serverFinder();
    const namesOf = (isQuick: boolean) =>
      find([], isQuick)
        .flatMap(({ name }) => (name.startsWith(folder) ? path.basename(name) : []))
        .sort();
    expect([namesOf(true), namesOf(false)]).toEqual([['container'], ['container', 'lane', 'node']]);
  },
);
