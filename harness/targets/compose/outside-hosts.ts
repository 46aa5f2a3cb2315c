/** The outside services that a compose project seems to call, by the variables of its services. */
import { readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { isOutsideName } from '../stand-ins/definition.ts';
import { hostOf } from './hosts.ts';
import type { Service } from './services.ts';

export interface OutsideHost {
  readonly host: string;
  readonly isMail: boolean;
  /** A stand-in for it is ready. `secret`: the variable that has the secret of its webhooks. */
  readonly stripe?: { readonly role: string; readonly secret: string | undefined };
  /** Where it was seen, such as `PAY_URL of api`. Never the value, which may have a password. */
  readonly source: string;
}

const ofMailServer = /(?:^|[_.])(?:SMTP|E?MAIL|MAILER)[_.]*(?:HOST|HOSTNAME|SERVER|ADDR|ADDRESS)$/i;
/** Addresses for browsers are never called. Telemetry is, but at a stand-in each report would count as an effect. */
const ofNoEffect =
  /(?:^|_)(?:PUBLIC|ORIGINS?|CORS|FRONTEND|SITE|REDIRECT|CALLBACK|PROXY|SENTRY|OTEL|OTLP|TELEMETRY|JAEGER|ZIPKIN)(?:_|$)/i;

export function catchesMail({ name, given }: Service): boolean {
  return !given.build && isOutsideName(name) && /(?:^|\/)(?:mailpit|mailhog|maildev)(?:[:@]|$)/.test(given.image ?? '');
}

const manifests = [
  'package.json',
  'requirements.txt',
  'pyproject.toml',
  'Gemfile',
  'go.mod',
  'composer.json',
  'pom.xml',
];
const namesSdk = /^[ \t]*["']?stripe\b|"stripe"|gem ["']stripe|stripe\/stripe-|stripe-java/im;

function stripeOf({ name, environment, directory, given }: Service): OutsideHost | undefined {
  const variables = Object.keys(environment).filter((variable) => /(?:^|_)STRIPE_/i.test(variable));
  const hasSdk = (file: string): boolean => {
    const whole = path.join(directory, file);
    return statSync(whole, { throwIfNoEntry: false })?.isFile() === true && namesSdk.test(readFileSync(whole, 'utf8'));
  };
  const sign = variables[0] ?? (given.build ? manifests.find(hasSdk) : undefined);
  const stripe = { role: name, secret: variables.find((variable) => /WEBHOOK|SIGNING|ENDPOINT/i.test(variable)) };
  return sign === undefined
    ? undefined
    : { host: 'api.stripe.com', isMail: false, stripe, source: `${sign} of ${name}` };
}

/** `replaced`: services that a stand-in for mail replaces under their own name. */
export function outsideHostsOf(services: readonly Service[], replaced: readonly string[]): readonly OutsideHost[] {
  const inside = services.flatMap(({ name, given }) => {
    const { aliases, links } = hostOf(given);
    return [name, ...aliases, ...links.map(({ alias }) => alias)].map((one) => one.toLowerCase());
  });
  const found = new Map<string, OutsideHost>(
    replaced.map((host) => [host, { host, isMail: true, source: 'in place of that service' }]),
  );
  const stripe = services.map(stripeOf).find(Boolean);
  if (stripe !== undefined) found.set(stripe.host, stripe);
  for (const { name, environment } of services)
    for (const [variable, value] of Object.entries(environment)) {
      const url = URL.parse(ofMailServer.test(variable) && !/[/@]/.test(value) ? `smtp://${value}` : value);
      if (url === null || !/^(?:https?|smtps?):$/.test(url.protocol) || ofNoEffect.test(variable)) continue;
      const host = url.hostname.toLowerCase();
      if (!isOutsideName(host) || host.endsWith('.docker.internal') || [...inside, ...found.keys()].includes(host))
        continue;
      found.set(host, { host, isMail: url.protocol.startsWith('smtp'), source: `${variable} of ${name}` });
    }
  return [...found.values()];
}
