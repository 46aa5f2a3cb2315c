/** HTTP/1 begins with a request line. */
import type { FirstBytes } from '../../protocol.ts';

const requestLine = /^(?:\r?\n)*[\w!#$%&'*+.^`|~-]+ [^ \r\n]+ HTTP\/1\./;
const beginning = /^[\r\n]*(?:[\w!#$%&'*+.^`|~-]+(?: (?:[^ \r\n]+(?: (?:H|HT|HTT|HTTP|HTTP\/|HTTP\/1)?)?)?)?)?$/;

export function recognise({ fromCaller, fromCallee }: FirstBytes): boolean | undefined {
  if (fromCallee.length > 0) return false;
  const text = fromCaller.toString('latin1');
  return requestLine.test(text) || (beginning.test(text) ? undefined : false);
}
