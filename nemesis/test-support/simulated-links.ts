/** Simulates the proxies between nodes in virtual time, as far as traffic records show what they do. */

import type {
  Direction,
  EdgeName,
  FaultAction,
  FaultPlane,
  FaultRule,
  RequestMeaning,
  RequestView,
} from '../../core/contracts/links.ts';
import type { Effect, TrafficRecord } from '../../core/evidence/index.ts';
import { choose, isUndecided } from '../../proxy/choice.ts';
import { repeatedBody } from '../../proxy/protocols/http1/link/actions/index.ts';
import type { Time } from './virtual-time.ts';

/** How long a caller waits for a response. */
const callerTimeoutMs = 1000;

export interface FakeCall extends RequestMeaning {
  /** What the response says. By default, that a request without an error took effect. */
  readonly effect?: Effect;
  readonly from: string;
  readonly to: string;
  readonly kind?: string;
  /** What the protocol calls the request. */
  readonly command?: string;
  readonly key?: string;
  readonly idempotencyKey?: string;
  readonly fencingToken?: number;
  /** POST by default. */
  readonly method?: string;
  readonly path?: string;
  readonly body?: string;
  /** Status of the response; a function is called when the request arrives. 200 by default. */
  readonly status?: number | (() => number);
  /** Is the connection refused, because the receiver is down? */
  readonly isRefused?: () => boolean;
}

export interface FakePlane {
  readonly plane: FaultPlane;
  readonly rules: ReadonlySet<FaultRule>;
  readonly records: readonly TrafficRecord[];
  call(call: FakeCall): Promise<TrafficRecord>;
}

interface FakeCut {
  readonly directionsOf: (edge: EdgeName) => readonly Direction[];
  readonly healed: Promise<void>;
  readonly waiting: Set<string>;
}

/** Does what the proxies do for each action of a rule, as far as traffic records show it. */
export function createPlane(time: Time, nodes: readonly string[]): FakePlane {
  const rules = new Set<FaultRule>();
  const listeners = new Set<(record: TrafficRecord) => void>();
  const cuts = new Set<FakeCut>();
  const records: TrafficRecord[] = [];
  const nowNs = (): number => time.nowMs() * 1e6;
  const record = (fields: Omit<TrafficRecord, 'id'>): TrafficRecord => {
    const numbered = { id: records.length, ...fields };
    records.push(numbered);
    for (const listener of listeners) listener(numbered);
    return numbered;
  };
  const call = async (wanted: FakeCall): Promise<TrafficRecord> => {
    const { from, to, status, isRefused, effect, body = '{}', ...meaning } = wanted;
    const receivedAt = nowNs();
    const view: RequestView = {
      edge: { from, to },
      method: 'POST',
      path: '/',
      headers: {},
      receivedAt,
      ...(meaning.fencingToken === undefined ? {} : { fenceScope: 'orders' }),
      ...meaning,
    };
    /** Waits until the link is healed in this direction. `false`: the caller gave up before that. */
    const passes = async (direction: Direction): Promise<boolean> => {
      const cut = [...cuts].find(({ directionsOf }) => directionsOf({ from, to }).includes(direction));
      if (cut === undefined) return true;
      cut.waiting.add(`${from}->${to}`);
      return Promise.race([cut.healed.then(() => true), time.sleep(callerTimeoutMs).then(() => false)]);
    };
    let action = [...rules].reduce<FaultAction | undefined>((decided, rule) => decided ?? rule.decide(view), undefined);
    const { edge, headers: _headers, command: _command, ...common } = view;
    const base = {
      ...common,
      edge: `${edge.from}->${edge.to}`,
      from,
      to,
      ...(effect !== undefined && { effect }),
      requestDigest: body,
      requestBytes: body.length,
      responseBytes: 0,
      faults: action === undefined ? [] : [action.label],
    };
    const end = (outcome: TrafficRecord['outcome'], more: Partial<TrafficRecord> = {}): TrafficRecord =>
      record({ ...base, ...more, endedAt: nowNs(), outcome });
    /** Ends when the fault heals or when the caller gives up, whichever is first. */
    const silence = (until: Promise<void>): Promise<'dropped' | 'caller-closed'> =>
      Promise.race([
        until.then(() => 'dropped' as const),
        time.sleep(callerTimeoutMs).then(() => 'caller-closed' as const),
      ]);

    const delay = (ms: number, until: Promise<void>): Promise<void> => Promise.race([time.sleep(ms), until]);

    // A caller that connected during a cut and left before the end of it never reached the proxy's protocol, so it has
    // no record.
    if (!(await passes('request'))) return { id: -1, ...base, endedAt: nowNs(), outcome: 'caller-closed' };
    switch (action?.does) {
      case 'hold':
        await action.until;
        if (action.isLost?.() === true) return end('dropped');
        break;
      case 'delay':
        await delay(action.requestMs, action.until);
        break;
      case 'slow':
        await delay(action.transferMs('request', body.length), action.until);
        break;
      case 'refuse':
        return end('dropped');
      case 'answer':
        return end('completed', { status: action.response.status });
      case 'silence':
        return end(await silence(action.until));
      default:
    }
    if (isRefused?.() === true) return end('callee-refused');
    const forwardedAt = nowNs();
    await time.sleep(1);
    const response = {
      forwardedAt,
      status: typeof status === 'function' ? status() : (status ?? 200),
      respondedAt: nowNs(),
    };
    if (isUndecided(action)) {
      const undecided = action;
      const seen = { status: response.status, effect: effect ?? (response.status < 300 ? 'applied' : 'none') } as const;
      action = await new Promise((resolve) => choose(undecided, seen, resolve));
      if (action === undefined) base.faults = [];
    }
    if (action?.does === 'lose-response' && action.isHealed?.() !== true) return end('dropped', response);
    if (!(await passes('response'))) return end('caller-closed', response);
    if (action?.does === 'delay') await delay(action.responseMs, action.until);
    if (action?.does === 'slow') await delay(action.transferMs('response', 0), action.until);
    const first = end('completed', response);
    const copied = repeatedBody(Buffer.from(body), action, response.status);
    if (copied !== undefined) {
      await time.sleep(1);
      record({
        ...base,
        ...response,
        requestDigest: copied.toString(),
        endedAt: nowNs(),
        outcome: 'completed',
        faults: [...base.faults, 'copy'],
      });
    }
    return first;
  };
  return {
    rules,
    records,
    call,
    plane: {
      addRule(rule) {
        rules.add(rule);
        return () => void rules.delete(rule);
      },
      watches: () => true,
      // There are no connections here. Faults that break them are tested with real ones.
      breakConnections: () => () => undefined,
      cut(directionsOf) {
        let open: () => void = () => undefined;
        const healed = new Promise<void>((resolve) => {
          open = resolve;
        });
        const cut: FakeCut = { directionsOf, healed, waiting: new Set() };
        cuts.add(cut);
        return {
          links: nodes.flatMap((from) =>
            nodes.filter((to) => directionsOf({ from, to }).length > 0).map((to) => `${from}->${to}`),
          ),
          heal: () => {
            cuts.delete(cut);
            open();
            return cut.waiting.size;
          },
        };
      },
      onTraffic(listener) {
        listeners.add(listener);
        return () => void listeners.delete(listener);
      },
    },
  };
}
