/** `--stripe-webhook`: where the stand-in for Stripe sends its events, without a target file. */
import { UsageError } from '../../config/index.ts';
import type { ProjectSurvey } from '../../system/index.ts';

type Hosts = ProjectSurvey['outside'];

/** `roles`: those that have a port; customers call the first. The flag adds the stand-in if nothing else has. */
export function withStripeWebhook(outside: Hosts, roles: readonly string[], given: string | undefined): Hosts {
  if (given === undefined) return outside;
  const found = outside.find(({ provider }) => provider === 'stripe');
  const usual = roles.find((one) => found?.rolesWithSecret?.includes(one)) ?? roles[0] ?? '';
  const [, role = usual, path] = /^(?:([\w.-]+):)?(\/(?!\/)[^\s,]*)$/.exec(given) ?? [];
  if (path === undefined || !roles.includes(role))
    throw new UsageError({
      code: 'invalid-value',
      happened: `--stripe-webhook is ${JSON.stringify(given)}`,
      expected: `one path, as in /webhooks/stripe or ${usual}:/webhooks/stripe; these have a port: ${roles.join(', ')}`,
    });
  const stripe = { host: 'api.stripe.com', isMail: false, provider: 'stripe', source: '--stripe-webhook' };
  return [{ ...stripe, webhooks: { role, path } }, ...outside.filter((one) => one !== found)];
}
