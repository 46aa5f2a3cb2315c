/**
 * Keeps a webhook and the returning customer from racing by chance. The harness would learn the result as a value that
 * varies, and stop comparing it. So each waits for the other's answer, and a race lets them meet on purpose.
 */
import type { RequestView } from '../../../../core/contracts/links.ts';
import { type Deferred, deferred } from '../../../../core/util/deferred.ts';
import { clients } from '../../../../nemesis/index.ts';
import type { RunningSystem } from './running-system.ts';

/** A step may itself wait for the webhook. */
const turnMs = 1500;

export function takeWebhookTurns({ plane, clock, nodes }: RunningSystem): void {
  const isNode = (name: string): boolean => nodes.some((node) => node.name === name);
  /** Those that no fault holds any longer, by the time of their arrival. */
  const open = new Map<number, { readonly isStep: boolean; readonly answered: Deferred }>();
  /** By stand-in: when a service last wrote to it. */
  const calledAt = new Map<string, number>();
  let hasWebhooks = false;
  const awaitTurn = async ({ edge, receivedAt }: RequestView): Promise<void> => {
    const isStep = edge.from === clients;
    // A webhook may overtake the step that has caused it, as `race-consumer` needs.
    const others = [...open].filter(([at, one]) => one.isStep !== isStep && at > (calledAt.get(edge.from) ?? 0));
    if (plane.inFlight().some((one) => one.receivedAt === receivedAt))
      open.set(receivedAt, { isStep, answered: deferred() });
    if (others.length > 0)
      await Promise.race([Promise.all(others.map(([, { answered }]) => answered.promise)), clock.sleep(turnMs)]);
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
    open.get(receivedAt)?.answered.resolve();
    open.delete(receivedAt);
  });
}
