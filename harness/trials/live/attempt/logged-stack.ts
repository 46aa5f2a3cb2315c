/** Keeps the stack that a service logs when a trial fails a request whose line no hook has found. */
import { seamName } from '../../../plan/index.ts';
import type { Attempt, AttemptContext, Outcome } from './types.ts';

/** Their callers get an error at once, and no other request does. */
const resets = ['lost-request', 'lost-response'];

/** Call it before the visit, and its result once the system is quiet. */
export async function watchForStack(
  { instance, recorder }: AttemptContext,
  { trial, learned }: Attempt,
): Promise<(outcome: Outcome) => Promise<void>> {
  const [placed, second] = trial?.failures ?? [];
  const seam = placed && learned.seams.find((one) => seamName(one) === seamName(placed.seam));
  const { lines, nodes, followLog } = instance.system;
  const callers = nodes.flatMap(({ name, role }) => (role === seam?.from ? name : []));
  const isWanted = resets.includes(placed?.failure ?? '') && second === undefined && callers.length > 0;
  if (!isWanted || !lines || !followLog || seam === undefined || seam.sites !== undefined) return async () => undefined;
  const sitesSince = await lines.watchLogs(callers, followLog);
  return async ({ missed }) => {
    const sites = missed === undefined ? await sitesSince() : [];
    const kind = `${seam.name} ${seam.view?.shape}`;
    if (sites.length > 0) recorder.add({ is: 'logged', journey: learned.name, seam: seamName(seam), kind, sites });
  };
}
