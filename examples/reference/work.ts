/** Work for a payment node that moves no money: a charge above the allowed maximum, for an order that doesn't exist. */
import { randomUUID } from 'node:crypto';
import { request } from 'undici';
import { withDeadline } from '../../core/util/deadline.ts';

/** The default of the pipeline's `DECLINE_ABOVE_CENTS`. */
export const declinesAboveCents = 2 ** 30;
const timeoutMs = 5000;

/**
 * The node decides about this charge and stores its decision, as for any other. The final state shows an account
 * without a record.
 */
export async function declinedCapture(url: string, signal: AbortSignal): Promise<boolean> {
  const order = `calibration-${randomUUID()}`;
  return withDeadline(signal, timeoutMs, async (deadline) => {
    const response = await request(`${url}/payments/${order}/capture`, {
      method: 'POST',
      headers: {
        'content-type': 'application/json',
        'idempotency-key': `${order}:capture:1`,
        // A separate fencing scope, so that this request can't depose the leader.
        'x-fencing-scope': 'calibration',
        'x-fencing-token': '1',
      },
      body: JSON.stringify({
        amountCents: declinesAboveCents + 1,
        cause: `${Date.now().toString(16).padStart(12, '0')}.0000.harness`,
      }),
      signal: deadline,
    });
    await response.body.dump();
    return response.statusCode === 200;
  });
}
