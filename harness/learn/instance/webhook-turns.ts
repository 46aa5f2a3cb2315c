/**
 * Keeps a webhook and the returning customer from racing by chance. The harness would learn the result as a value that
 * varies, and stop comparing it. So each waits for the other's answer, and a race lets them meet on purpose.
 */
import type { RequestView } from '../../../core/contracts/links.ts';
import { msOf } from '../../../core/util/nanoseconds.ts';
import { clients } from '../../../nemesis/index.ts';
import type { SeamWatch, SeenSeam } from '../../plan/index.ts';
import type { RunningSystem } from './running-system.ts';

/** A step may itself wait for the webhook. */
const turnMs = 1500;
/** A loop over rows also repeats a read, but it doesn't pause. */
const polling = { reads: 3, pauseMs: 80 };

/** Have the services lately done nothing but repeat one read? */
function isPolling(seams: readonly SeenSeam[]): boolean {
  const last = seams.slice(-polling.reads);
  const repeats = last.filter(({ name, view }, at) => {
    const before = last[at - 1];
    if (view === undefined || view.mayWrite || before?.record === undefined) return false;
    return name === before.name && msOf(view.receivedAt - before.record.endedAt) >= polling.pauseMs;
  });
  return repeats.length === polling.reads - 1;
}

export function takeWebhookTurns({ plane, clock, nodes }: RunningSystem, seams: SeamWatch): void {
  const isNode = (name: string): boolean => nodes.some((node) => node.name === name);
  /** Those that no fault holds any longer, by the time of their arrival. */
  const open = new Map<number, { readonly isStep: boolean; readonly answered: PromiseWithResolvers<void> }>();
  /** By stand-in: when a service last wrote to it. */
  const calledAt = new Map<string, number>();
  let hasWebhooks = false;
  const endTurn = (at: number): void => {
    open.get(at)?.answered.resolve();
    open.delete(at);
  };
  const awaitTurn = async ({ edge, receivedAt }: RequestView): Promise<void> => {
    const isStep = edge.from === clients;
    // A webhook may overtake the step that has caused it, as `race-consumer` needs.
    const others = [...open].filter(([at, one]) => one.isStep !== isStep && at > (calledAt.get(edge.from) ?? 0));
    if (plane.inFlight().some((one) => one.receivedAt === receivedAt))
      open.set(receivedAt, { isStep, answered: Promise.withResolvers<void>() });
    if (others.length > 0)
      await Promise.race([Promise.all(others.map(([, { answered }]) => answered.promise)), clock.sleep(turnMs)]);
    // One payment has several events. If each waited anew, a step that waits for the last would give up.
    if (!isStep) for (const [at] of others) endTurn(at);
  };
  plane.addRule({
    id: 'webhook-turns',
    decide(request) {
      const { edge, protocol, purpose, mayWrite, receivedAt } = request;
      if (protocol !== 'http1' || purpose !== 'work' || isNode(edge.from) === isNode(edge.to)) return undefined;
      if (isNode(edge.from)) return void (mayWrite && calledAt.set(edge.to, receivedAt));
      hasWebhooks ||= edge.from !== clients && mayWrite === true;
      if (hasWebhooks) request.turn = () => awaitTurn(request);
      return undefined;
    },
  });
  plane.onTraffic(({ receivedAt }) => {
    endTurn(receivedAt);
    for (const [at, { isStep }] of open) {
      const isSince = ({ view }: SeenSeam): boolean =>
        view !== undefined && view.receivedAt > at && isNode(view.edge.from);
      if (isStep && isPolling(seams.seen.filter(isSince))) endTurn(at);
    }
  });
}
