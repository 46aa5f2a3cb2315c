/**
 * Checks a host's key against OpenSSH's `known_hosts` file (the format is in sshd(8)). Without this check, another
 * machine could pretend to be the host. It would receive our program, and its responses would count as the target's.
 */
import { createHash, createHmac } from 'node:crypto';
import { defined } from '../../core/util/defined.ts';

export interface KnownHost {
  readonly marker?: string;
  /** Host patterns separated by commas, or one hashed name. */
  readonly hosts: string;
  readonly type: string;
  /** In base64, as in the file. */
  readonly key: string;
}

/**
 * `changed`: the file has another key of this type for the host. `unknown`: the file has no key of this type for it.
 * `certified`: the same, but the file trusts an authority to certify the host's keys. We can't check certificates,
 * because the SSH library doesn't know them.
 */
export type HostKeyStatus = 'known' | 'unknown' | 'certified' | 'changed' | 'revoked';

export function parseKnownHosts(text: string): readonly KnownHost[] {
  return text.split('\n').flatMap((line) => {
    const words = line.trim().split(/\s+/);
    const marker = words[0]?.startsWith('@') === true ? words.shift() : undefined;
    const [hosts, type, key] = words;
    if (hosts === undefined || hosts.startsWith('#') || type === undefined || key === undefined) return [];
    return [{ hosts, type, key, ...defined({ marker }) }];
  });
}

/** `key` is the public key as the host has sent it. It begins with its type. */
export function hostKeyStatus(known: readonly KnownHost[], host: string, port: number, key: Buffer): HostKeyStatus {
  const base64 = key.toString('base64');
  const entries = known.filter(({ hosts }) => namesOf(host, port).some((name) => matchesName(hosts, name)));
  if (entries.some((entry) => entry.marker === '@revoked' && entry.key === base64)) return 'revoked';
  const { hostKeys, isForPort } = hostKeysOf(known, host, port);
  if (hostKeys.some((entry) => entry.key === base64)) return 'known';
  // A key that is known for another port says nothing against this one.
  if (isForPort && hostKeys.some(({ type }) => type === typeOf(key))) return 'changed';
  return entries.some(({ marker }) => marker === '@cert-authority') ? 'certified' : 'unknown';
}

/**
 * The types of the keys that a host is known by. The host should use one of these, because a key of another type would
 * be unknown.
 */
export function knownKeyTypes(known: readonly KnownHost[], host: string, port: number): readonly string[] {
  return [...new Set(hostKeysOf(known, host, port).hostKeys.map(({ type }) => type))];
}

/**
 * As ssh does, this looks for the host with its port first. If there is no such line, the host's lines without a port
 * count.
 */
function hostKeysOf(known: readonly KnownHost[], host: string, port: number) {
  const keysOf = (name: string) =>
    known.filter(({ hosts, marker }) => marker === undefined && matchesName(hosts, name));
  const [name, ...others] = namesOf(host, port);
  const forPort = keysOf(name);
  return forPort.length > 0
    ? { hostKeys: forPort, isForPort: true }
    : { hostKeys: others.flatMap(keysOf), isForPort: false };
}

function namesOf(host: string, port: number): readonly [string, ...string[]] {
  const name = host.toLowerCase();
  return port === 22 ? [name] : [`[${name}]:${port}`, name];
}

export function typeOf(key: Buffer): string {
  const length = key.length < 4 ? 0 : key.readUInt32BE(0);
  return key.subarray(4, 4 + length).toString('latin1');
}

/** The fingerprint that `ssh-keygen -l` shows. */
export function fingerprintOf(key: Buffer): string {
  return `SHA256:${createHash('sha256').update(key).digest('base64').replace(/=+$/, '')}`;
}

function matchesName(patterns: string, name: string): boolean {
  if (patterns.startsWith('|')) return matchesHash(patterns, name);
  let matched = false;
  for (const pattern of patterns.toLowerCase().split(',')) {
    if (pattern.startsWith('!') && matchesPattern(pattern.slice(1), name)) return false;
    if (matchesPattern(pattern, name)) matched = true;
  }
  return matched;
}

/** The format is `|1|salt|hash`. It hides the host's name from readers of the file. */
function matchesHash(entry: string, name: string): boolean {
  const [, version, salt, hash] = entry.split('|');
  if (version !== '1' || salt === undefined || hash === undefined) return false;
  return createHmac('sha1', Buffer.from(salt, 'base64')).update(name).digest('base64') === hash;
}

function matchesPattern(pattern: string, name: string): boolean {
  const expression = pattern
    .replaceAll(/[\\^$.+()[\]{}|]/g, String.raw`\$&`)
    .replaceAll('*', '.*')
    .replaceAll('?', '.');
  return new RegExp(`^${expression}$`).test(name);
}
