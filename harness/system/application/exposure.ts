/** What the variables of commands lead to where no network namespace stops them, and what replaces them. */
import type { Application } from '../../../core/contracts/project.ts';
import type { ServiceHost } from '../../../core/contracts/service-host.ts';
import { isSecretVariable } from '../../../core/secrets/index.ts';
import { ofNoEffect } from '../compose/outside-hosts.ts';
import type { OptionValues } from '../option-values.ts';
import { providerAt, providers } from '../stand-ins/providers/index.ts';
import type { Target } from '../target.ts';
import { applicationOf } from './on-host.ts';
import type { Variables } from './process.ts';

export interface Exposure {
  readonly application: Application;
  /** The ports of localhost that are to lead to nodes and stand-ins. */
  readonly published: NonNullable<ServiceHost['loopback']>;
  /** The ports of 127.0.0.1 that a project in containers publishes. Its driver refuses to start if one is taken. */
  readonly held: readonly number[];
  /** The ports of localhost that variables name. */
  readonly named: readonly number[];
  /** `name`: for `--may-reach`. */
  readonly risks: readonly { readonly name: string; readonly what: string }[];
  /** The outside hosts that the user has allowed. */
  readonly allowed: readonly string[];
  /** The credentials of the shell that are emptied. */
  readonly withheld: readonly string[];
  /** Only those that change. `own`: what the command gets anyway. */
  variablesFor(detours: Detours, own?: Variables): Variables;
}

/** The port of 127.0.0.1 that replaces a port of localhost, or the host of a stand-in. */
export type Detours = ReadonlyMap<number | string, number>;

const usualPorts = { postg: 5432, mysql: 3306, mariadb: 3306, trilogy: 3306, redis: 6379, mongodb: 27_017, amqp: 5672 };
const onLoopback =
  /(?:(\b[a-z][\w+]*):\/\/(?:[^/\s]*@)?)?(?<![\w.-])(?:localhost|127\.0\.0\.1|0\.0\.0\.0|\[::1\])(?![\w.-])(?::(\d+))?/gi;
const isLoopback = (host: string): boolean => /^(?:(?:.*\.)?localhost|127\.[\d.]+|0\.0\.0\.0|\[?::1?\]?)$/.test(host);

const ofStore = /^(?:PG|DB_|DATABASE|POSTGRES|MYSQL|MARIADB|REDIS|MONGO|RABBITMQ|AMQP|KAFKA|NATS)/i;
const storeUrl = /^(?:jdbc|postg|mysql|mariadb|trilogy|redis|mongodb|amqp|nats|libsql|prisma|sqlite|sqlserver)[\w+]*:/i;
/** Not the mirror of a package manager. */
const ofService = /^(?!(?:PIP|UV|NPM|YARN)_).*_(?:UR[LI]S?|ENDPOINT)(?:_|$)/i;
const ofMail = /^(?:SMTP|E?MAIL|MAILER)_/i;
/** With these, an application signs and encrypts for itself. They open no account. */
const ofItself =
  /^(?:(?:DJANGO|FLASK|APP|NEXTAUTH|(?:BETTER_)?AUTH|PAYLOAD|CRON)_)?(?:SECRET(?:_KEY(?:_BASE)?)?|KEY)$|JWT|SESSION_(?:SECRET|KEY)|COOKIE|CSRF|ENCRYPTION|SALT|WEBHOOK_SECRET|ENDPOINT_SECRET|SIGNING|PUBLISHABLE|PUBLIC/i;
/** Providers make longer keys. A shorter one is a placeholder. */
const keyLengthMin = 16;

/** A script with `docker compose up` or `exec` would reach the team's own containers and volumes. */
const withoutEngine = { DOCKER_HOST: 'unix:///out-of-reach-of-the-run', DOCKER_CONTEXT: '' };

/** The test's browser would call a public address, such as that of a hosted Supabase. */
const mayBeCalled = (name: string): boolean => ofStore.test(name) || !ofNoEffect.test(name.replace('PUBLIC', ''));

