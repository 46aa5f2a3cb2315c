/**
 * The relay's tables of packet rules. Each is owned by an `nft` that runs until its input ends, so the kernel removes
 * it however the relay ends. Before Linux 5.13 there are no owners, and only a relay that ends in order removes them.
 */
import { type ChildProcess, execFile, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';

/** `undefined`: it has no owner. */
const owners = new Map<string, ChildProcess | undefined>();

/** The first line makes the second one work if there is no such table. */
const without = (name: string): string => `table inet ${name}\ndelete table inet ${name}\n`;

export function run([program = '', ...words]: readonly string[], input = ''): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = execFile(program, words, (error, output, complaint) =>
      error === null ? resolve(output) : reject(new Error(`${program}: ${complaint.trim() || error.message}`)),
    );
    child.stdin?.on('error', () => undefined).end(input);
  });
}

export const listTable = (name: string): Promise<string> => run(['nft', 'list', 'table', 'inet', name]);

/** The kernel checks the rules and that tables can have owners, and drops them. */
export const tryTable = (body: string): Promise<string> =>
  run(['nft', '--check', '-f', '-'], `table inet seamproof_trial { flags owner\n${body}\n}\n`);

/** It outlives the relay. */
export const addLastingTable = (name: string, body: string): Promise<string> =>
  run(['nft', '-f', '-'], `${without(name)}table inet ${name} {\n${body}\n}\n`);

/** `needsOwner`: no other process would clean up after a relay that was killed. */
export async function addTable(name: string, body: string, needsOwner: boolean): Promise<string> {
  const owner = spawn('nft', ['--interactive'], { stdio: ['pipe', 'ignore', 'pipe'] });
  owners.set(name, owner);
  const giveUp = (): void => {
    owner.stdin.destroy();
    if (owners.get(name) === owner) owners.set(name, undefined);
  };
  owner.on('error', giveUp).on('exit', giveUp);
  // Its line editor also complains there, of an image without a terminal database.
  owner.stderr.on('data', (bytes: Buffer) => void (bytes.includes('Error') && giveUp()));
  owner.stdin.on('error', giveUp).write(`table inet ${name} { flags owner; ${body.replaceAll('\n', ' ; ')} ; }\n`);
  for (let left = 200; left > 0 && owners.get(name) === owner; left -= 1)
    if ((await listTable(name).catch(() => '')).includes('flags owner') && owners.get(name) === owner) return '';
  giveUp();
  if (needsOwner) throw new Error(`nft --interactive made no table with an owner${await tryTable(body)}`);
  return addLastingTable(name, body);
}

export async function removeTable(name: string): Promise<string> {
  const owner = owners.get(name);
  if (owner?.kill('SIGKILL') === true) await once(owner, 'exit');
  else await run(['nft', '-f', '-'], without(name));
  owners.delete(name);
  return '';
}

/** `inherited`: a table that a killed relay may have left in this network. */
export function removeAllTables(inherited: string): void {
  for (const name of new Set([...owners.keys(), inherited]))
    if (owners.get(name)?.kill('SIGKILL') !== true) spawnSync('nft', ['-f', '-'], { input: without(name) });
}
