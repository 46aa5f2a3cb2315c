/** The users as whom a test starts the harness: this one, and under root also an ordinary one. */
import path from 'node:path';
import { execa } from 'execa';
import { impossible } from './needs.ts';

export const main = path.resolve(import.meta.dirname, '../../dist/harness/cli/main.js');
export const nobody = 65_534;
export const isRoot = process.getuid?.() === 0;

const asNobody = ['setpriv', `--reuid=${nobody}`, `--regid=${nobody}`, '--clear-groups', '--'];

async function canRunAsNobody(): Promise<boolean> {
  const trial = [...asNobody.slice(1), 'unshare', '--user', '--net', process.execPath, main, '--version'];
  const { failed } = await execa('setpriv', trial, { reject: false });
  return !failed || impossible('tests as an ordinary user', 'that user may not read this clone, or make namespaces');
}

/** `as`: the words that come before the command. */
export async function usersIf(isPossible: boolean): Promise<{ user: string; as: readonly string[] }[]> {
  const hasOther = isPossible && isRoot && (await canRunAsNobody());
  return [{ user: 'this user', as: [] }, ...(hasOther ? [{ user: 'an ordinary user', as: asNobody }] : [])];
}
