/** Injects the faults of a schedule at their times, heals them even after an error, and records both in the history. */

import type { FaultRecord } from '../../../core/evidence/index.ts';
import { NEMESIS, type Recorder } from '../../../core/history/index.ts';
import { type Nemesis, type NemesisContext, NoLeader, type PlannedFault } from '../../../nemesis/index.ts';
import { entryNamed } from '../registry.ts';
import { type FaultLimits, injectWithin } from './fault-deadline.ts';

/** Lets faults wait for those of other nemeses. */
export interface FaultTurns {
  /** In place of its `atMs`. It may wait only for the end of faults that come earlier in the list. */
  dueMs(fault: PlannedFault): Promise<number>;
  /** The fault is over, or is left out. Only the first call counts. */
  end(fault: PlannedFault): void;
}

export interface FaultRunnerOptions {
  readonly turns?: FaultTurns | undefined;
  readonly faults: readonly PlannedFault[];
  readonly nemeses: readonly Nemesis[];
  readonly contextFor: (fault: PlannedFault) => NemesisContext;
  readonly recorder: Recorder;
  /** Resolves `atMs` milliseconds after the window of faults began. Rejects when the signal aborts. */
  readonly waitUntil: (atMs: number, signal: AbortSignal) => Promise<void>;
  /** Resolves at a good moment to begin this fault, soon. Rejects when the signal aborts. */
  readonly awaitMoment: (fault: PlannedFault, signal: AbortSignal) => Promise<void>;
  /** Would this fault end within the planned load, if it began now and took its usual time? */
  readonly hasTimeFor: (fault: PlannedFault) => boolean;
  readonly limitsOf: (fault: PlannedFault) => FaultLimits;
  /** Awaited after each fault, before the next one of the same nemesis. Resolves once every node is ready. */
  readonly healthy: (signal: AbortSignal) => Promise<void>;
  /** Called when the target did not become healthy again after this fault was healed. */
  readonly onUnhealthy: (fault: string, reason: string) => void;
  readonly active: Set<string>;
  readonly signal: AbortSignal;
}

/**
 * Faults of the same nemesis follow each other; faults of different ones can overlap. Resolves or rejects once no fault
 * is active.
 */
export async function runFaults(options: FaultRunnerOptions): Promise<readonly FaultRecord[]> {
  const names = [...new Set(options.faults.map((fault) => fault.nemesis))];
  // When one nemesis fails, the others heal their faults and stop too.
  const stop = new AbortController();
  const follow = (): void => stop.abort(options.signal.reason);
  if (options.signal.aborted) follow();
  options.signal.addEventListener('abort', follow, { once: true });
  const results = await Promise.allSettled(
    names.map((name) =>
      runInTurn(
        options.faults.filter((fault) => fault.nemesis === name),
        { ...options, signal: stop.signal },
      )
        .catch((error: unknown) => {
          stop.abort(error);
          throw error;
        })
        .finally(() => {
          for (const fault of options.faults) if (fault.nemesis === name) options.turns?.end(fault);
        }),
    ),
  );
  options.signal.removeEventListener('abort', follow);
  const failed = results.find((result) => result.status === 'rejected');
  if (failed !== undefined) throw failed.reason;
  return results
    .flatMap((result) => (result.status === 'fulfilled' ? result.value : []))
    .sort((a, b) => a.startedAt - b.startedAt);
}

async function runInTurn(
  faults: readonly PlannedFault[],
  options: FaultRunnerOptions,
): Promise<readonly FaultRecord[]> {
  const { signal } = options;
  const records: FaultRecord[] = [];
  for (const fault of faults) {
    try {
      await options.waitUntil((await options.turns?.dueMs(fault)) ?? fault.atMs, signal);
      await options.awaitMoment(fault, signal);
    } catch (error) {
      if (!signal.aborted) throw error;
      break;
    }
    // The first is made even if it is late, and the load waits for it. Without it, the run would prove nothing.
    if (records.length > 0 && !options.hasTimeFor(fault)) break;
    const nemesis = entryNamed(options.nemeses, 'nemesis', fault.nemesis);
    const record = await runOne(fault, nemesis, options);
    records.push(record);
    try {
      await options.healthy(signal);
    } catch (error) {
      if (!signal.aborted) options.onUnhealthy(fault.id, error instanceof Error ? error.message : String(error));
    }
    options.turns?.end(fault);
    if (signal.aborted || nemesis.isLast?.(record)) break;
  }
  return records;
}

export async function runOne(
  fault: PlannedFault,
  nemesis: Pick<Nemesis, 'inject'>,
  options: Pick<FaultRunnerOptions, 'contextFor' | 'recorder' | 'limitsOf' | 'active' | 'signal'>,
): Promise<FaultRecord> {
  const context = options.contextFor(fault);
  const startedAt = context.now();
  options.active.add(fault.id);
  options.recorder.append({
    process: NEMESIS,
    type: 'info',
    f: fault.nemesis,
    value: { fault: fault.id, phase: 'inject', options: fault.options },
  });
  const plane = planeOfOneFault(context.plane);
  let record: FaultRecord;
  try {
    record = await injectWithin(options.limitsOf(fault), options.signal, (signal) =>
      nemesis.inject(fault, { ...context, plane }, signal),
    );
  } catch (error) {
    // The nemesis heals in its own `finally`, but nothing confirms that, so the fault doesn't count as healed. Teardown
    // removes the rest.
    const detail = error instanceof Error ? error.message : String(error);
    context.note(`${fault.id} failed: ${detail}`);
    record = {
      id: fault.id,
      nemesis: fault.nemesis,
      targets: [],
      startedAt,
      ...(error instanceof NoLeader && { healedAt: context.now() }),
      proofs: [{ claim: 'the fault was carried out', holds: false, detail }],
      facts: {},
    };
  }
  if (plane.removeRules() > 0) {
    context.note('it did not remove all of its rules from the proxies; the harness removed them');
    const { healedAt: _, ...rest } = record;
    record = {
      ...rest,
      proofs: [
        ...record.proofs,
        { claim: 'the fault was fully healed', holds: false, detail: 'it left rules at the proxies' },
      ],
    };
  }
  options.active.delete(fault.id);
  options.recorder.append({
    process: NEMESIS,
    type: 'info',
    f: fault.nemesis,
    value: { fault: fault.id, phase: 'heal', targets: record.targets, proofs: record.proofs },
  });
  return record;
}

/**
 * Wraps the proxies for one fault, and notes the rules that it adds. If the fault forgot to remove a rule, the rule
 * would continue to disturb requests, and the run would not know of it.
 */
function planeOfOneFault(plane: NemesisContext['plane']): NemesisContext['plane'] & {
  /** Removes the rules that the fault left, and returns their number. */ removeRules(): number;
} {
  const left = new Set<() => unknown>();
  const untilRemoved = (remove: () => void): (() => void) => {
    left.add(remove);
    return () => {
      left.delete(remove);
      remove();
    };
  };
  return {
    onTraffic: (listener) => plane.onTraffic(listener),
    watches: (edge) => plane.watches(edge),
    addRule: (rule) => untilRemoved(plane.addRule(rule)),
    breakConnections: (fault) => untilRemoved(plane.breakConnections(fault)),
    cut(directionsOf) {
      const cut = plane.cut(directionsOf);
      const heal = (): number => {
        left.delete(heal);
        return cut.heal();
      };
      left.add(heal);
      return { links: cut.links, heal };
    },
    removeRules() {
      const count = left.size;
      for (const remove of left) remove();
      left.clear();
      return count;
    },
  };
}
