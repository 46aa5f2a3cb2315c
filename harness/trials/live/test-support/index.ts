/**
 * Explores a simulated shop on virtual time, in milliseconds. All is real but the system: learner, planner, faults,
 * judge and the checker that gives the verdict.
 *
 * Try it: npx vitest run --project unit harness/trials/live
 */

import { endings } from '../../../../checkers/effects/checker.ts';
import type { Rulings } from '../../../../checkers/effects/index.ts';
import type { Exploration, Trial } from '../../../../core/evidence/exploration.ts';
import { noEvidence } from '../../../../core/evidence/run.ts';
import type { CheckResult } from '../../../../core/history/index.ts';
import { nsOf } from '../../../../core/util/nanoseconds.ts';
import { createTime } from '../../../../nemesis/test-support/virtual-time.ts';
import { Instance } from '../../../learn/instance/instance.ts';
import type { RunningSystem } from '../../../learn/instance/running-system.ts';
import type { ExploreOptions } from '../../../plan/options.ts';
import { readRulings } from '../../../rulings/index.ts';
import { checkLimits } from '../../../runs/judge/index.ts';
import type { Clock } from '../../../runs/stage/settle.ts';
import { explorationOf, type Log } from '../../verdict/index.ts';
import type { LessonStore } from '../record/index.ts';
import { progressOf } from '../record/progress.ts';
import type { ExplorerOptions } from '../tasks/lane.ts';
import { type Wiring, wireExploration } from '../wiring.ts';
import { type Blueprint, horizonMs } from './blueprints.ts';
import { type SimulatedSystem, simulateSystem } from './system.ts';

export interface Simulation
  extends Partial<ExploreOptions>,
    Pick<
      ExplorerOptions,
      'earlier' | 'claim' | 'isTaken' | 'change' | 'spentMs' | 'others' | 'isKnown' | 'isKnownAt' | 'rechecking'
    > {
  /** All its journeys take the same steps. */
  readonly source?: Partial<Wiring['source']>;
  readonly rulings?: Rulings;
  readonly failFast?: boolean;
  /** Absent: the user has stated the horizon. */
  readonly timersMs?: number;
  readonly lessons?: LessonStore;
  /** It is a run of `harness test`. */
  readonly load?: Wiring['load'];
  readonly done?: readonly Trial[];
  /** Gets what the user is told while the run goes on. */
  readonly onNote?: (text: string, atMs: number) => unknown;
  /** Changes what the explorer sees of each instance. */
  readonly system?: (simulated: SimulatedSystem, progress: () => readonly string[]) => RunningSystem;
}

export type Explored = Exploration & Pick<CheckResult, 'verdict' | 'summary'> & { readonly log: Log };

/**
 * What the shop's team has ruled: its log and its cache are bookkeeping, and a cancelled order that is refunded is
 * right.
 */
export const teamRulings: Rulings = {
  ...readRulings(''),
  isIgnored: (name) => ['attempts', 'cache', 'orders.backend', 'orders.attempts', 'statistics', 'usage'].includes(name),
  rulingOn({ told, kind, with: more }) {
    const isCompensated =
      more.some((line) => line.includes('state=cancelled')) && more.some((line) => line.includes('/refunds'));
    return told === 'no answer' && kind !== 'doubled' && isCompensated
      ? { is: 'accepted', because: 'a saga' }
      : undefined;
  },
};

export const lostCharge = 'order: lost-response api>pay.example POST /charges';

export const madeIn = ({ trials }: Explored): readonly string[] =>
  trials.flatMap(({ name, status }) => (status === 'made' ? name : []));

/** The harness's timers are late, as on a busy machine. That also spares the simulation most of its polls. */
const timerMs = 50;

export async function exploreSimulated(shop: Blueprint, simulation: Simulation = {}): Promise<Explored> {
  const {
    rulings = teamRulings,
    system = (simulated) => simulated,
    failFast = false,
    done = [],
    lessons,
    load,
    source,
    timersMs,
    onNote,
    ...given
  } = simulation;
  const usual = { only: [], skip: [], acceptFile: '', ages: true, allowWrites: false };
  const options: ExploreOptions = { ...usual, ...given };
  const time = createTime();
  const clock: Clock = {
    now: () => nsOf(time.nowMs()),
    sleep: (ms, signal) => time.sleep(Math.max(ms, timerMs), signal),
  };
  const progress = (): readonly string[] => progressOf(recorder, options);
  const { recorder, explore } = wireExploration({
    options: { ...options, failFast, clock },
    horizonMs: shop.horizonMs ?? horizonMs,
    timersMs,
    done,
    rulings,
    lessons,
    load,
    canReset: true,
    note: (text) => onNote?.(text, time.nowMs()),
    source: { journeys: ['order'], checksEverything: false, ...source },
    start: async () => new Instance(system(await simulateSystem(shop, time, clock), progress)),
    repeat: ({ name }) => ({ command: name, test: name }),
  });
  await time.run(explore());
  return exploredIn(recorder.log);
}

export async function exploredIn(log: Log): Promise<Explored> {
  const exploration = explorationOf(log);
  const { verdict, summary } = await endings.check({ ...noEvidence, workload: 'order', exploration }, checkLimits);
  return { ...exploration, verdict, summary, log };
}
