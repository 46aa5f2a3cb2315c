/** SMTP (RFC 5321), with PIPELINING, CHUNKING and STARTTLS. Each mail is a request. */
import { type MessageReader, messageProtocol } from '../../messages/index.ts';
import { recognise, upgrade } from './opening.ts';
import { SmtpReader } from './reader.ts';

export const createReader = (): MessageReader => new SmtpReader();

export const smtp = messageProtocol(
  { name: 'smtp', description: 'SMTP, with every mail as a request.', rewrites: ['fail'], recognise, upgrade },
  createReader,
);
