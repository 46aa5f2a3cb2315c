/**
 * A replica never looks into a value, so it keeps the text that the proposer sent. To parse the stock of a popular SKU
 * and write it out again took a quarter of a replica's time.
 */
import type { Envelope } from './protocol.ts';

/** A proposer puts the value at the end of an accept, and gives its length in bytes in this header. */
export const valueBytesHeader = 'x-value-bytes';
/** What follows the value in such an accept. */
export const afterValue = '}}';

export class SealedEnvelope implements Envelope {
  readonly operationIds: readonly string[];
  readonly open: boolean;
  readonly valueText: string;

  constructor({ operationIds, open }: Omit<Envelope, 'value'>, valueText: string) {
    this.operationIds = operationIds;
    this.open = open;
    this.valueText = valueText;
  }

  get value(): unknown {
    return JSON.parse(this.valueText);
  }
}

/**
 * Like `JSON.stringify`, for an object with an envelope that may be sealed. The object needs at least one other
 * property.
 */
export function stringifyWithEnvelope<Holder extends { readonly envelope: Envelope | null }>(holder: Holder): string {
  const { envelope, ...rest } = holder;
  if (!(envelope instanceof SealedEnvelope)) return JSON.stringify(holder);
  const { valueText, operationIds, open } = envelope;
  return `${JSON.stringify(rest).slice(0, -1)},"envelope":{"value":${valueText},${JSON.stringify({ operationIds, open }).slice(1)}}`;
}
