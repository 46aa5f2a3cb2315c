/**
 * Checks a host's key and logs in to it. Each kind of failure has a message of its own, because the user must do
 * something different.
 */

import { existsSync } from 'node:fs';
import { homedir, userInfo } from 'node:os';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import ssh2, { type Client, type ServerHostKeyAlgorithm } from 'ssh2';
import { describeHost, type SshConfig, type SshHost } from '../../core/contracts/ssh.ts';
import { InfrastructureError } from '../../core/util/infrastructure-error.ts';
import { readUserFile } from '../../core/util/user-file.ts';
import { type Credentials, expandHome, readCredentials } from './credentials.ts';
import { fingerprintOf, hostKeyStatus, type KnownHost, knownKeyTypes, parseKnownHosts, typeOf } from './known-hosts.ts';

/** What is needed to log in to any of the hosts. It is read from files once. */
export interface Access {
  readonly credentials: Credentials;
  /** The file to add hosts to. */
  readonly knownHostsFile: string;
  /** The files that `known` is from, for messages. */
  readonly knownHostsFiles: string;
  readonly known: readonly KnownHost[];
  readonly trustAnyHost: boolean;
}

const readyTimeoutMs = 15_000;
/** If three of these intervals pass without a packet from the host, the connection is lost. */
const keepaliveMs = 5_000;
const keepalivesMissed = 3;

/**
 * Pauses between attempts to log in. The host's SSH server may be starting, or have too many logins at the moment
 * (`MaxStartups`).
 */
export const defaultRetriesMs: readonly number[] = [500, 1_500, 4_000];

const allKeyAlgorithms: readonly ServerHostKeyAlgorithm[] = [
  'ssh-ed25519',
  'ecdsa-sha2-nistp256',
  'ecdsa-sha2-nistp384',
  'ecdsa-sha2-nistp521',
  'rsa-sha2-512',
  'rsa-sha2-256',
];

export function readAccess(config: Pick<SshConfig, 'key' | 'knownHosts' | 'trustAnyHost'>): Access {
  const [knownHostsFile, ...others] =
    config.knownHosts === undefined ? defaultKnownHosts() : ([expandHome(config.knownHosts)] as const);
  const files = [knownHostsFile, ...others.filter((file) => existsSync(file))];
  return {
    credentials: readCredentials(config),
    knownHostsFile,
    knownHostsFiles: files.join(' or '),
    known: files.flatMap((file) => parseKnownHosts(readIfThere(file))),
    trustAnyHost: config.trustAnyHost,
  };
}

/** The files that ssh reads: UserKnownHostsFile and GlobalKnownHostsFile in ssh_config(5). */
function defaultKnownHosts(): readonly [string, ...string[]] {
  const ofUser = path.join(homedir(), '.ssh/known_hosts');
  return [ofUser, `${ofUser}2`, '/etc/ssh/ssh_known_hosts', '/etc/ssh/ssh_known_hosts2'];
}

/** A connection that is logged in. Always end it with `close`. */
export interface Connection {
  readonly client: Client;
  /** Resolves once the connection is closed. */
  close(): Promise<void>;
}

const closesWithinMs = 2_000;

/**
 * Logs in. Tries again after a failure that may pass by itself. After any other, throws an `InfrastructureError` that
 * says what to do.
 */
export async function connect(
  host: SshHost,
  access: Access,
  retriesMs: readonly number[] = defaultRetriesMs,
): Promise<Connection> {
  for (let attempt = 0; ; attempt += 1) {
    try {
      return await connectOnce(host, access);
    } catch (error) {
      const waitMs = retriesMs[attempt];
      if (!(error instanceof ConnectionFailure)) throw error;
      if (!error.mayPassByItself || waitMs === undefined)
        throw new InfrastructureError('deploy', error.message, error.advice, { cause: error });
      await delay(waitMs);
    }
  }
}

class ConnectionFailure extends Error {
  readonly mayPassByItself: boolean;
  readonly advice: string;

  constructor(message: string, advice: string, mayPassByItself: boolean) {
    super(message);
    this.advice = advice;
    this.mayPassByItself = mayPassByItself;
  }
}

