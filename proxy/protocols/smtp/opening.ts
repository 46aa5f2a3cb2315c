/** How a session begins: the server greets, the client says EHLO, and may then ask for TLS (RFC 3207). */
import type { FirstBytes, LinkProtocol } from '../../protocol.ts';

export function recognise({ fromCaller, fromCallee }: FirstBytes): boolean | undefined {
  const greeting = fromCallee.toString('latin1');
  if (greeting === '') return fromCaller.length === 0 ? undefined : false;
  if (!'220'.startsWith(greeting.slice(0, 3))) return false;
  // FTP greets with 220 too, and not every mail server names its protocol.
  if (fromCaller.length === 0) return /\bE?SMTP\b/.test(greeting) || undefined;
  const verb = fromCaller.toString('latin1', 0, 4).toUpperCase();
  return 'EHLO'.startsWith(verb) || 'HELO'.startsWith(verb);
}

export const upgrade: NonNullable<LinkProtocol['upgrade']> = ({ fromCaller, fromCallee }) => {
  const [asked = '', command] =
    /^(?:(?:EHLO|HELO|NOOP|RSET|HELP)\b[^\n]*\n)*([^\n]*\n)?/i.exec(fromCaller.toString('latin1')) ?? [];
  if (command === undefined) return undefined;
  // The reader keeps the reply to STARTTLS. That is a 220, so it stands for the greeting, which doesn't come again.
  const lastReplyAt = fromCallee.lastIndexOf('\n', -2) + 1;
  return /^STARTTLS\s*$/i.test(command) && { fromCaller: asked.length, fromCallee: lastReplyAt };
};
