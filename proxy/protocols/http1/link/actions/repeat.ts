/**
 * Makes the second delivery of a request. A network, a proxy or an impatient client may deliver any request twice. The
 * second delivery has the same body, unless the fault changes it. A changed body imitates a client that uses an
 * idempotency key again for another request.
 */
import type { FaultAction } from '../../../../../core/contracts/links.ts';

const ownLength = /^(?:content-length|transfer-encoding)$/i;

/** Returns all bytes of the second delivery. `head` includes the empty line at its end. */
export function copyRequest(head: Buffer, body: Buffer): Buffer {
  const [requestLine = '', ...fields] = head.toString('latin1').trim().split('\r\n');
  // The second delivery always has a `content-length`, even if the first was chunked.
  const kept = fields.filter((field) => !ownLength.test(field.slice(0, field.indexOf(':')).trim()));
  const lines = [requestLine, ...kept, `content-length: ${body.length}`];
  return Buffer.concat([Buffer.from(`${lines.join('\r\n')}\r\n\r\n`, 'latin1'), body]);
}

/** Returns the body of the second delivery, or `undefined` if there must be none. */
export function repeatedBody(
  body: Buffer,
  action: FaultAction | undefined,
  originalStatus: number | undefined,
): Buffer | undefined {
  switch (action?.does) {
    case 'repeat':
    case 'capture':
      return body;
    case 'repeat-changed': {
      // If the callee did not carry out the first delivery, it could connect the idempotency key with the changed body.
      // It would then refuse the caller's own request when the caller tries again.
      const wasCarriedOut = originalStatus !== undefined && originalStatus >= 200 && originalStatus < 300;
      return wasCarriedOut ? action.change(body) : undefined;
    }
    default:
      return undefined;
  }
}

export function isRepeated(action: FaultAction | undefined): boolean {
  return action?.does === 'repeat' || action?.does === 'repeat-changed' || action?.does === 'capture';
}
