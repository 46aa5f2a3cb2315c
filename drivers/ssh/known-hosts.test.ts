import { createHmac } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { fingerprintOf, hostKeyStatus, knownKeyTypes, parseKnownHosts } from './known-hosts.ts';

function keyOf(type: string, content: string): Buffer {
  const length = Buffer.alloc(4);
  length.writeUInt32BE(type.length);
  return Buffer.concat([length, Buffer.from(type), Buffer.from(content)]);
}

const key = keyOf('ssh-ed25519', 'one');
const other = keyOf('ssh-ed25519', 'two');
const rsa = keyOf('ssh-rsa', 'three');
const lineFor = (hosts: string, of = key, marker = ''): string =>
  `${marker}${hosts} ${of.subarray(4, 4 + of.readUInt32BE(0)).toString()} ${of.toString('base64')} a comment`;
const statusOf = (text: string, host: string, port = 22, shown = key) =>
  hostKeyStatus(parseKnownHosts(text), host, port, shown);

describe('known_hosts', () => {
  it('matches a host by name, address or pattern, and by port unless it is 22', () => {
    expect(statusOf(lineFor('a,10.0.0.1'), 'a')).toBe('known');
    expect(statusOf(lineFor('a,10.0.0.1'), '10.0.0.1')).toBe('known');
    expect(statusOf(lineFor('*.example.org'), 'A.example.org')).toBe('known');
    expect(statusOf(lineFor('[a]:2222'), 'a', 2222)).toBe('known');
    expect(statusOf(lineFor('a'), 'a', 2222)).toBe('known');
    expect(statusOf(lineFor('a'), 'a', 2222, other)).toBe('unknown');
    expect(statusOf(lineFor('[a]:2222'), 'a')).toBe('unknown');
    expect(statusOf(lineFor('*.example.org,!b.example.org'), 'b.example.org')).toBe('unknown');
    expect(statusOf(lineFor('a.b'), 'axb')).toBe('unknown');
  });

  it('matches a host whose name is hashed', () => {
    const salt = Buffer.from('01234567890123456789');
    const hash = createHmac('sha1', salt).update('[a]:2222').digest('base64');
    const line = lineFor(`|1|${salt.toString('base64')}|${hash}`);
    expect(statusOf(line, 'a', 2222)).toBe('known');
    expect(statusOf(line, 'b', 2222)).toBe('unknown');
  });

  it('distinguishes a changed key from a key of another type, and never accepts a revoked key or the key of an authority', () => {
    expect(statusOf(lineFor('a'), 'a', 22, other)).toBe('changed');
    expect(statusOf(lineFor('a'), 'a', 22, rsa)).toBe('unknown');
    expect(statusOf(`${lineFor('a')}\n${lineFor('a', key, '@revoked ')}`, 'a')).toBe('revoked');
    expect(statusOf(lineFor('a', key, '@cert-authority '), 'a')).toBe('certified');
    expect(statusOf(`# ${lineFor('a')}`, 'a')).toBe('unknown');
  });

  it('lists the types of the keys that a host is known by', () => {
    expect(knownKeyTypes(parseKnownHosts(`${lineFor('a', rsa)}\n${lineFor('b')}`), 'a', 22)).toEqual(['ssh-rsa']);
  });

  it('shows fingerprints as ssh-keygen does', () => {
    expect(fingerprintOf(key)).toMatch(/^SHA256:[A-Za-z0-9+/]{43}$/);
  });
});
