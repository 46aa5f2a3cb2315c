/**
 * Simulates SSH hosts on one Linux machine. Each host is a real sshd with its own network, process table and home
 * directory. Needs root, openssh-server, iproute2 and util-linux. When it ends, it removes the hosts.
 *
 * Try it: node scripts/ssh-hosts.mjs DIRECTORY [HOW_MANY]
 *
 * Once all hosts listen, it prints one line of JSON with the flags for `harness test --driver ssh`. It runs until a
 * signal stops it or its standard input ends.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';

const directory = path.resolve(process.argv[2] ?? 'ssh-hosts');
const count = Number(process.argv[3] ?? '3');
const listenWithinMs = 20_000;
/** Part of all names and addresses, so that this script can run several times at once. */
const set = process.pid % 4096;

const run = (command, ...args) => execFileSync(command, args, { stdio: ['ignore', 'pipe', 'pipe'], encoding: 'utf8' });
const cleanUpSteps = [];
const hosts = [];

function newKey(file) {
  run('ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-C', 'seamproof-test', '-f', file);
  return readFileSync(`${file}.pub`, 'utf8').trim();
}

/**
 * Connects the host's network namespace to this machine by a pair of interfaces. No other machine can reach the host.
 */
function makeNetwork(name, link, here, there) {
  run('ip', 'netns', 'add', name);
  cleanUpSteps.push(() => run('ip', 'netns', 'delete', name));
  run('ip', 'link', 'add', `${link}a`, 'type', 'veth', 'peer', 'name', `${link}b`, 'netns', name);
  cleanUpSteps.push(() => run('ip', 'link', 'delete', `${link}a`));
  run('ip', 'address', 'add', `${here}/30`, 'dev', `${link}a`);
  run('ip', 'link', 'set', `${link}a`, 'up');
  run('ip', '-n', name, 'address', 'add', `${there}/30`, 'dev', `${link}b`);
  run('ip', '-n', name, 'link', 'set', `${link}b`, 'up');
  run('ip', '-n', name, 'link', 'set', 'lo', 'up');
}

/** The configuration of a host's sshd. It uses only files in this script's directory, not those in /etc/ssh. */
function configuration(host, address) {
  return [
    'Port 22',
    `ListenAddress ${address}`,
    `HostKey ${host}/host_key`,
    `AuthorizedKeysFile ${directory}/authorized_keys`,
    'PasswordAuthentication no',
    'KbdInteractiveAuthentication no',
    'PermitRootLogin prohibit-password',
    'UsePAM no',
    'StrictModes no',
    'PidFile none',
    '',
  ].join('\n');
}

async function startHost(index) {
  const name = `seamproof-${set}-${index}`;
  const base = (set * 4 + index) * 4;
  const network = `198.19.${128 + ((base >> 8) & 127)}`;
  const [here, address] = [1, 2].map((last) => `${network}.${(base & 255) + last}`);
  const host = path.join(directory, `host-${index}`);
  const home = path.join(host, 'home');
  mkdirSync(home, { recursive: true });
  const hostKey = newKey(path.join(host, 'host_key'));
  writeFileSync(path.join(host, 'sshd_config'), configuration(host, address));
  makeNetwork(name, `sp${set}x${index}`, here, address);
  // sshd is the first process in the host's own process table. When it is killed, the kernel ends all other processes
  // of the host.
  const script = `mount --bind '${home}' "$HOME" && exec /usr/sbin/sshd -D -e -f '${host}/sshd_config'`;
  const sshd = spawn(
    'ip',
    [
      'netns',
      'exec',
      name,
      'unshare',
      '--mount',
      '--pid',
      '--fork',
      '--kill-child',
      '--mount-proc',
      'sh',
      '-c',
      script,
    ],
    {
      stdio: ['ignore', 'ignore', 'pipe'],
      env: { PATH: process.env.PATH, HOME: process.env.HOME },
    },
  );
  const gone = once(sshd, 'exit');
  cleanUpSteps.push(async () => {
    sshd.kill('SIGKILL');
    await gone;
  });
  let errors = '';
  sshd.stderr.setEncoding('utf8').on('data', (text) => {
    errors = (errors + text).slice(-4000);
  });
  await listening(
    address,
    () => sshd.exitCode !== null,
    () => errors,
  );
  hosts.push({ address, pid: sshd.pid, namespace: name, home });
  return `${address} ${hostKey}`;
}

async function listening(address, hasEnded, explain) {
  const giveUpAtMs = performance.now() + listenWithinMs;
  for (;;) {
    const socket = connect(22, address);
    const answered = await once(socket, 'data').then(
      () => true,
      () => false,
    );
    socket.destroy();
    if (answered) return;
    if (hasEnded() || performance.now() > giveUpAtMs)
      throw new Error(`the sshd at ${address} does not listen: ${explain()}`);
    await delay(20);
  }
}

async function cleanUp() {
  for (const undo of cleanUpSteps.splice(0).reverse()) {
    try {
      await undo();
    } catch (error) {
      // Deleting a namespace also deletes its interfaces, so they may be gone already.
      if (!/Cannot find device/.test(String(error))) process.stderr.write(`${error}\n`);
    }
  }
}

let stopping = false;
async function stop(code) {
  if (stopping) return;
  stopping = true;
  await cleanUp();
  process.exit(code);
}
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => void stop(0));

try {
  mkdirSync(directory, { recursive: true });
  mkdirSync('/run/sshd', { recursive: true, mode: 0o755 });
  const key = path.join(directory, 'key');
  writeFileSync(path.join(directory, 'authorized_keys'), `${newKey(key)}\n`);
  chmodSync(path.join(directory, 'authorized_keys'), 0o600);
  const known = [];
  for (let index = 0; index < count; index += 1) known.push(await startHost(index));
  const knownHosts = path.join(directory, 'known_hosts');
  const nodesFile = path.join(directory, 'nodes.txt');
  writeFileSync(knownHosts, `${known.join('\n')}\n`);
  writeFileSync(
    nodesFile,
    `# one host a line: user@host:port\n${hosts.map(({ address }) => `root@${address}:22\n`).join('')}`,
  );
  const flags = `--driver ssh --nodes-file ${nodesFile} --ssh-key ${key} --ssh-known-hosts ${knownHosts}`;
  process.stdout.write(`${JSON.stringify({ flags, nodesFile, key, knownHosts, hosts })}\n`);
  process.stdin.on('end', () => void stop(0)).resume();
} catch (error) {
  process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
  await stop(1);
}
