/** Clients of Redis begin with a command, which is an array of bulk strings. */
import type { FirstBytes } from '../../protocol.ts';

const command = /^\*\d{1,7}\r\n\$/;
const beginning = /^(?:\*(?:\d{1,7}(?:\r\n?)?)?)?$/;

export function recognise({ fromCaller, fromCallee }: FirstBytes): boolean | undefined {
  if (fromCallee.length > 0) return false;
  const text = fromCaller.toString('latin1', 0, 11);
  return command.test(text) || (beginning.test(text) ? undefined : false);
}
