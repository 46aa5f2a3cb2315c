/**
 * One start of the system under exploration, with what the explorer keeps track of there. A reset is a new instance.
 */

import { RequestNames, withoutDecline } from '../../../checkers/effects/index.ts';
import type { Busy, ToldStep } from '../../../core/evidence/steps.ts';
import { maxOf } from '../../../core/util/extremes.ts';
import { msOf } from '../../../core/util/nanoseconds.ts';
import { s3RequestIn } from '../../../proxy/index.ts';
import type { Customer, Visit } from '../../customers/index.ts';
import { SeamWatch } from '../../plan/index.ts';
import { compileMs, lookPauseMs, patienceMsOf } from '../../runs/index.ts';
import type { Snapshot } from '../../system/index.ts';
import type { Waiting } from '../../workloads/index.ts';
import { tablesOfCalls } from '../effects/index.ts';
import { Compilation } from './compilation.ts';
import { Declines } from './declines.ts';
import { Periods } from './periods.ts';
import { PollTurns } from './poll-turns.ts';
import { RarePolls } from './rare-polls.ts';
import type { NodeEnd, RunningSystem } from './running-system.ts';
import { SentValues } from './sent-values.ts';
import { takeWebhookTurns } from './webhook-turns.ts';

/** A node has ended by itself. */
export interface Crash extends NodeEnd {
  readonly role: string;
  /** How long it had run, and the journeys that were made in that time: once for each attempt of a step. */
  readonly lifeMs: number;
  readonly journeys: readonly string[];
}

export class Instance {
  readonly system: RunningSystem;
  readonly seams: SeamWatch;
  readonly polls: PollTurns;
  readonly periods: Periods;
  readonly rarePolls: RarePolls;
  readonly declines: Declines;
  readonly sent: SentValues;
  readonly compilation: Compilation;
  readonly names = new RequestNames();
  /** The mistakes of stand-ins that came up in optional trials, such as a route that only a race needs. */
  readonly optionalMistakes = new Set<string>();
  /** A fault has paused one of its nodes, or cut it off. */
  wasPaused = false;
  /** The change log sets it. */
  setAside: Customer['setAside'];
  /** Those whose commands wait before their clean-up. A race may have two. */
  readonly #waiting: Visit[] = [];
  readonly #visits: { readonly journey: string; readonly from: number; to: number; attempts: number }[] = [];
  /** So many ends of nodes were followed by healing, and so many were handed to the explorer. */
  readonly #ends = { healed: 0, taken: 0 };
  /** Why a node is not ready. It stays so, however quiet the others become. */
  #down: Busy | undefined;
  #lifeless: readonly string[] = [];

  #isCrowded = false;

