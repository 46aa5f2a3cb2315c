/** The registry of providers that have a ready-made stand-in. A new one is a file here, and a line below. */
import { z } from 'zod';
import { requireShape } from '../../../user-code/index.ts';
import { type StandIn, standIn } from '../definition.ts';
import { withOwnRoutes } from '../routes.ts';
import { stripe } from '../stripe/index.ts';
import { anthropic } from './anthropic.ts';
import { openai } from './openai.ts';
import { postmark } from './postmark.ts';
import type { Provider } from './provider.ts';
import { resend } from './resend.ts';
import { sendgrid } from './sendgrid.ts';

export const providers: Readonly<Record<string, Provider>> = {
  stripe,
  resend,
  sendgrid,
  postmark,
  openai,
  anthropic,
};

/** The name of the provider that has this host. */
export const providerAt = (host: string): string | undefined =>
  Object.keys(providers).find((name) => providers[name]?.hosts.includes(host));

/**
 * The ready-made stand-in for a provider, such as `resend` or `openai`. `routes` adds or replaces routes. See
 * docs/guides/stand-ins.md.
 */
export function providerStandIn(name: string, options: { readonly routes?: StandIn['routes'] } = {}): StandIn {
  const schema = z.strictObject({ name: z.enum(Object.keys(providers)), routes: z.looseObject({}).optional() });
  requireShape('providerStandIn', schema, { ...options, name }, "providerStandIn('resend')");
  const ready = providers[name]?.standIn();
  return standIn({ ...ready, routes: withOwnRoutes(ready?.routes ?? {}, options.routes) });
}