function connectOnce(host: SshHost, access: Access): Promise<Connection> {
  const { credentials, trustAnyHost, known } = access;
  const username = host.user ?? userInfo().username;
  const client = new ssh2.Client();
  let keyFailure: ConnectionFailure | undefined;
  return new Promise((resolve, reject) => {
    const fail = (error: unknown): void => {
      // The promise is rejected already, so later errors of this client are ignored.
      client.on('error', () => undefined);
      client.destroy();
      reject(keyFailure ?? explain(error, host, username, credentials));
    };
    client.once('error', fail);
    client.once('ready', () => {
      client.off('error', fail);
      client.setNoDelay(true);
      resolve(connectionOf(client));
    });
    client.connect({
      host: host.host,
      port: host.port,
      username,
      authHandler: [...credentials.methodsFor(username)],
      readyTimeout: readyTimeoutMs,
      keepaliveInterval: keepaliveMs,
      keepaliveCountMax: keepalivesMissed,
      algorithms: { serverHostKey: [...algorithmsFor(knownKeyTypes(known, host.host, host.port))] },
      hostVerifier: (key: Buffer) => {
        if (!trustAnyHost) keyFailure = checkHostKey(host, access, key);
        return keyFailure === undefined;
      },
    });
  });
}

function connectionOf(client: Client): Connection {
  const closed = new Promise<void>((resolve) => {
    client.once('close', () => resolve());
  });
  return {
    client,
    async close() {
      const timer = setTimeout(() => client.destroy(), closesWithinMs);
      client.end();
      await closed;
      clearTimeout(timer);
    },
  };
}

/** Puts the algorithms of the host's known keys first, as OpenSSH does. */
function algorithmsFor(keyTypes: readonly string[]): readonly ServerHostKeyAlgorithm[] {
  const isKnown = (algorithm: string): boolean =>
    keyTypes.includes(algorithm.startsWith('rsa-') ? 'ssh-rsa' : algorithm);
  return [...allKeyAlgorithms.filter(isKnown), ...allKeyAlgorithms.filter((algorithm) => !isKnown(algorithm))];
}

function checkHostKey(
  host: SshHost,
  { known, knownHostsFile, knownHostsFiles }: Access,
  key: Buffer,
): ConnectionFailure | undefined {
  const fingerprint = `${typeOf(key)} ${fingerprintOf(key)}`;
  const name = describeHost(host);
  const toAdd = `compare the fingerprint with the host's own, then: ssh-keyscan -p ${host.port} ${host.host} >> ${knownHostsFile} (or --ssh-trust-any-host)`;
  switch (hostKeyStatus(known, host.host, host.port, key)) {
    case 'known':
      return undefined;
    case 'unknown':
      return new ConnectionFailure(`${name} is not in ${knownHostsFiles}; its key is ${fingerprint}`, toAdd, false);
    case 'certified':
      return new ConnectionFailure(
        `${knownHostsFiles} has only an authority for ${name} (@cert-authority). The harness can't check host certificates, so it needs the host's own key there: ${fingerprint}`,
        toAdd,
        false,
      );
    case 'changed':
      return new ConnectionFailure(
        `${name} has a different key than in ${knownHostsFiles}: ${fingerprint}. Another machine may be pretending to be this host`,
        `if the host was really installed again: ssh-keygen -R '${host.port === 22 ? host.host : `[${host.host}]:${host.port}`}' -f ${knownHostsFile}, and add its new key`,
        false,
      );
    case 'revoked':
      return new ConnectionFailure(
        `${name} has a key that ${knownHostsFiles} marks as revoked: ${fingerprint}`,
        'give the host a new key',
        false,
      );
  }
}

function explain(error: unknown, host: SshHost, username: string, { tried }: Credentials): ConnectionFailure {
  const { level, code, message } = error as {
    readonly level?: string;
    readonly code?: string;
    readonly message: string;
  };
  const name = describeHost(host);
  const byHand = `try it by hand: ssh -p ${host.port} ${username}@${host.host} true`;
  switch (level) {
    case 'client-authentication':
      return new ConnectionFailure(
        `${name} does not let ${username} in; tried: ${tried}`,
        `copy your public key to the host: ssh-copy-id -p ${host.port} ${username}@${host.host}`,
        false,
      );
    case 'client-timeout':
      return new ConnectionFailure(`${name} did not answer within ${readyTimeoutMs / 1000} s`, byHand, true);
    case 'client-dns':
      return new ConnectionFailure(
        `no address was found for ${host.host}: ${message}`,
        'check the spelling, or use an IP address',
        false,
      );
    case 'client-socket':
      return new ConnectionFailure(
        code === 'ECONNREFUSED'
          ? `nothing listens on port ${host.port} of ${host.host}`
          : `no connection to ${name}: ${message}`,
        byHand,
        true,
      );
    default:
      return new ConnectionFailure(`no connection to ${name}: ${message}`, byHand, level !== 'handshake');
  }
}

/** Returns an empty string if the file doesn't exist: then no host is known. */
function readIfThere(file: string): string {
  try {
    return readUserFile(file, 'credentials');
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return '';
    throw new InfrastructureError(
      'deploy',
      `${file} can't be read: ${String(error)}`,
      'use --ssh-known-hosts with another file',
    );
  }
}