function withPorts(name: string, value: string, replace: (port: number) => number | undefined): string {
  if (/(?:^|_|PG)PORT$/i.test(name) && /^\d+$/.test(value)) return String(replace(Number(value)) ?? value);
  return value.replace(onLoopback, (address, scheme: string = '', given?: string) => {
    const port = Number(given ?? Object.entries(usualPorts).find(([start]) => scheme.startsWith(start))?.[1]);
    const other = port > 0 ? replace(port) : undefined;
    return other === undefined ? address : `${address.replace(/:\d+$/, '')}:${other}`;
  });
}

export function portsNamedIn(name: string, value: string): readonly number[] {
  const ports: number[] = [];
  withPorts(name, value, (port) => void ports.push(port));
  return ports.filter((port) => port > 0 && port < 65_536);
}

/** A Unix socket or a file has the host `/`. `undefined`: it is no address. */
function hostIn(name: string, value: string): string | undefined {
  const inSettings = /(?:^|[\s;?&:])(?:host|server|socket|unix_socket)=([^\s;&,:]+)/i.exec(value)?.[1];
  const inUrl = /^[\w+:]+:\/\/(?:[^/]*@)?(\[[^\]]*\]|[^/:?,;]*)/.exec(value)?.[1];
  const isHost = /(?:HOST|HOSTNAME|SERVERS?|BROKERS?|ADDR|ADDRESS|ENDPOINT|SOCKET)$/i.test(name);
  const [, word = ''] = /^([\w./-]+)(?:[:,]|$)/.exec(value) ?? [];
  // In other variables, a name without a dot is mostly a choice, as in `WEB_SERVER=puma`.
  const isAddress = /[./]/.test(word) || (ofStore.test(name) && !/^(?:none|null|true|false|\d*)$/i.test(word));
  const host = inSettings ?? inUrl ?? (isHost && isAddress ? word : undefined);
  return (host === '' || /^(?:sqlite|file)[\w+]*:(?!:memory:)/.test(value) ? '/' : host)?.toLowerCase();
}

