/** Records one fault while a nemesis injects it: the nodes or links it hit, and the proofs of its effect. */
import type { FaultKind, FaultRecord } from '../core/evidence/index.ts';
import { defined } from '../core/util/defined.ts';
import type { NemesisContext, PlannedFault } from './nemesis.ts';

export interface FaultRecorder {
  /** Adds nodes or links to the targets of the fault. Adding one twice changes nothing. */
  hit(...targets: readonly string[]): void;
  /** Records a claim and whether it holds. Returns `holds`. */
  prove(claim: string, holds: boolean, detail?: string): boolean;
  /**
   * Returns the finished record; the fault counts as healed now. Without facts if the nemesis gave up before it had
   * them.
   */
  close(): FaultRecord;
  close<Facts extends object>(kind: FaultKind<string, Facts>, facts: Facts): FaultRecord;
}

export function startRecording(fault: PlannedFault, context: Pick<NemesisContext, 'now'>): FaultRecorder {
  const startedAt = context.now();
  const targets = new Set<string>();
  const proofs: FaultRecord['proofs'][number][] = [];
  return {
    hit(...names) {
      for (const name of names) targets.add(name);
    },
    prove(claim, holds, detail) {
      proofs.push({ claim, holds, ...defined({ detail }) });
      return holds;
    },
    close: (_kind?: FaultKind, facts: object = {}) => ({
      id: fault.id,
      nemesis: fault.nemesis,
      targets: [...targets].sort(),
      startedAt,
      healedAt: context.now(),
      proofs,
      facts: { ...facts },
    }),
  };
}
