/** What tells a reader where in the code a seam is. `UPDATE customers #5` alone would make them count. */
import { withoutCodes } from '../../../checkers/effects/index.ts';
import type { Seam } from '../../../core/evidence/exploration.ts';
import { defined } from '../../../core/util/defined.ts';
import { clients } from '../../../nemesis/index.ts';
import { bringsWork, type SeenSeam, seamsWhileServing } from '../../plan/index.ts';

/** The proxies record no more of a statement. */
const recordedLength = 200;
/** The last one may be cut off. */
const literals = {
  postgres: /\bE'(?:[^'\\]|\\.|'')*(?:'|\\?$)|'(?:[^']|'')*(?:'|$)|(\$(?:[a-z_]\w*)?\$).*?(?:\1|$)/gi,
  mysql: /(['"])(?:(?!\1)[^\\]|\\.|\1\1)*(?:\1|\\?$)/g,
};

/** `writingReads`: the names of the customer's GETs that write. */
export function contextOf(
  seam: SeenSeam,
  all: readonly SeenSeam[],
  writingReads: readonly string[] = [],
): Pick<Seam, 'statement' | 'during' | 'isWritingRead'> {
  return {
    ...defined({ statement: statementOf(seam), during: workOf(seam, all) }),
    ...(seam.from === clients && writingReads.includes(withoutCodes(seam.name)) && { isWritingRead: true }),
  };
}

export const hasSameName = (one: SeenSeam, other: SeenSeam): boolean =>
  one.from === other.from && one.to === other.to && one.name === other.name;

/**
 * A node that both serves and works may send a request of a job just while the customer polls. Another run shows that,
 * because there the two don't meet. `all`: the seams of its own run.
 */
export function overlapsByChance(
  seam: SeenSeam,
  all: readonly SeenSeam[],
  runs: readonly (readonly SeenSeam[])[],
): boolean {
  const meetIn = (run: readonly SeenSeam[], call: SeenSeam): boolean =>
    run.some(
      (one) => hasSameName(one, call) && seamsWhileServing(one, run).some((served) => hasSameName(served, seam)),
    );
  return all
    .filter((call) => seamsWhileServing(call, [seam]).length > 0)
    .some((call) => runs.some((run) => run.some((one) => hasSameName(one, seam)) && !meetIn(run, call)));
}

/**
 * The job of an earlier step may still run, in any service, while the customer takes the next one. Another run shows
 * that, because there this step has no such request.
 */
export function meetsStepByChance(
  seam: SeenSeam,
  all: readonly SeenSeam[],
  runs: readonly (readonly SeenSeam[])[],
): boolean {
  const isDuring = ({ record: step }: SeenSeam, { record }: SeenSeam): boolean =>
    step !== undefined &&
    record !== undefined &&
    step.receivedAt < record.receivedAt &&
    record.receivedAt <= (step.respondedAt ?? step.endedAt);
  const lacksIt = (run: readonly SeenSeam[], step: SeenSeam): boolean => {
    const alike = run.filter((one) => hasSameName(one, seam));
    const same = run.find(({ from, request }) => from === clients && request === step.request);
    return same !== undefined && alike.length > 0 && !alike.some((one) => isDuring(same, one));
  };
  return (
    all.some((one) => one.from === seam.from && bringsWork(one)) &&
    all.some((step) => step.from === clients && isDuring(step, seam) && runs.some((run) => lacksIt(run, step)))
  );
}

/** Without its literals, which are those of a run without faults, and may be secret. */
export function statementOf({ record }: SeenSeam): string | undefined {
  if (record?.protocol !== 'postgres' && record?.protocol !== 'mysql') return undefined;
  const text = record.path.replace(/\s+/g, ' ').trim().replace(literals[record.protocol], '?');
  // A COMMIT has its statements in its name.
  if (!text.includes(' ')) return undefined;
  if (record.path.length < recordedLength) return text;
  // A list of columns without its table and its condition says nothing.
  return /^select (?!.* from )/i.test(text) ? undefined : `${text.replace(/…$/, '')}…`;
}

/** The only request that its caller was serving, or else the last thing that set it to work. */
function workOf({ from, record, atMs, isBesideRequest }: SeenSeam, all: readonly SeenSeam[]): string | undefined {
  if (record === undefined || isBesideRequest) return undefined;
  const earlier = all.filter((one) => one.atMs < atMs);
  const served = earlier.filter((one) => one.record?.to === record.from && one.record.purpose !== 'delivery');
  const open = served.filter((one) => (one.record?.respondedAt ?? 0) > record.receivedAt);
  if (open.length > 0) return open.length === 1 ? `while ${from} serves ${open[0]?.request}` : undefined;
  const isJob = (one: SeenSeam): boolean =>
    one.record?.from === record.from && ((one.isPoll && !one.isLock) || one.record.purpose === 'delivery');
  const last = earlier.findLast((one) => isJob(one) || served.includes(one));
  return last && `after ${from} has ${isJob(last) ? 'got work by' : 'answered'} ${last.request}`;
}
