/** HTTP/2 begins with the caller's preface. A server may send its SETTINGS frame before that arrives. */
import type { FirstBytes } from '../../protocol.ts';

const preface = 'PRI * HTTP/2.0';
const settingsType = 4;

export function recognise({ fromCaller, fromCallee }: FirstBytes): boolean | undefined {
  if (fromCallee.length > 3 && (fromCallee[0] !== 0 || fromCallee[3] !== settingsType)) return false;
  const text = fromCaller.toString('latin1', 0, preface.length);
  return text === preface || (preface.startsWith(text) ? undefined : false);
}