export function exposureOf(
  target: Target,
  values: OptionValues = {},
  customer?: readonly string[],
  shell = process.env as Variables,
): Exposure {
  const { project, standIns = {}, clientRole } = target;
  if (project === undefined) throw new Error(`${target.name} has no project`);
  const application = applicationOf(project, customer);
  const { processes, roles, variables: sets, commands, mayReach } = application;
  const settings = target.services?.(values).settings ?? new Map<string, never>();
  const hosts = project.hostsOf?.(values) ?? new Map<string, never>();
  const isOurs = (host: string): boolean => hosts.has(host) || Object.hasOwn(standIns, host);
  const aliases = [...hosts.values()].flatMap((host) => host.aliases);
  // For an application, other names than those of its stores lead nowhere in the run.
  const harmless = project.application === undefined ? [...aliases, ...project.outside] : [];
  const held = [...hosts.values()].flatMap(({ published }) => published).concat(project.inboxesOf?.(values) ?? []);
  const inFiles = sets.flatMap((set) => Object.entries(set));
  const declared = new Set(inFiles.map(([name]) => name));
  // Only the framework knows which file it reads, so all count. The shell wins over them.
  const all = [...inFiles, ...Object.entries(shell)].filter(
    ([name, value]) => (shell[name] ?? value) === value || commands.includes(value),
  );
  const ofApplication = all.filter(([name, value]) => declared.has(name) || ofStore.test(name) || storeUrl.test(value));
  // No proxy sees a call to localhost, so there the other addresses of the shell count too.
  const ofServices = all.filter(([name]) => ofService.test(name) && mayBeCalled(name));
  const logins = [...settings].flatMap(([role, { environment }]) =>
    roles.includes(role) ? [] : Object.entries(environment).filter(([name]) => /ROOT|MASTER/.test(name)),
  );

  const isCredential = (name: string, value: string): boolean =>
    value.length >= keyLengthMin &&
    isSecretVariable(name, value) &&
    !(ofItself.test(name) || ofStore.test(name) || name === 'PWD' || /^(?:\/|whsec_)/.test(value)) &&
    !logins.some(([, login]) => login === value);
  const ready = Object.values(providers).filter((one) => one.hosts.some(isOurs));
  /** `undefined`: no stand-in seems to take this key. */
  const placeholderFor = (name: string): string | undefined => {
    const words = name.toLowerCase().split('_');
    const hasStandIn = Object.entries(standIns).some(([host, { protocol }]) =>
      protocol === 'smtp'
        ? ofMail.test(name)
        : providerAt(host) === undefined && words.includes(host.split('.').at(-2) ?? host),
    );
    return (
      ready.find(({ keyVariables }) => keyVariables.test(name))?.placeholderKey ??
      (hasStandIn ? 'seamproof' : undefined)
    );
  };
  const riskOf = (name: string, value: string): string | undefined => {
    const host = hostIn(name, value);
    const isCalled = storeUrl.test(value) || mayBeCalled(name);
    if (host !== undefined && isCalled && !isLoopback(host) && !isOurs(host) && !harmless.includes(host))
      return `${name} names ${host.includes('/') ? 'a file or a Unix socket' : host} (set it to localhost or to nothing in your shell)`;
    const isReplaced = placeholderFor(name) !== undefined && !commands.includes(value);
    return isCredential(name, value) && !isReplaced
      ? `${name} looks like a credential (set ${name}=none in your shell)`
      : undefined;
  };
  const risks = new Map(
    ofApplication.flatMap(([name, value]) => [riskOf(name, value) ?? []].flat().map((what) => [name, what])),
  );

  const replaced = (name: string, value: string, detours: Detours): string => {
    if (mayReach.includes(name)) return value;
    if (isCredential(name, value)) return placeholderFor(name) ?? '';
    const host = hostIn(name, value) ?? '';
    const port = detours.get(host);
    if (port === undefined) return withPorts(name, value, (one) => detours.get(one));
    return value.toLowerCase() === host
      ? standIns[host]?.protocol === 'smtp'
        ? 'localhost'
        : value
      : value.replace(new RegExp(`(?<=^|//|@)${host}(?::\\d+)?(?=[/?]|$)`, 'i'), `localhost:${port}`);
  };
  return {
    application,
    held: project.application === undefined ? held.map(({ port }) => port) : [],
    published: (hosts.get(processes[0] ?? '')?.loopback ?? []).filter(({ to }) => isOurs(to)),
    named: [...ofApplication, ...ofServices].flatMap(([name, value]) => portsNamedIn(name, value)),
    risks: [...risks].map(([name, what]) => ({ name, what })),
    allowed: [
      ...mayReach.filter((name) => name.includes('.')),
      ...all.flatMap(([name, value]) => (mayReach.includes(name) && hostIn(name, value)) || []),
    ],
    withheld: Object.entries(shell).flatMap(([name, value]) =>
      value && !replaced(name, value, new Map()) ? name : [],
    ),
    variablesFor(detours, own = {}) {
      const given: Variables = {
        ...Object.fromEntries(inFiles),
        ...settings.get(clientRole)?.environment,
        ...shell,
        ...own,
      };
      const changed = [...all, ...Object.entries(own)].filter(
        ([name, value]) => replaced(name, value, detours) !== value,
      );
      // The host of a mail server has its port in another variable.
      const mailPorts = changed.flatMap(([name]) => {
        const port = detours.get(given[name]?.toLowerCase() ?? '');
        return port === undefined ? [] : [[name.replace(/[A-Z]+$/i, 'PORT'), String(port)] as const];
      });
      const baseUrls = ready.flatMap(({ hosts: [host = ''], baseUrl: { variables = [], path = '' } = {} }) =>
        detours.has(host)
          ? variables
              .filter((name) => !given[name])
              .map((name) => [name, `http://127.0.0.1:${detours.get(host)}${path}`] as const)
          : [],
      );
      return Object.fromEntries([
        ...baseUrls,
        ...changed.map(([name]) => [name, replaced(name, given[name] ?? '', detours)] as const),
        ...mailPorts,
        ...Object.entries(withoutEngine),
      ]);
    },
  };
}
