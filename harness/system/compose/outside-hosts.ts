/** The outside services that a compose project seems to call, by the variables and packages of its services. */

import type { PublishedPort } from '../../../core/contracts/service-host.ts';
import { isOutsideName } from '../stand-ins/definition.ts';
import { providersInUse } from '../stand-ins/providers/in-use.ts';
import { providerAt, providers } from '../stand-ins/providers/index.ts';
import { isWebhookSecret } from '../stand-ins/stripe/variables.ts';
import { hostOf } from './hosts.ts';
import type { Service } from './services.ts';

export interface OutsideHost {
  readonly host: string;
  readonly isMail: boolean;
  /** Its name in the registry of ready-made stand-ins. */
  readonly provider?: string | undefined;
  /** The services that have a secret for Stripe's webhooks. */
  readonly rolesWithSecret?: readonly string[];
  readonly webhooks?: { readonly role: string; readonly path: string };
  /** Where it was seen, such as `PAY_URL of api`. Never the value, which may have a password. */
  readonly source: string;
}

const ofMailServer = /(?:^|[_.])(?:SMTP|E?MAIL|MAILER)[_.]*(?:HOST|HOSTNAME|SERVER|ADDR|ADDRESS)$/i;
/** Addresses for browsers are never called. Telemetry is, but at a stand-in each report would count as an effect. */
export const ofNoEffect =
  /(?:^|_)(?:PUBLIC|ORIGINS?|CORS|FRONTEND|SITE|REDIRECT|CALLBACK|PROXY|SENTRY|OTEL|OTLP|TELEMETRY|JAEGER|ZIPKIN)(?:_|$)/i;

export function catchesMail({ name, given }: Service): boolean {
  // A project may build its own image of MailDev, which is a package of npm.
  if (given.build) return name === 'maildev';
  return isOutsideName(name) && /(?:^|\/)(?:mailpit|mailhog|maildev|mailcatcher)(?:[:@]|$)/.test(given.image ?? '');
}

/** MailCatcher has no SMTP login, and MailDev has one only if it is given a user. */
export const offersNoLogin = ({ name, given, environment }: Service): boolean =>
  /maildev|mailcatcher/.test(given.image ?? name) && !/incoming.user/i.test(JSON.stringify([given, environment]));

/** The published ports of a service that catches mail, except that of SMTP. */
export function inboxesOf(service: Service): readonly (PublishedPort & { readonly isMailHog: boolean })[] {
  const isMailHog = service.given.image?.includes('mailhog') === true;
  const ports = catchesMail(service) ? hostOf(service.given).published : [];
  return ports.filter(({ target }) => target !== 1025 && target !== 25).map((port) => ({ ...port, isMailHog }));
}

/** The host that a service seems to call by this variable. It may still be another service. */
export function hostIn(variable: string, value: string): Pick<OutsideHost, 'host' | 'isMail'> | undefined {
  const url = URL.parse(ofMailServer.test(variable) && !/[/@]/.test(value) ? `smtp://${value}` : value);
  if (url === null || !/^(?:https?|smtps?):$/.test(url.protocol) || ofNoEffect.test(variable)) return undefined;
  const host = url.hostname.toLowerCase();
  const isOutside = isOutsideName(host) && !host.endsWith('.docker.internal');
  return isOutside ? { host, isMail: url.protocol.startsWith('smtp') } : undefined;
}

const sourcesOf = ({
  directory,
  given,
  mounts,
}: Pick<Service, 'directory' | 'given' | 'mounts'>): readonly string[] => [
  ...(given.build ? [directory] : []),
  ...[...mounts.values()].flatMap(({ source }) => source ?? []),
];

/** `replaced`: services that a stand-in for mail replaces under their own name. */
export function outsideHostsOf(services: readonly Service[], replaced: readonly string[]): readonly OutsideHost[] {
  const inside = services.flatMap(({ name, given }) => {
    const { aliases, links } = hostOf(given);
    return [name, ...aliases, ...links.map(({ alias }) => alias)].map((one) => one.toLowerCase());
  });
  const found = new Map<string, OutsideHost>(
    replaced.map((host) => [host, { host, isMail: true, source: 'in place of that service' }]),
  );
  const rolesWithSecret = services
    .filter(({ environment }) => Object.entries(environment).some(([name, value]) => isWebhookSecret({ name, value })))
    .map(({ name }) => name);
  for (const { name, environment, ...rest } of services)
    for (const [provider, sign] of providersInUse(Object.keys(environment), sourcesOf(rest)))
      for (const host of providers[provider]?.hosts ?? [])
        if (!found.has(host) && !inside.includes(host))
          found.set(host, { host, isMail: false, provider, rolesWithSecret, source: `${sign} of ${name}` });
  for (const { name, environment } of services)
    for (const [variable, value] of Object.entries(environment)) {
      const called = hostIn(variable, value);
      if (called !== undefined && !inside.includes(called.host) && !found.has(called.host))
        found.set(called.host, { ...called, provider: providerAt(called.host), source: `${variable} of ${name}` });
    }
  return [...found.values()];
}
