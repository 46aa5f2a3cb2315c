import { createHash } from 'node:crypto';

/** Stands for a text that may be a secret. It is long enough to compare two, and too short to confirm a guess. */
export const shortDigestOf = (text: string): string =>
  `#${createHash('sha256').update(text).digest('hex').slice(0, 5)}`;
