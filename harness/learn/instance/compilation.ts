/**
 * A development server compiles a route when it is first called, and again after each restart. That may outlast the
 * customer's patience and the horizon, and must not become an ending. The warm-up shows how long it takes.
 */
import type { TrafficRecord } from '../../../core/evidence/index.ts';
import { msOf, nsOf } from '../../../core/util/nanoseconds.ts';
import type { Reads } from '../../customers/index.ts';
import { compileMs, lookPauseMs } from '../../runs/index.ts';
import type { RunningSystem } from './running-system.ts';

type System = Pick<RunningSystem, 'mayCompile' | 'plane' | 'clock' | 'signal' | 'ends'>;

/** One request, by its name, in one life of a node. */
interface Route {
  readonly node: string;
  readonly calledAt: number;
  hasResponded: boolean;
  /** A caller has given up on a write, which the server may still carry out. */
  isAbandoned: boolean;
}

export class Compilation {
  readonly #system: System;
  readonly #routes = new Map<string, Route>();
  /** By node, if it was notable: the longest time until a route first responded. */
  readonly #slowestMs = new Map<string, number>();

  constructor(system: System, isWarmUp: () => boolean) {
    this.#system = system;
    if (system.mayCompile) system.plane.onTraffic((record) => this.#add(record, isWarmUp()));
  }

  /** How long a route may take after a restart. 0: nothing was seen to compile. */
  get patienceMs(): number {
    return compileMs.again(Math.max(0, ...this.#slowestMs.values()));
  }

  /** Has a node that compiles ended after this time? */
  isLostSince(since: number): boolean {
    return this.#system.ends.some(({ node, at }) => at > since && this.#slowestMs.has(node));
  }

  /** Waits for the writes that may come of abandoned requests. No proxy can see that a server still works on one. */
  async outlast(): Promise<void> {
    const { clock, signal, plane } = this.#system;
    const isRecent = (node: string, at: number): boolean =>
      this.#slowestMs.has(node) && at > this.#endOf(node) && msOf(clock.now() - at) < this.patienceMs;
    const isCompiling = (): boolean =>
      [...this.#routes.values()].some((one) => one.isAbandoned && isRecent(one.node, one.calledAt)) ||
      plane
        .inFlight()
        .some(
          ({ edge: { to }, name, mayWrite, receivedAt }) =>
            mayWrite && isRecent(to, receivedAt) && !this.#routeOf(to, name)?.hasResponded,
        );
    while (this.#slowestMs.size > 0 && isCompiling()) await clock.sleep(lookPauseMs.max, signal);
  }

  /** For the reads of a visit that began at `since`: after a restart, one without a response is sent again. */
  withPatience(reads: Reads, since: number): Reads {
    const { clock, signal } = this.#system;
    const send: Reads['send'] = async (request) => {
      const until = clock.now() + nsOf(this.patienceMs);
      for (;;) {
        const response = await reads.send(request);
        if (response !== undefined || !this.isLostSince(since) || clock.now() > until) return response;
        await clock.sleep(lookPauseMs.max, signal);
      }
    };
    return { ...reads, send };
  }

  #endOf(node: string): number {
    return this.#system.ends.findLast((end) => end.node === node)?.at ?? -1;
  }

  #routeOf(node: string, name = ''): Route | undefined {
    const route = this.#routes.get(`${node} ${name}`);
    return route !== undefined && route.calledAt > this.#endOf(node) ? route : undefined;
  }

  #add(record: TrafficRecord, isWarmUp: boolean): void {
    const { to: node, name = '', protocol, purpose, effect, forwardedAt, respondedAt } = record;
    if (protocol !== 'http1' || purpose === 'idle' || forwardedAt === undefined) return;
    const route = this.#routeOf(node, name) ?? { node, calledAt: forwardedAt, hasResponded: false, isAbandoned: false };
    if (route.hasResponded) return;
    this.#routes.set(`${node} ${name}`, route);
    route.hasResponded = respondedAt !== undefined;
    route.isAbandoned = !route.hasResponded && effect === 'unknown';
    const ms = msOf((respondedAt ?? route.calledAt) - route.calledAt);
    if (isWarmUp && ms > (this.#slowestMs.get(node) ?? compileMs.notable)) this.#slowestMs.set(node, ms);
  }
}
