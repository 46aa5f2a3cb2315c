/** What tells a reader where in the code a seam is. `UPDATE customers #5` alone would make them count. */
import type { Seam } from '../../../../core/evidence/exploration.ts';
import { defined } from '../../../../core/util/defined.ts';
import type { SeenSeam } from '../../../explore/index.ts';

const statementLengthMax = 300;

export const contextOf = (seam: SeenSeam, all: readonly SeenSeam[]): Pick<Seam, 'statement' | 'during'> =>
  defined({ statement: statementOf(seam), during: workOf(seam, all) });

function statementOf({ record }: SeenSeam): string | undefined {
  const text =
    record?.protocol === 'postgres' || record?.protocol === 'mysql' ? record.path.replace(/\s+/g, ' ').trim() : '';
  // A COMMIT has its statements in its name.
  if (!text.includes(' ')) return undefined;
  // A long list of columns would hide the table and the condition.
  const short = text.length > statementLengthMax ? text.replace(/^(select) .*? from /i, '$1 … FROM ') : text;
  return short.length > statementLengthMax ? `${short.slice(0, statementLengthMax)}…` : short;
}

/** The only request that its caller was serving, or else the last thing that set it to work. */
function workOf({ from, record, atMs }: SeenSeam, all: readonly SeenSeam[]): string | undefined {
  if (record === undefined) return undefined;
  const earlier = all.filter((one) => one.atMs < atMs);
  const served = earlier.filter((one) => one.record?.to === record.from && one.record.purpose !== 'delivery');
  const open = served.filter((one) => (one.record?.respondedAt ?? 0) > record.receivedAt);
  if (open.length > 0) return open.length === 1 ? `while ${from} serves ${open[0]?.request}` : undefined;
  const isJob = (one: SeenSeam): boolean =>
    one.record?.from === record.from && (one.isPoll || one.record.purpose === 'delivery');
  const last = earlier.findLast((one) => isJob(one) || served.includes(one));
  return last && `after ${from} has ${isJob(last) ? 'got work by' : 'answered'} ${last.request}`;
}
