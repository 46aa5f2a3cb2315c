/**
 * What a run leaves for its checkers and reports: plain data, the same whether it is read from memory or from the files
 * of a run.
 */

import type { Operation } from '../history/index.ts';
import type { Coverage } from './coverage.ts';
import type { CpuSample } from './cpu.ts';
import type { EffectsEvidence } from './effects.ts';
import type { Exploration } from './exploration.ts';
import type { FaultRecord } from './faults.ts';
import type { JourneysEvidence } from './journeys.ts';
import type { LinkLoad } from './link-load.ts';
import type { LogRecord, NodeOutput } from './logs.ts';
import type { RecoveryEvidence } from './recovery.ts';
import type { Alarm, SignalSample } from './signals.ts';
import type { TrafficRecord } from './traffic.ts';

/** A phase of the run: clean windows give baselines, `faults` is where faults may be active. */
export interface RunWindow {
  readonly name: 'deploy' | 'warm-up' | 'clean-before' | 'faults' | 'clean-after' | 'quiesce' | 'final-reads';
  readonly from: number;
  readonly to: number;
}

/** What the same faults did to the same pipeline with a seeded bug, for the contrast. No checker judges it. */
export interface RunControl {
  readonly bug: string;
  readonly traffic: readonly TrafficRecord[];
  readonly faults: readonly FaultRecord[];
}

/** What clients saw in a further lane or shard. Its operations have no keys and no values. */
export interface PartHistory {
  /** Such as `lane-2`, or `shard-2/lane-3`. */
  readonly part: string;
  readonly history: readonly Operation[];
  readonly windows: readonly RunWindow[];
  /**
   * By signal: when it was beyond its threshold, which a lane takes from the first of its shard. Absent: none was
   * sampled.
   */
  readonly alarms?: Readonly<Record<string, readonly Alarm[]>>;
}

export interface EvidenceNode {
  readonly name: string;
  readonly role: string;
}

/** Everything a checker may look at. Pure data. */
export interface RunEvidence {
  readonly history: readonly Operation[];
  readonly traffic: readonly TrafficRecord[];
  /**
   * The pipeline ran before the harness came. Its nodes reach each other without a proxy, so `traffic` has only the
   * calls of clients: a missing call proves nothing. And the final state also shows what others did earlier.
   */
  readonly attached?: true;
  readonly logs: readonly LogRecord[];
  /** Absent when the output of the nodes was not searched. */
  readonly output?: readonly NodeOutput[];
  readonly faults: readonly FaultRecord[];
  readonly windows: readonly RunWindow[];
  readonly signals: readonly SignalSample[];
  /** Every node of the run, with the role that the target gave it. */
  readonly nodes: readonly EvidenceNode[];
  /** Names of the nodes that keep the data. */
  readonly replicas: readonly string[];
  /** Plain data of the target definition that some domain needs. Each domain reads its own part of it, see `partOf`. */
  readonly target?: object;
  /**
   * What the target answered once it was quiet. Absent when the final reads failed, or when there were none. Read like
   * `target`.
   */
  readonly ledger?: object;
  readonly workload: string;
  /** What the workload expected to be there before its first operation. Absent: nothing. */
  readonly initial?: unknown;
  readonly nemeses: readonly string[];
  readonly control?: RunControl;
  /** Absent when the run did not look for a recovery. */
  readonly recovery?: RecoveryEvidence;
  /** Absent unless journeys were performed. */
  readonly journeys?: JourneysEvidence;
  /** Absent unless customers were judged by what they left behind. */
  readonly effects?: EffectsEvidence;
  /** Absent unless the run had a plan of faults. */
  readonly coverage?: Coverage;
  /** Absent unless further lanes or shards had customers. Only figures are read from it. */
  readonly parts?: readonly PartHistory[];
  /** Absent without a load. */
  readonly linkLoad?: LinkLoad;
  /** From the calibration or the overtime on. Absent when the run had neither. */
  readonly cpu?: readonly CpuSample[];
  /** Only of `harness explore`, which has no other evidence here: each copy of its system has a folder of its own. */
  readonly exploration?: Exploration;
  /** See `rulesRevision`. Absent: 1. */
  readonly revision?: number;
}

/**
 * Goes up when a checker begins to hold targets to more than before. Such a rule applies only to runs of its revision
 * and later ones, so that stored runs keep their verdicts.
 */
export const rulesRevision = 3;

/** What is known of a run before its traffic is read. */
export type RunOutline = Pick<RunEvidence, 'nodes' | 'target' | 'revision'>;

/** Is this node one of the role? A name that is no node of the run, such as that of a client, has none. */
export function nodesOfRole({ nodes }: Pick<RunEvidence, 'nodes'>, role: string): ReadonlySet<string> {
  return new Set(nodes.flatMap((node) => (node.role === role ? [node.name] : [])));
}

/** For a verdict on less than a run, such as a history alone. */
export const noEvidence = {
  history: [],
  traffic: [],
  logs: [],
  faults: [],
  windows: [],
  signals: [],
  nodes: [],
  replicas: [],
  nemeses: [],
} as const satisfies Partial<RunEvidence>;

/** What the journal of a run has found. `undefined`: it has judged no customer. */
export const judgedIn = ({ exploration, effects }: RunEvidence): Exploration | undefined =>
  exploration ?? effects?.judged;

export const withJudged = (evidence: RunEvidence, judged: Exploration): RunEvidence =>
  evidence.effects ? { ...evidence, effects: { ...evidence.effects, judged } } : { ...evidence, exploration: judged };
