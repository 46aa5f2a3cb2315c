/** Turns the bytes of a user's file into text, as the Encoding Standard does: UTF-8, or what a byte-order mark says. */
import { TextDecoder } from 'node:util';
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';

/** `beginning`: the first bytes of the file. `fatal`: other bytes throw, instead of becoming U+FFFD. */
export const decoderFor = (beginning: Buffer, { fatal = false } = {}): TextDecoder =>
  new TextDecoder(getBOMEncoding(beginning) ?? undefined, { fatal });

export const decodeText = (bytes: Buffer): string => decoderFor(bytes).decode(bytes);
