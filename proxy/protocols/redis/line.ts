/**
 * Lines of the protocol, which end with CR LF. They hold numbers, names and errors; longer values have a length before
 * them.
 */

const lineFeed = 0x0a;
const carriageReturn = 0x0d;
const lineBytesMax = 64 * 1024;

export interface Line {
  readonly text: string;
  /** The index after the line. */
  readonly end: number;
}

export function readLine(bytes: Buffer, from: number): Line | 'incomplete' | 'malformed' {
  const end = bytes.indexOf(lineFeed, from);
  if (end === -1) return bytes.length - from > lineBytesMax ? 'malformed' : 'incomplete';
  return {
    text: bytes.toString('latin1', from, bytes[end - 1] === carriageReturn && end > from ? end - 1 : end),
    end: end + 1,
  };
}

/** The number behind the type of a line. `undefined` if it is none. */
export function numberIn({ text }: Line): number | undefined {
  const value = Number(text.slice(1));
  return text.length > 1 && Number.isSafeInteger(value) && value >= -1 ? value : undefined;
}
