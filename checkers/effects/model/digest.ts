import { createHash } from 'node:crypto';

export const digestOf = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 10);

/** As in a line of an ending, which has no spaces. Two long texts stay different. */
export function wordOf(text: string, lengthMax: number): string {
  const word = text.replace(/\s/g, '_');
  return word.length > lengthMax ? `${word.slice(0, lengthMax - 8)}…${digestOf(word).slice(0, 6)}` : word;
}
