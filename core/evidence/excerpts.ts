/** Short pieces of a message, for a reader. */

const shownMax = 160;

/** A secret that is cut in two could no longer be masked, so a word is kept or left out whole. */
export const clipped = (text: string): string =>
  text.length <= shownMax ? text : `${text.slice(0, shownMax).replace(/[^\s,{]*$/, '')}…`;

/** Of an HTTP/1 message. Empty if it is compressed, or no text. */
export function bodyOf(message: string): string {
  const at = message.indexOf('\r\n\r\n');
  const [head, rest] = at === -1 ? [message, ''] : [message.slice(0, at), message.slice(at + 4)];
  const body = /^transfer-encoding:.*chunked/im.test(head) ? rest.replace(/(?:^|\r\n)[\da-f]+\r\n/gi, '') : rest;
  return body.includes('\ufffd') ? '' : body.replace(/\s+/g, ' ').trim();
}
