/** What runs of format 1 may lack in their settings, their summary and their evidence. */
import { type FaultRecord, factsOf } from '../../../core/evidence/faults.ts';
import { type RunEvidence, requestKinds, type TrafficRecord } from '../../../core/evidence/index.ts';
import { nodesByName } from '../../../core/evidence/nodes-by-name.ts';
import { takeover } from '../../../core/evidence/takeover.ts';
import { defined } from '../../../core/util/defined.ts';
import { targetName } from '../../config/index.ts';
import type { TargetConventions } from '../../system/index.ts';

interface Settings {
  readonly config?: { readonly target?: string };
  readonly summary?: { readonly stats?: object };
}

/** The first releases took the paths of a run from wherever the next command was given. */
export function migratedSettings(stored: unknown): unknown {
  const settings = { workingDirectory: process.cwd(), ...(stored as Settings) };
  const { config, summary } = settings;
  if (summary === undefined) return settings;
  const lacking = { remarks: [], thresholds: [], target: targetName(config?.target ?? '') };
  return { ...settings, summary: { ...lacking, ...summary, stats: { missed: 0, ...summary.stats } } };
}

/** The first release had no `nodes`, and had `fenceRefusal` instead of `target`. */
export function migratedEvidence(stored: RunEvidence): RunEvidence {
  const { fenceRefusal, ...rest } = stored as RunEvidence & { readonly fenceRefusal?: object };
  return {
    ...rest,
    nodes: stored.nodes ?? nodesByName(stored),
    faults: stored.faults.map(withClaim),
    ...(fenceRefusal && { target: { fenceRefusal } }),
  };
}

/** The first release left it to checkers to tell the step of an effect from its path and key. */
export function migratedRequest(stored: TrafficRecord, { stepOf }: TargetConventions): TrafficRecord {
  if (stored.kind !== requestKinds.effect || stored.step !== undefined) return stored;
  return { ...stored, ...defined({ step: stepOf(stored.path, stored.idempotencyKey) }) };
}

const shortestLeaseNs = 1e9;

/** Up to 0.4.0, a successor that had to wait was the proof of a claim. Of other pauses, it stays unknown. */
function withClaim(fault: FaultRecord): FaultRecord {
  const { point, pausedAt = 0, successor } = factsOf(fault, takeover) ?? {};
  const hasWaited = successor !== undefined && point !== 'claim' && successor.at - pausedAt >= shortestLeaseNs;
  return hasWaited ? { ...fault, facts: { hadClaim: true, ...fault.facts } } : fault;
}
