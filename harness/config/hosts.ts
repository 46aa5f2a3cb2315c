/** Reads the hosts for the driver ssh: `user@host:port`, separated by commas, or one per line in a file. */
import { portSchema, type SshConfig, type SshHost } from '../../core/contracts/ssh.ts';
import { defined } from '../../core/util/defined.ts';
import { defaults } from './defaults.ts';
import type { SettingKey, SettingValues } from './settings.ts';
import { UsageError } from './usage-error.ts';

/** Reads `a`, `ada@a`, `a:2222` or `[::1]:2222`. Returns `undefined` for any other text. */
export function parseHost(
  text: string,
): { readonly host: string; readonly user?: string; readonly port?: number } | undefined {
  const match =
    /^(?:([^@\s]+)@)?(?:\[([0-9A-Fa-f:.]+)\]|([\w.-]+)|([0-9A-Fa-f]*:[0-9A-Fa-f]*:[0-9A-Fa-f:.]*))(?::(\d{1,5}))?$/.exec(
      text,
    );
  if (match === null) return undefined;
  const [, user, bracketed, name, bare, digits] = match;
  const host = bracketed ?? name ?? bare ?? '';
  if (host.startsWith('-')) return undefined;
  if (digits !== undefined && !portSchema.safeParse(Number(digits)).success) return undefined;
  return { host, ...defined({ user }), ...(digits === undefined ? {} : { port: Number(digits) }) };
}

/**
 * Returns `undefined` unless the driver is ssh. Throws a `UsageError` if a setting is wrong or `readText` can't read
 * the file of hosts.
 */
export function resolveHosts(
  values: SettingValues,
  driver: string,
  originOf: (key: SettingKey) => string,
  readText: (file: string) => string,
): SshConfig | undefined {
  const lines = [
    ...(values.nodes ?? []).map((text) => ({ text, origin: originOf('nodes') })),
    ...(values.nodesFile === undefined ? [] : hostLines(values.nodesFile, originOf('nodesFile'), readText)),
  ];
  if (driver !== 'ssh') {
    if (lines.length === 0) return undefined;
    throw new UsageError({
      code: 'conflicting-settings',
      happened: `${lines[0]?.origin} names a host to run nodes on, but the driver is ${driver}`,
      expected: 'the driver ssh',
      advice: '--driver ssh',
    });
  }
  if (lines.length === 0) {
    throw new UsageError({
      code: 'invalid-value',
      happened: 'the driver is ssh, but no host is given',
      expected: 'at least one host to run the nodes on',
      advice: '--nodes ada@host-1,ada@host-2, or --nodes-file with a file that has one host per line',
    });
  }
  const hosts = lines.map(({ text, origin }): SshHost => {
    const parsed = parseHost(text);
    if (parsed === undefined)
      throw new UsageError({
        code: 'invalid-value',
        happened: `${origin}: "${text}" is not a host`,
        expected: 'user@host:port; the user and the port are optional',
      });
    const user = parsed.user ?? values.sshUser;
    return { host: parsed.host, port: parsed.port ?? values.sshPort ?? defaults.sshPort, ...defined({ user }) };
  });
  refuseRepeated(hosts);
  return {
    hosts,
    trustAnyHost: values.sshTrustAnyHost ?? false,
    network: values.sshNetwork ?? defaults.sshNetwork,
    node: values.sshNode ?? defaults.sshNode,
    ...defined({ key: values.sshKey, knownHosts: values.sshKnownHosts }),
  };
}

function hostLines(
  file: string,
  origin: string,
  readText: (file: string) => string,
): readonly { text: string; origin: string }[] {
  let content: string;
  try {
    content = readText(file);
  } catch (error) {
    throw new UsageError({
      code: 'invalid-value',
      happened: `${origin}: the file ${file} can't be read: ${error instanceof Error ? error.message : String(error)}`,
      expected: 'a file with one user@host:port per line',
    });
  }
  return content.split(/\r\n|\r|\n/).flatMap((line, index) => {
    const text = line.replace(/#.*$/, '').trim();
    return text === '' ? [] : [{ text, origin: `${file}:${index + 1}` }];
  });
}

function refuseRepeated(hosts: readonly SshHost[]): void {
  const names = hosts.map(({ host, port: sshPort }) => `${host}:${sshPort}`);
  const repeated = names.find((name, index) => names.indexOf(name) !== index);
  if (repeated === undefined) return;
  throw new UsageError({
    code: 'invalid-value',
    happened: `the host ${repeated} is given twice`,
    expected: 'each host once',
  });
}
