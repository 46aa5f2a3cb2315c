/**
 * Lets the second node of a role poll just when the first is at a point of its job. That is no fault: it takes only a
 * request that is slow for a moment, in which no lease runs out.
 */
import { msOf } from '../../core/util/nanoseconds.ts';
import type { NemesisContext } from '../nemesis.ts';
import { waitFor } from '../wait.ts';
import type { BackgroundWork } from './background-work.ts';
import { isAt } from './pause-at-work.ts';
import { does, type Sent, watchWork } from './watch.ts';

/** The first node goes on once the second has been silent for so long, and at the latest. */
const holdMs = { silent: 300, most: 1200 };
/** Of a period that is not known, and on top of one that is. */
const slackMs = 2000;

/**
 * For the first point of `work`, and one customer, who must come once this has resolved. It resolves with the function
 * that ends it, or with `undefined` if the second node is a standby, which doesn't poll.
 */
export async function holdForPoll(
  work: BackgroundWork,
  isDue: (request: Sent['head']) => boolean | undefined,
  context: Pick<NemesisContext, 'now' | 'sleep'> & { readonly plane: Parameters<typeof watchWork>[0] },
  signal: AbortSignal,
): Promise<(() => void) | undefined> {
  const [point] = work.points;
  if (point === undefined) return undefined;
  const second = work.nodes.findLast(({ role }) => role === point.job.role)?.name;
  const [arrived, polled] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  let [hasPoll, heldAt]: [true?, number?] = [];
  const hasWorked = (): true | undefined => {
    const own = watch.sent.filter((one) => one.from === second && one.like.length > 0 && !does(one, 'start'));
    const lastAt = Math.max(heldAt ?? 0, ...own.map(({ record }) => record?.endedAt ?? context.now()));
    return msOf(context.now() - lastAt) > holdMs.silent || undefined;
  };
  const watch = watchWork(context.plane, 'hold-for-poll', work, (request) => {
    if (heldAt !== undefined) return undefined;
    if (request.from === second) {
      if (!does(request, 'start')) return undefined;
      hasPoll = true;
      return { label: 'in-turn', does: 'hold', until: arrived.promise };
    }
    if (!isAt(point, request, watch.sent, isDue)) return undefined;
    heldAt = context.now();
    arrived.resolve();
    void waitFor(context, hasWorked, holdMs.most, signal).then(() => polled.resolve());
    return { label: 'in-turn', does: 'hold', until: polled.promise };
  });
  const stop = (): void => {
    watch.stop();
    arrived.resolve();
  };
  const periodMs = (point.job.pollMs ?? 0) + slackMs;
  if (!(await waitFor(context, () => hasPoll, periodMs, signal))) return void stop();
  // The first node may be the standby, and then only the second can do the work.
  void context.sleep(2 * periodMs + point.job.durationMs, signal).then(stop, stop);
  return stop;
}
