/** Does `harness check` have to judge transactions? Loads nothing that the check of other histories doesn't need. */
import path from 'node:path';
import { holdsTransactions } from '../../../../core/formats/transactions/recognise.ts';
import { standardInput } from '../../../../core/history/text-file.ts';
import type { Arguments, LightContext } from '../../command.ts';
import { findHistory } from '../input.ts';
import { readCheckOptions } from '../options.ts';
import { asksForTransactions } from './options.ts';

export async function concernsTransactions(args: Arguments, { known, workingDirectory }: LightContext): Promise<boolean> {
  const asked = asksForTransactions(args);
  const given = String(args['history']);
  // What standard input holds can be read only once.
  if (asked !== undefined || given === standardInput) return asked === true;
  // A wrong flag is named before any file is read.
  readCheckOptions(args);
  const { file } = await findHistory(path.resolve(workingDirectory, given), known.linearizableWorkloads);
  return holdsTransactions(file);
}