  constructor(given: RunningSystem) {
    this.system = given;
    const plane = unlessCrowded(given.plane, () => this.#isCrowded);
    const system = { ...given, plane };
    const { settler, clock, isSparing } = system;
    const { background } = settler.activity;
    this.seams = new SeamWatch({
      plane,
      background,
      now: clock.now,
      roleOf: this.roleOf,
      isSparing,
      steady: this.names.steady,
    });
    this.sent = new SentValues(plane);
    this.declines = new Declines(system, this.seams);
    takeWebhookTurns(system, this.seams);
    this.polls = new PollTurns(system);
    this.periods = new Periods(system);
    this.rarePolls = new RarePolls(system);
    this.compilation = new Compilation(system, () => this.names.run === 'warm-up');
  }

  readonly roleOf = (node: string): string => this.system.nodes.find(({ name }) => name === node)?.role ?? node;

  readonly nodesOf = (role: string): number => this.system.nodes.filter((node) => node.role === role).length;

  /** `false`: a node was not ready in time. That may be a slow machine, so it proves nothing. */
  get isWhole(): boolean {
    return this.#down === undefined;
  }

  /** The roles of nodes that have stopped listening for good, although their processes have not ended. */
  get lifeless(): readonly string[] {
    return this.#lifeless;
  }

  /** Those that have not been taken yet. */
  get crashes(): readonly Crash[] {
    const { ends, startedAt } = this.system;
    return ends.slice(this.#ends.taken).flatMap((end) => {
      if (end.how === 'killed') return [];
      const since = ends.findLast(({ node, at }) => node === end.node && at < end.at)?.at ?? startedAt;
      const journeys = this.#visits.flatMap(({ journey, from, to, attempts }) =>
        to >= since && from <= end.at ? Array<string>(attempts).fill(journey) : [],
      );
      return { ...end, role: this.roleOf(end.node), lifeMs: msOf(end.at - since), journeys };
    });
  }

  /** For a trial that `valid` doesn't need: a stand-in that can't serve it costs only that trial. */
  async optionally<Result>(work: () => Promise<Result>): Promise<Result> {
    const { mistakes } = this.system.standIns;
    const earlier = mistakes.length;
    return work().finally(() => {
      for (const text of mistakes.slice(earlier)) this.optionalMistakes.add(text);
    });
  }

  /**
   * Suspends all that keeps single customers repeatable, such as the turns of pollers. A crowd meets the real system.
   */
  async asItIs<Result>(work: () => Promise<Result>): Promise<Result> {
    this.#isCrowded = true;
    return work().finally(() => {
      this.#isCrowded = false;
    });
  }

  /** Resets the open connections of this node to that role, or only the one with this number. */
  disconnect(node: string, role: string, connection?: number): void {
    const stop = this.system.plane.breakConnections({
      direction: 'request',
      afterBytes: 0,
      oneWay: false,
      chooses: ({ edge, isNew, number }) =>
        !isNew && edge.from === node && this.roleOf(edge.to) === role && number === (connection ?? number),
      broke: () => undefined,
    });
    stop();
  }

  /** A worker is known by its blocking read. It has none open between two of them, or while it connects again. */
  async disconnectWorkers(store: string): Promise<void> {
    const { plane, settler, signal } = this.system;
    const open = () => plane.inFlight().filter(({ edge }) => this.roleOf(edge.to) === store);
    await settler.waitWhile(() => open().length === 0, settler.horizonMs, signal);
    for (const { edge } of open()) this.disconnect(edge.from, store);
  }

  /** Since they were last taken. */
  takeEnds(): { readonly ends: readonly NodeEnd[]; readonly crashes: readonly Crash[] } {
    const taken = { ends: this.system.ends.slice(this.#ends.taken), crashes: this.crashes };
    this.#ends.taken = this.system.ends.length;
    return taken;
  }

  /** Has a development server lost what it had compiled for this journey? */
  isColdFor(journey: string): boolean {
    return this.compilation.isLostSince(this.#visits.findLast((one) => one.journey === journey)?.from ?? 0);
  }

  async visit(journey: string, customer: Omit<Customer, 'afterSpared'>): Promise<Visit> {
    const { clock, mayCompile } = this.system;
    const isWarmUp = this.names.run === 'warm-up';
    const patience = mayCompile && {
      isFirst: isWarmUp || this.isColdFor(journey),
      compileMs: isWarmUp ? compileMs.atMost : this.compilation.patienceMs,
    };
    const made = { journey, from: clock.now(), to: Number.POSITIVE_INFINITY, attempts: 1 };
    this.#visits.push(made);
    this.sent.begin(journey);
    this.declines.begin(journey);
    const plain = withoutDecline(journey);
    const visit = await this.system.visit(plain, {
      ...customer,
      ...patience,
      // Its answers must not teach the source what is usual.
      ...(plain !== journey && { isFaultFree: false }),
      afterSpared: () => this.settle(),
      setAside: this.setAside,
    });
    if (visit.cleanUp !== undefined) this.#waiting.push(visit);
    made.to = clock.now();
    made.attempts = maxOf([1, ...visit.steps.map(({ attempts }) => attempts)]);
    const reads = visit.reads && this.compilation.withPatience(visit.reads, made.from);
    return { ...visit, ...(reads && { reads }), steps: visit.steps.map((step) => this.withSteadyNames(step)) };
  }

  /** Call it after each visit has been judged. See `Visit.cleanUp`. `undefined`: no command was waiting. */
  async cleanUp(isAsExpected = true): Promise<Visit | undefined> {
    let visit: Visit | undefined;
    for (const waiting of this.#waiting.splice(0).reverse()) visit = await waiting.cleanUp?.(isAsExpected);
    return visit && { ...visit, steps: visit.steps.map((step) => this.withSteadyNames(step)) };
  }

  withSteadyNames(step: ToldStep): ToldStep {
    const { steady } = this.names;
    return { ...step, name: steady(step.name), ...(step.result !== undefined && { result: steady(step.result) }) };
  }

  /** With the effects at stand-ins. Those of S3 are there already, as objects. */
  async snapshot(): Promise<Snapshot> {
    const { tables, ...rest } = await this.system.state.read();
    const { standIns, state } = this.system;
    const calls = standIns.keptCalls.filter(
      (call) => state.readsAsCalls?.(call.standIn) || s3RequestIn(call, call.standIn) === undefined,
    );
    return { ...rest, tables: [...tables, ...tablesOfCalls(calls)] };
  }

  /** Resolves with whether any had ended. To ask an engine about each node would take longer than most trials. */
  async startEndedNodes(): Promise<boolean> {
    const haveEnded = this.#ends.healed < this.system.ends.length;
    if (haveEnded) await this.#heal();
    return haveEnded;
  }

  /** Starts nodes that are down. Resolves once the system is quiet, or with what keeps it from that. */
  async settle(waiting?: Waiting): Promise<Busy | undefined> {
    const { settler, signal } = this.system;
    await this.startEndedNodes();
    await this.compilation.outlast();
    const busy = this.#down ?? (await settler.untilQuiet(signal, waiting));
    if (this.#down === undefined && (await this.#staysClosed())) await this.#heal(true);
    signal.throwIfAborted();
    return this.#down ?? busy;
  }

  /** A port also closes just before an exit is reported, or while a supervisor starts its program again. */
  async #staysClosed(): Promise<boolean> {
    const { settler, ends, clock, signal } = this.system;
    const beganAt = clock.now();
    while ((await this.system.closedNodes?.())?.length && this.#ends.healed === ends.length) {
      if (msOf(clock.now() - beganAt) > patienceMsOf(settler.horizonMs)) return true;
      await clock.sleep(lookPauseMs.max, signal);
      settler.activity.markChanged();
    }
    return false;
  }

  /** `isClosed`: a port has stayed closed. A sign of readiness, such as a line of the log, may not show that. */
  async #heal(isClosed = false): Promise<void> {
    const { settler, ends } = this.system;
    this.#ends.healed = ends.length;
    const { isWhole, remarks } = await settler.heal('the faults');
    const closed = isWhole && !isClosed ? [] : ((await this.system.closedNodes?.()) ?? []);
    const text = isWhole ? `${closed.join(', ')} no longer listens` : (remarks.at(-1)?.text ?? 'a node is down');
    this.#down = isWhole && closed.length === 0 ? undefined : { kind: 'node-down', text };
    // One that has ended in this attempt may only be slow to start.
    const restarted = ends.slice(this.#ends.taken).map(({ node }) => node);
    this.#lifeless = [...new Set(closed.filter((node) => !restarted.includes(node)).map(this.roleOf))];
  }
}

function unlessCrowded(plane: RunningSystem['plane'], isCrowded: () => boolean): RunningSystem['plane'] {
  const gated =
    <Given extends unknown[], Result>(ask: (...given: Given) => Result) =>
    (...given: Given): Result | undefined =>
      isCrowded() ? undefined : ask(...given);
  return {
    ...plane,
    addRule: ({ decide, decideAtResponse, decideTurn, ...rule }) =>
      plane.addRule({
        ...rule,
        decide: gated(decide),
        ...(decideAtResponse && { decideAtResponse: gated(decideAtResponse) }),
        ...(decideTurn && { decideTurn: gated(decideTurn) }),
      }),
  };
}
