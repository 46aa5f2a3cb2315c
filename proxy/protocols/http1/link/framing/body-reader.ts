/** The ways in which a message marks the end of its body, and the interface of the readers that find this end. */

export type BodyFraming =
  | { readonly kind: 'none' }
  | { readonly kind: 'length'; readonly bytes: number }
  | { readonly kind: 'chunked' }
  /** A response without a length. Its body ends when the connection ends. */
  | { readonly kind: 'until-close' };

/** `malformed` is final: all bytes that follow count as body, and the body never completes. */
export type BodyState = 'open' | 'complete' | 'malformed';

export interface BodyReader {
  readonly state: BodyState;
  /**
   * Reads from index `from`, and calls `onPayload` with the payload, without any chunk framing. Returns the index after
   * the last byte that belongs to the body.
   */
  read(bytes: Buffer, from: number, onPayload: (part: Buffer) => void): number;
  /** Must be called when the sender has closed the connection in an orderly way. */
  close(): void;
}
