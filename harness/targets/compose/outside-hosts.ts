/** The outside services that a compose project seems to call, by the variables of its services. */
import { isOutsideName } from '../../stand-ins/definition.ts';
import { hostOf } from './hosts.ts';
import type { Service } from './services.ts';

export interface OutsideHost {
  readonly host: string;
  readonly isMail: boolean;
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

/** `replaced`: services that a stand-in for mail replaces under their own name. */
export function outsideHostsOf(services: readonly Service[], replaced: readonly string[]): readonly OutsideHost[] {
  const inside = services.flatMap(({ name, given }) => {
    const { aliases, links } = hostOf(given);
    return [name, ...aliases, ...links.map(({ alias }) => alias)].map((one) => one.toLowerCase());
  });
  const found = new Map(replaced.map((host) => [host, { host, isMail: true, source: 'in place of that service' }]));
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
