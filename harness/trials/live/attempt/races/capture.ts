/** Lets customers come as far as the requests that race, and takes those from their links. */
import type { Deliver, InjectedResponse, RequestView } from '../../../../../core/contracts/links.ts';
import { msOf } from '../../../../../core/util/nanoseconds.ts';
import { clients } from '../../../../../nemesis/index.ts';
import { stepOfCopy, type Visit } from '../../../../customers/index.ts';
import type { Instance, Learned } from '../../../../learn/index.ts';
import { type Schedule, type SeenSeam, type Side, seamName } from '../../../../plan/index.ts';
import { requestWaitMs } from '../../../../runs/index.ts';
import { type Act, untilCalm } from './scheduler.ts';

/** A command that retries with a back-off would go on until its deadline, in each run of a race. */
const retriesMs = 2000;

interface Captured {
  readonly visit: Visit;
  /** Two for each request that has come. */
  readonly acts: readonly (readonly [Act, Act] | undefined)[];
}

/** `play` is not called if a request has not come. Resolves with the first actor's visit, and the ids of both. */
export async function visitAndCapture(
  instance: Instance,
  learned: Learned,
  { race, order, isBetweenSteps }: Schedule,
  play: (acts: readonly [Act, Act]) => Promise<unknown>,
): Promise<Visit> {
  const { second } = race;
  const repeated = race.repeated as SeenSeam;
  if (second?.by !== 'another customer') {
    const { visit, acts } = await visitUntil(instance, learned, second ? [repeated, second.step] : [repeated]);
    const [own, next] = acts;
    const both = second === undefined ? own : own && next && ([own[0], next[0]] as const);
    if (both !== undefined) await play(both);
    return visit;
  }
  const customers: Captured[] = [];
  const comeAs = async (side: Side): Promise<Act | undefined> => {
    if (customers[side] === undefined) {
      if (customers.length > 0) await untilCalm(instance);
      instance.seams.begin();
      customers[side] = await visitUntil(instance, learned, [repeated]);
    }
    return customers[side].acts[0]?.[0];
  };
  const actOf =
    (side: Side): Act =>
    async () => {
      const act = await comeAs(side);
      if (isInTurn) await untilCalm(instance);
      return act?.() ?? [];
    };
  const isInTurn = race.after !== undefined && order.length === 2 && !isBetweenSteps;
  if (isInTurn || ((await comeAs(0)) && (await comeAs(1)))) await play([actOf(0), actOf(1)]);
  // An actor swallows the error of its visit, such as the end of the run. This throws it again.
  await comeAs(0);
  const [{ visit }, other] = customers as [Captured, Captured?];
  const others = [...(other?.visit.ids ?? [])].map(([what, id]) => [`other-${what}`, id] as const);
  return { ...visit, ids: new Map([...visit.ids, ...others]) };
}

/**
 * Takes these requests from their link. The customer gets no answer to the last, as after a double click in a browser,
 * nor to any later one. An earlier one gets its usual status with an empty body, as does a webhook.
 */
async function visitUntil(instance: Instance, learned: Learned, wanted: readonly SeenSeam[]): Promise<Captured> {
  const { plane, settler, signal, clock } = instance.system;
  const acts: (readonly [Act, Act] | undefined)[] = wanted.map(() => undefined);
  const due = new Set(wanted);
  const steps = wanted.filter(({ from }) => from === clients);
  const isStopped = (): boolean => due.size === 0 || steps.some((step) => !due.has(step));
  let [last, isRetrying] = [undefined as RequestView | undefined, false];
  const isDismissed = (): boolean => isRetrying && msOf(clock.now() - (last?.receivedAt ?? 0)) > retriesMs;
  const remove = plane.addRule({
    id: 'capture',
    decide(request) {
      const isOfCustomer = request.edge.from === clients && request.purpose === 'work';
      const seen = instance.seams.seamOf(request);
      const seam = seen && [...due].find((one) => seamName(one) === seamName(seen));
      isRetrying ||= isOfCustomer && due.size === 0 && request.name === last?.name;
      if (seam === undefined || (isOfCustomer && isStopped() && !isAsEver(request, seam)))
        return isOfCustomer && isStopped() ? { label: 'request-dropped', does: 'refuse' } : undefined;
      due.delete(seam);
      if (isOfCustomer) last = request;
      const actOf =
        (deliver: Deliver): Act =>
        async () => [stepOfCopy(seam.name, await deliver())];
      const take = ([first, second]: readonly [Deliver, Deliver]): void => {
        acts[wanted.indexOf(seam)] = [actOf(first), actOf(second)];
      };
      const isAnswered = !isOfCustomer || steps.some((step) => due.has(step));
      return { label: 'duplicated', does: 'capture', take, ...(isAnswered && { response: emptyResponseTo(seam) }) };
    },
  });
  try {
    const visit = await instance.visit(learned.name, { retries: false, isDismissed });
    const [{ from, atMs }] = wanted as [SeenSeam];
    const waitMs = from === clients ? 0 : Math.max(requestWaitMs.inTrial(atMs), learned.pauseMs);
    await settler.waitWhile(() => acts.includes(undefined), waitMs, signal);
    return { visit: last && due.size === 0 ? untilUnanswered(visit) : visit, acts };
  } finally {
    remove();
  }
}

/** How many later requests were refused depends on when the command was ended, so those are no steps. */
function untilUnanswered(visit: Visit): Visit {
  const at = visit.steps.findIndex((step) => step.outcome === 'no answer' && !step.status && !step.isAbandoned);
  return at < 0 ? visit : { ...visit, steps: visit.steps.slice(0, at + 1) };
}

/** After an empty answer, a step may lack the version that it would have sent back. A serial id may gain a digit. */
function isAsEver({ headers }: RequestView, { view }: SeenSeam): boolean {
  const usual = view?.headers ?? {};
  const lengthOf = (of: typeof usual): number => Number(of['content-length'] ?? 0);
  const hasAll = Object.keys(usual).every(
    (name) => !/^(?:undefined|null)?$/.test(headers[name] ?? '') || usual[name] === '',
  );
  return hasAll && Math.abs(lengthOf(headers) - lengthOf(usual)) <= 2;
}

function emptyResponseTo({ from, record }: SeenSeam): InjectedResponse {
  const status = from === clients ? (record?.status ?? 200) : 200;
  return { status, headers: { 'content-type': 'application/json' }, body: status === 204 ? '' : '{}' };
}
