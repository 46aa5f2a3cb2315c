import { messageOf } from '../../core/util/message-of.ts';

/** The command that installs the package whose absence caused this error; `undefined` for any other error. */
export function missingPackage(error: unknown): string | undefined {
  const name = /Cannot find (?:package|module) '((?:@[^/'"]+\/)?[^./'"][^/'"]*)/.exec(messageOf(error))?.[1];
  return name === undefined || name.startsWith('node:') ? undefined : `npm install ${name}`;
}
