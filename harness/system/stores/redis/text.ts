/** Redis keeps bytes, and rows have text. */
import { isUtf8 } from 'node:buffer';

/** In Latin-1: a backslash, what may be a character of UTF-8 by its form, or any other byte above 127. */
const special = /\\|[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}|[\x80-\xff]/g;

/**
 * UTF-8 stays as it is. Elsewhere, a byte that belongs to no character becomes `\xfe`, and a backslash is doubled. A
 * decoder would put U+FFFD for each such byte, and different values would look equal.
 */
export function textOf(bytes: Buffer): string {
  if (isUtf8(bytes)) return bytes.toString();
  return bytes.toString('latin1').replace(special, (found) => {
    if (found === '\\') return '\\\\';
    const part = Buffer.from(found, 'latin1');
    return isUtf8(part) ? part.toString() : part.toString('hex').replace(/../g, '\\x$&');
  });
}
