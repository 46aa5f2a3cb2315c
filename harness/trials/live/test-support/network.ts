/** The proxies on virtual time: each request meets the rules of the faults, and leaves a traffic record. */
import type { Delivered, FaultAction, FaultRule, Loss, RequestView } from '../../../../core/contracts/links.ts';
import { copyLabel, type Effect, type TrafficRecord } from '../../../../core/evidence/index.ts';
import { nsOf } from '../../../../core/util/nanoseconds.ts';
import type { Time } from '../../../../nemesis/test-support/virtual-time.ts';
import { choose, isUndecided, lossOf } from '../../../../proxy/choice.ts';
import type { ProxyPlane } from '../../../../proxy/index.ts';

export interface Response<Value = unknown> {
  readonly status: number;
  readonly effect: Effect;
  readonly isEmpty?: true;
  readonly value?: Value;
}

export interface Request<Value = unknown>
  extends Omit<RequestView, 'edge' | 'method' | 'path' | 'headers' | 'receivedAt'>,
    Pick<TrafficRecord, 'from' | 'to' | 'journeys' | 'published'> {
  readonly name: string;
  /** What the callee does. Rejects if that is down, or ends meanwhile. */
  serve(): Promise<Response<Value>>;
}

export interface Network {
  readonly plane: Pick<
    ProxyPlane,
    'addRule' | 'onTraffic' | 'inFlight' | 'isConnected' | 'breakConnections' | 'closeIdle' | 'sessionLocksOf'
  >;
  /** The numbers of the open connections. */
  readonly connections: Set<number>;
  /** Resolves with `undefined` if the caller gets no response. */
  send<Value>(request: Request<Value>): Promise<Response<Value> | undefined>;
}

type Ended<Value> = Pick<TrafficRecord, 'outcome' | 'faults' | 'forwardedAt'> & {
  /** What the callee sent, and what the caller got. */
  readonly sent?: Response<Value>;
  readonly got?: Response<Value>;
};

export function createNetwork(time: Time, latencyMs: number): Network {
  const rules = new Set<FaultRule>();
  const listeners = new Set<(record: TrafficRecord) => void>();
  const inFlight = new Set<RequestView>();
  const connections = new Set<number>();
  let [lastAt, records] = [0, 0];
  /** The harness tells requests apart by the time of their arrival. */
  const now = (): number => (lastAt = Math.max(lastAt + 1, nsOf(time.nowMs())));

  const record = (request: Request, view: RequestView, ended: Ended<unknown>): void => {
    const { from, to, name, shape, protocol, connection, transaction, messages, journeys, published } = request;
    const { method, path, purpose, receivedAt } = view;
    const { outcome, faults, forwardedAt, sent, got } = ended;
    const effect = sent?.effect ?? (forwardedAt === undefined ? 'none' : 'unknown');
    const [id, edge, status, endedAt] = [records++, `${from}->${to}`, (sent ?? got)?.status, now()];
    // Spelled out, because spreading objects of many shapes would take a fifth of the simulation's time.
    const whole = {
      id,
      edge,
      from,
      to,
      name,
      shape,
      protocol,
      connection,
      transaction,
      messages,
      journeys,
      published,
      method,
      path,
      // As `FOR UPDATE SKIP LOCKED` that has found no row.
      purpose: sent?.isEmpty && name?.includes('claim_') ? 'idle' : purpose,
      receivedAt,
      outcome,
      faults,
      forwardedAt,
      effect,
      isEmpty: sent?.isEmpty,
      redelivery: request.redelivery,
      status,
      endedAt,
    };
    for (const listener of listeners) listener(whole as TrafficRecord);
  };

  const forward = async <Value>(request: Request<Value>, given: FaultAction | undefined): Promise<Ended<Value>> => {
    if (given?.does === 'lose-response') await given.heldUntil;
    const forwardedAt = now();
    await time.sleep(latencyMs);
    const sent = await request.serve().catch(() => undefined);
    const action = await (isUndecided(given) && sent !== undefined
      ? new Promise<FaultAction | undefined>((resolve) => choose(given, sent, resolve))
      : given);
    const faults = action === undefined ? [] : [action.label];
    if (sent === undefined) return { forwardedAt, faults, outcome: 'callee-closed' };
    if (action?.does !== 'lose-response') return { forwardedAt, faults, outcome: 'completed', sent, got: sent };
    return { forwardedAt, faults, outcome: 'dropped', sent, ...(await insteadOfResponse(lossOf(action))) };
  };

  const pass = async <Value>(request: Request<Value>, action: FaultAction | undefined): Promise<Ended<Value>> => {
    if (action === undefined) return forward(request, action);
    const faults = [action.label];
    if (action.does === 'hold' || action.does === 'silence') await action.until;
    if (action.does === 'refuse' || action.does === 'silence' || (action.does === 'hold' && action.isLost?.()))
      return { faults, outcome: 'dropped' };
    if (action.does === 'capture')
      return {
        faults,
        outcome: 'dropped',
        ...(action.response && { got: { status: action.response.status, effect: 'none' } }),
      };
    if (action.does !== 'answer' && action.does !== 'fail') return forward(request, action);
    const status = action.does === 'answer' ? action.response.status : 500;
    return { faults, outcome: 'completed', got: { status, effect: 'none' } };
  };

  return {
    connections,
    plane: {
      addRule: (rule) => addTo(rules, rule),
      onTraffic: (listener) => addTo(listeners, listener),
      inFlight: () => [...inFlight],
      isConnected: (connection) => connections.has(connection),
      // The simulated broker has no connections, and delivers again only after a failure.
      breakConnections: () => () => undefined,
      sessionLocksOf: () => [],
      closeIdle: () => 0,
    },
    async send(request) {
      const [method = '', path = ''] = request.name.split(' ');
      const edge = { from: request.from, to: request.to };
      const head = { purpose: request.purpose ?? 'work', edge, method, path, headers: {}, receivedAt: now() };
      const { serve: _, ...told } = request;
      const view: RequestView = Object.assign(head, told);
      let action: FaultAction | undefined;
      for (const rule of request.journeys ? rules : []) rule.read?.(view, Buffer.from(String(request.journeys)));
      for (const rule of rules) action ??= rule.decide(view);
      const { copies, turn } = view;
      if (copies) delete view.copies;
      if (turn) delete view.turn;
      const deliver = async (): Promise<Delivered> => {
        const [copy, faults] = [{ ...view, receivedAt: now() }, [action?.label ?? '', copyLabel]];
        const again = await forward(request, undefined);
        record(request, copy, { ...again, faults });
        return { outcome: again.outcome, ...(again.got && { status: again.got.status }) };
      };
      inFlight.add(view);
      copies?.take?.(deliver);
      if (turn && action === undefined) await turn();
      if (copies?.before) await copies.before(deliver);
      const ended = await pass(request, action);
      inFlight.delete(view);
      record(request, view, ended);
      if (action?.does === 'repeat') void deliver();
      if (action?.does === 'capture') action.take([deliver, deliver]);
      return ended.got;
    },
  };
}

async function insteadOfResponse(loss: Loss): Promise<{ readonly got?: Response<never> }> {
  if (loss.how === 'silence') await loss.until;
  return loss.how === 'answer' ? { got: { status: loss.response.status, effect: 'none' } } : {};
}

function addTo<Item>(set: Set<Item>, item: Item): () => void {
  set.add(item);
  return () => void set.delete(item);
}
