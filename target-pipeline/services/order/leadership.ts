/**
 * What an order node does while it is the leader. Each term has its own orchestrator and event log writer. Requests can
 * wait here until their order is finished.
 */

import type { leaseTiming } from '../../coordination/index.ts';
import { type ElectionRules, Elector, type Term } from '../../coordination/index.ts';
import { EventLogWriter } from '../../events/event-log.ts';
import type { HybridLogicalClock } from '../../events/hybrid-logical-clock.ts';
import type { Runtime } from '../../runtime/port.ts';
import type { createEffects } from '../../saga/index.ts';
import { Orchestrator, type OrderRecord, type SagaRules } from '../../saga/index.ts';
import type { Registers } from '../../store/index.ts';

export const orderScope = 'orders';

export interface LeadershipOptions {
  readonly node: string;
  readonly registers: Registers;
  readonly clock: HybridLogicalClock;
  readonly effects: ReturnType<typeof createEffects>;
  readonly rules: SagaRules;
  readonly timing: ReturnType<typeof leaseTiming>;
  readonly electionRules: ElectionRules;
  readonly sweepMs: number;
}

export interface Watch {
  /** Resolves with the awaited order, or with `undefined` after `timeoutMs` or when one of `signals` is aborted. */
  wait(timeoutMs: number, signals: readonly AbortSignal[]): Promise<OrderRecord | undefined>;
  end(): void;
}

export class Leadership {
  readonly #runtime: Runtime;
  readonly #elector: Elector;
  /** Callbacks of the requests that wait for an order, by order id. */
  readonly #watchers = new Map<string, Set<(record: OrderRecord) => void>>();
  #current: { readonly term: Term; readonly orchestrator: Orchestrator } | undefined;

  constructor(runtime: Runtime, options: LeadershipOptions) {
    this.#runtime = runtime;
    const { node, registers, clock, effects, rules, timing, electionRules, sweepMs } = options;
    this.#elector = new Elector(runtime, {
      scope: orderScope,
      node,
      registers,
      timing,
      rules: electionRules,
      onElected: (term) => {
        const orchestrator = new Orchestrator(runtime, {
          registers,
          term,
          effects,
          events: new EventLogWriter(runtime, registers, term),
          clock,
          rules,
          onTerminal: (record) => this.#notify(record),
          sweepMs,
        });
        this.#current = { term, orchestrator };
        void orchestrator.sweep();
      },
    });
  }

  start(): void {
    this.#elector.start();
  }

  stop(): Promise<void> {
    return this.#elector.stop();
  }

  knownLeader(): { readonly node: string; readonly token: number } | undefined {
    return this.#elector.knownLeader();
  }

  /** The term and its orchestrator, if this node leads now. */
  leading(): { readonly term: Term; readonly orchestrator: Orchestrator } | undefined {
    const term = this.#elector.term();
    return term !== undefined && this.#current?.term === term ? this.#current : undefined;
  }

  /** Watches for a terminal status of the order that satisfies `accepts`. The caller must call `end` in every case. */
  watch(orderId: string, accepts: (record: OrderRecord) => boolean): Watch {
    let settle: (record: OrderRecord | undefined) => void = () => undefined;
    const settled = new Promise<OrderRecord | undefined>((resolve) => {
      settle = resolve;
    });
    const onTerminal = (record: OrderRecord): void => {
      if (accepts(record)) settle(record);
    };
    const giveUp = (): void => settle(undefined);
    const watchers = this.#watchers.get(orderId) ?? new Set();
    this.#watchers.set(orderId, watchers.add(onTerminal));
    return {
      wait: async (timeoutMs, signals) => {
        const cancel = this.#runtime.timers.after(timeoutMs, giveUp);
        for (const signal of signals) {
          if (signal.aborted) giveUp();
          signal.addEventListener('abort', giveUp);
        }
        try {
          return await settled;
        } finally {
          cancel();
          for (const signal of signals) signal.removeEventListener('abort', giveUp);
        }
      },
      end: () => {
        watchers.delete(onTerminal);
        if (watchers.size === 0 && this.#watchers.get(orderId) === watchers) this.#watchers.delete(orderId);
      },
    };
  }

  #notify(record: OrderRecord): void {
    for (const onTerminal of this.#watchers.get(record.orderId) ?? []) onTerminal(record);
  }
}
