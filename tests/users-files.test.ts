/** Wherever an application, its `--prepare` and its test write, the user's files stay as they are. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { execa } from 'execa';
import { describe, expect, it, onTestFinished } from 'vitest';
import { deep } from './test-support/cases.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { isRoot, main, nobody, usersIf } from './test-support/users.ts';

const guarded = ['repo/packages/db', 'elsewhere', 'home', 'disk'];

/** No command names these folders. The script tells through the shared one which writes have worked. */
const write = `
  for folder in ../../packages/db uploads "$ROOT/home" "$ROOT/repo" $DISK; do
    if echo changed >> "$folder/data" && touch "$folder/new" && rm -f "$folder/old"
    then result=wrote; else result=failed; fi
    echo "$1 $result $(basename "$folder")" >> "$ROOT/shared/log"
  done`;

const web = `require('child_process').execSync('sh write.sh web');
  require('http').createServer((_, response) => response.end('{}')).listen(process.env.PORT);`;

async function scratchIn(parent: string): Promise<string> {
  const root = mkdtempSync(path.join(parent, 'users files-'));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  const files = {
    ...Object.fromEntries(guarded.flatMap((folder) => ['data', 'old'].map((name) => [`${folder}/${name}`, 'mine']))),
    'shared/log': '',
    'repo/apps/shop/write.sh': write,
    'repo/apps/shop/web.cjs': web,
    'repo/apps/shop/journey.sh': 'sh write.sh test; curl -fsS -X POST "$SEAMPROOF_URL/orders"',
  };
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(root, name)), { recursive: true });
    writeFileSync(path.join(root, name), text);
  }
  symlinkSync(`${root}/elsewhere`, `${root}/repo/apps/shop/uploads`);
  // Otherwise mere permissions would protect the files.
  if (isRoot) await execa('chown', ['-R', `${nobody}:${nobody}`, root]);
  return root;
}

async function checksumsIn(root: string): Promise<string> {
  const script = 'find . -path ./shared -prune -o -name runs -prune -o -type f -exec sha256sum {} + | sort';
  return (await execa('sh', ['-c', script], { cwd: root })).stdout;
}

async function run(root: string, as: readonly string[], line: string, variables: Record<string, string> = {}) {
  const flags = ['--start', 'node web.cjs', '--prepare', 'sh write.sh prepare', '--mount-as-is', `${root}/shared`];
  const [program = '', ...args] = [...as, process.execPath, main, ...line.split(' '), ...flags];
  const { all, exitCode } = await execa(program, [...args, '--', 'sh', 'journey.sh'], {
    cwd: `${root}/repo/apps/shop`,
    env: { PATH: process.env['PATH'], HOME: `${root}/home`, ROOT: root, ...variables },
    extendEnv: false,
    reject: false,
    all: true,
  });
  const writes = new Set(readFileSync(`${root}/shared/log`, 'utf8').match(/.+/g));
  return { output: all.replace(/\s+/g, ' '), exitCode, writes };
}

const explore = 'explore --lanes 1 --horizon 1s';
const load = 'test --nemesis none --rate 2 --time 2';
const writers = ['prepare', 'web', 'test'];
const allWrites = writers.flatMap((one) => ['db', 'uploads', 'home', 'repo'].map((name) => `${one} wrote ${name}`));
const isPossible = hasOwnNetworksAnd('curl');

describe.runIf(isPossible).each(await usersIf(isPossible))('a run that $user starts', ({ as }) => {
  const runs = [
    [explore, '/var/tmp'],
    [load, '/tmp'],
  ];
  // Root and an ordinary user take one each.
  it.each(deep || !isRoot ? runs : runs.filter(([line]) => (line === load) === (as.length === 0)))(
    'changes no sibling folder, target of a link or home: %s, in %s',
    async (line, parent) => {
      const root = await scratchIn(parent);
      // A further disk, which gets no overlay. Only this run sees the mounts, and only root can make them.
      const mounts =
        'mount -t tmpfs tmpfs /media && mkdir /media/disk && mount --bind -o nosuid "$ROOT/disk" /media/disk';
      const withDisk = isRoot ? ['unshare', '--mount', 'sh', '-c', `${mounts} && exec "$@"`, 'sh'] : [];
      const before = await checksumsIn(root);
      const { output, writes } = await run(root, [...withDisk, ...as], line, isRoot ? { DISK: '/media/disk' } : {});
      expect(await checksumsIn(root)).toBe(before);
      const failures = isRoot ? writers.map((one) => `${one} failed disk`) : [];
      expect(writes, output).toEqual(new Set([...allWrites, ...failures]));
    },
  );
});

it.runIf(isPossible).each(['overlay', 'remount'])('starts nothing if the machine refuses each %s', async (word) => {
  const root = await scratchIn('/var/tmp');
  const mount = `#!/bin/sh\ncase "$*" in *${word}*) exit 32;; esac\nexec /bin/mount "$@"`;
  writeFileSync(`${root}/mount`, mount, { mode: 0o755 });
  const { output, exitCode, writes } = await run(root, [], explore, { PATH: `${root}:${process.env['PATH']}` });
  expect(output).toContain('your files would not be safe');
  expect([exitCode, writes.size]).toEqual([4, 0]);
});

it('says first that there is no private view without namespaces, also if it is to be quiet', async () => {
  // It is refused next, so that nothing runs on this machine's network.
  const { output, writes } = await run(await scratchIn('/var/tmp'), [], `${explore} --network shared --quiet`, {
    DATABASE_URL: 'sqlite:///shop.db',
  });
  expect(output).toMatch(/^note: without Linux namespaces there is no private view/);
  expect(writes.size).toBe(0);
});
