/** Signs events, and sends them to the application. */
import { createHmac } from 'node:crypto';
import type { ProviderContext } from '../definition.ts';
import { freshId } from '../respond.ts';
import { type Call, nowSeconds } from './account.ts';
import { secretsOf } from './variables.ts';

interface Endpoint {
  readonly role: string;
  readonly path: string;
  readonly secret?: string;
  readonly events?: readonly string[];
}

/** Stripe is never quicker, and a service would otherwise meet its webhook by chance. A race lets them meet. */
const eventDelayMs = 150;
const usualSecret = 'whsec_test';

export function emitterOf(
  endpoint: Endpoint | undefined,
  version: string | null,
  { webhook, variables, remark }: ProviderContext,
): Call['emit'] {
  return (type, object, previous) => {
    if (endpoint === undefined || endpoint.events?.includes(type) === false) return;
    const { role, path, secret } = endpoint;
    const created = nowSeconds();
    const body = JSON.stringify({
      id: `evt_${freshId()}`,
      object: 'event',
      type,
      created,
      api_version: version,
      livemode: false,
      pending_webhooks: 1,
      request: { id: null, idempotency_key: null },
      data: { object, previous_attributes: previous },
    });
    const secrets = secret === undefined ? secretsOf(role, variables) : [secret];
    if (secrets.length === 0)
      remark(`signs its events with ${usualSecret}, since ${role} has no variable such as STRIPE_WEBHOOK_SECRET`);
    const signatures = (secrets.length === 0 ? [usualSecret] : secrets).map(
      (one) => `v1=${createHmac('sha256', one).update(`${created}.${body}`).digest('hex')}`,
    );
    const headers = { 'content-type': 'application/json', 'stripe-signature': `t=${created},${signatures.join()}` };
    webhook(role, path, { headers, body, delayMs: eventDelayMs, inTurn: true });
  };
}
