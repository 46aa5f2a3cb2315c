/** The faults of a plan that aim by themselves, one after the other. Further ones fill what is left of the time. */

import { whyUnproven } from '../../../../core/evidence/faults.ts';
import type { FaultRecord } from '../../../../core/evidence/index.ts';
import { messageOf } from '../../../../core/util/message-of.ts';
import type { PlannedFault } from '../../../../nemesis/index.ts';
import { defaults, formatDuration } from '../../../config/index.ts';
import { entryNamed, type FaultRunnerOptions, type Run, runOne } from '../../../runs/index.ts';
import type { Made, Step } from '../coverage/index.ts';

export interface Turns {
  readonly steps: readonly Step[];
  readonly spare: readonly Step[];
}

export interface InTurn {
  readonly records: readonly FaultRecord[];
  readonly schedule: readonly PlannedFault[];
  /** How long they took. */
  readonly faultsMs: number;
  madeOf(step: Step): Made;
}

/** Such a fault may hit any customer, so the retries after one get time before the next. */
const restMs = 3000;
const triesMax = 3;

/** How long a plan may take, and what is said of the faults that are left then. */
export function budgetOf({ config, plan }: Run): { readonly ms: number; readonly why: string } {
  const { isTimeOpen, budgetMs = isTimeOpen ? Number.POSITIVE_INFINITY : defaults.budgetMs } = config;
  const why = Number.isFinite(budgetMs) ? `the time was up; raise --budget, which was ${formatDuration(budgetMs)}` : '';
  return { ms: budgetMs + (isTimeOpen ? 0 : plan.faultsMs), why };
}

export async function injectInTurn(
  run: Run,
  runner: FaultRunnerOptions,
  { steps, spare, faultsMs, nowMs }: Turns & { readonly faultsMs: number; nowMs(): number },
): Promise<InTurn> {
  const { config, registry, clock, observer, seen } = run;
  const { signal } = runner;
  const [records, schedule] = [[] as FaultRecord[], [] as PlannedFault[]];
  const [hits, misses] = [new Map<Step, readonly string[]>(), new Map<Step, string>()];
  const ids = new Set([...runner.faults, ...seen.faults].map(({ id }) => id));
  const sleep = (ms: number): Promise<void> => clock.sleep(ms, signal).catch(() => undefined);
  const lengthMsOf = ({ nemesis, options }: Step): number =>
    entryNamed(registry.nemeses, 'nemesis', nemesis).typicalDurationMs(config, options) + restMs;
  let [whyEnded, nextMs] = ['', 0];

  async function make(step: Step): Promise<void> {
    const { nemesis, options } = step;
    await sleep(nextMs - nowMs());
    let number = 1;
    while (ids.has(`${nemesis}-${number}`)) number += 1;
    const fault = { id: `${nemesis}-${number}`, nemesis, atMs: Math.round(nowMs()), options };
    ids.add(fault.id);
    await runner.awaitMoment(fault, signal).catch(() => undefined);
    if (signal.aborted) return;
    const record = await runOne(fault, entryNamed(registry.nemeses, 'nemesis', nemesis), runner);
    // A pause or a storm that was cut short has shown less than it should.
    const missed = signal.aborted ? messageOf(signal.reason) : whyUnproven(record);
    if (record.targets.length > 0 || record.healedAt === undefined) records.push(record);
    if (missed === undefined) {
      schedule.push(fault);
      hits.set(step, [...(hits.get(step) ?? []), fault.id]);
    } else misses.set(step, missed);
    nextMs = nowMs() + (config.nemesisIntervalMs ?? 0);
    await sleep(fault.atMs + lengthMsOf(step) - nowMs());
    await runner.healthy(signal).catch((error: unknown) => {
      if (!signal.aborted) runner.onUnhealthy(fault.id, messageOf(error));
      whyEnded = `not all nodes were running after ${fault.id}`;
    });
  }

  const budget = budgetOf(run);
  const goesOn = (): boolean => whyEnded === '' && !signal.aborted;
  for (const step of steps)
    for (let tries = 0; tries < triesMax && !hits.has(step) && goesOn(); tries += 1) {
      if (nowMs() > budget.ms) whyEnded = budget.why;
      else await make(step);
      if (!hits.has(step) && misses.has(step) && goesOn()) observer.note(`${step.name}: ${misses.get(step)}`);
    }
  const fits = (step: Step): boolean =>
    goesOn() && !config.isTimeOpen && Math.max(nextMs, nowMs()) + lengthMsOf(step) <= faultsMs;
  while (steps.every((step) => hits.has(step)) && spare.some(fits))
    for (const step of spare) if (fits(step)) await make(step);

  const madeOf = (step: Step): Made => {
    const faults = hits.get(step) ?? [];
    const why = misses.get(step) ?? (signal.aborted ? messageOf(signal.reason) : whyEnded || 'the run ended before it');
    return faults.length > 0 ? { state: 'hit', faults } : { state: 'not hit', why, faults };
  };
  return { records, schedule, faultsMs: Math.round(nowMs()), madeOf };
}
