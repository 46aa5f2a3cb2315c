/**
 * Finds the order and the step that a request asks for, in the API of the reference pipeline: from the path
 * `/payments/<order>/<step>`, or from an idempotency key `<order>:<step>:<epoch>`. The path works even when a client
 * sends a new key with every attempt.
 */

/**
 * Any other text belongs to another API. For example, `urn:uuid:…` and `/payments/v1/charges` contain no order and no
 * step.
 */
const knownStep = /^(?:capture|refund|reserve-.+|release-.+)$/s;

export function stepOf(path: string, idempotencyKey: string | undefined): string | undefined {
  if (path.startsWith('/payments/')) {
    const [, , order, step] = (path.split('?', 1)[0] ?? '').split('/');
    if (order !== undefined && step !== undefined && knownStep.test(step)) return `${decode(order)} ${step}`;
  }
  if (idempotencyKey === undefined) return undefined;
  const first = idempotencyKey.indexOf(':');
  const last = idempotencyKey.lastIndexOf(':');
  if (first <= 0 || last === first) return undefined;
  const step = idempotencyKey.slice(first + 1, last);
  return knownStep.test(step) ? `${idempotencyKey.slice(0, first)} ${step}` : undefined;
}

export function decode(text: string): string {
  if (!text.includes('%')) return text;
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
