/** What the customers of a load have left behind, as the oracle has judged it. */

import { counted } from '../util/counted.ts';
import { defined } from '../util/defined.ts';
import { atSeam } from './coverage.ts';
import {
  breaksPromise,
  byTable,
  type Ending,
  type EndingKind,
  type Exploration,
  isCompensated,
  mayBeRight,
  questionsOf,
  wouldBeInvalid,
} from './exploration.ts';
import { type FaultRecord, factsOf } from './faults.ts';
import type { FixName } from './fixes.ts';
import type { Subject } from './journeys.ts';
import type { ProofExample } from './proof-examples.ts';
import { takeover } from './takeover.ts';

/** One run of a command or of a journey. Times are nanoseconds since the run began. */
export interface CustomerRecord {
  readonly key: string;
  readonly journey: string;
  readonly from: number;
  readonly to: number;
  /** `served`: its requests got their usual responses. `unknown`: a request that may have been its own has failed. */
  readonly outcome: 'served' | 'failed' | 'unknown';
  /** When the last write with its id ended. */
  readonly lastWriteAt?: number;
}

/** How one customer or sum differs from those without faults. */
export interface EffectFinding {
  /** The ids of its ending in `judged`, and of the fault that has touched it. */
  readonly ending?: string;
  readonly fault?: string;
  /** The lane or shard that has found it, and that has its traffic. Absent: this run itself. */
  readonly part?: string;
  readonly kind: EndingKind;
  /** A clause. */
  readonly summary: string;
  /** The table that is harmed most. */
  readonly table?: string;
  readonly column?: string;
  /** The `receivedAt` of the requests that wrote it for this customer. */
  readonly writes?: readonly number[];
  /** The key of its customer. Absent: it is about the sum over all customers. */
  readonly customer?: string;
  /** The ids that the system has given to this customer's rows. */
  readonly words?: readonly string[];
  /** Every later customer had it, so it is about recovery. */
  readonly isOutage?: true;
  /** The accept file rejects it. */
  readonly isRejected?: true;
  /** Why it is no violation, whatever its kind. Completes "…, but …". */
  readonly excuse?: string;
  readonly fix?: FixName;
  /** The entry of the accept file that would accept it. */
  readonly acceptance?: string;
}

/** Without its customer and its fault. */
export function effectFindingOf(ending: Ending): EffectFinding {
  const { id, kind, summary, harmed, fix, ruling, excuses, acceptance } = ending;
  return {
    ...{ ending: id, kind, summary },
    ...defined({ table: harmed?.table, column: harmed?.column, fix }),
    ...(mayBeRight(ending) && defined({ acceptance })),
    ...(ruling ? { isRejected: true } : defined({ excuse: excuses?.[0]?.because })),
    ...(wouldBeInvalid(ending) && !ending.isConfirmed && { excuse: 'no repeat of its fault has confirmed that' }),
    ...(kind === 'stuck' && { isOutage: true }),
  };
}

export const findingsIn = ({ endings }: Exploration): readonly EffectFinding[] =>
  endings.filter(({ ruling }) => ruling?.is !== 'accepted').map(effectFindingOf);

export const doubtsIn = (judged: Exploration): readonly string[] => [
  ...judged.doubts,
  ...(judged.needs ?? []),
  ...byTable(questionsOf(judged), judged).map(({ text }) => text),
];

/** Completes a claim that no effect was lost or doubled. */
export function exceptAccepted(effects: EffectsEvidence | undefined): string {
  const passing = effects?.judged?.endings.filter(({ ruling }) => ruling?.is === 'accepted') ?? [];
  const undone = passing.filter(isCompensated).length;
  const parts = [
    undone > 0 && counted`${undone} compensated ending[s]`,
    passing.length > undone && counted`${passing.length - undone} accepted ending[s]`,
  ];
  return passing.length === 0 ? '' : `, except in ${parts.filter(Boolean).join(' and ')}`;
}

export const isViolation = (finding: EffectFinding): boolean =>
  finding.excuse === undefined && (breaksPromise(finding) || finding.isRejected === true);

/** The content of `effects.json`. */
export interface EffectsEvidence {
  readonly horizonMs: number;
  readonly customers: readonly CustomerRecord[];
  readonly findings: readonly EffectFinding[];
  /** The tables that were compared for each customer, and those of which only the sum is known. */
  readonly compared: readonly string[];
  readonly summed: readonly string[];

  /** What could not be judged, as clauses. */
  readonly doubts: readonly string[];
  /** The names of its faults, and its endings and questions. Absent: it can't be judged again. */
  readonly recording?: object;
  readonly judged?: Exploration;
  readonly examples?: readonly ProofExample[];
  /** The test had a mistake, so no violation counts, also when the run is judged again. */
  readonly isAfterMistake?: true;
}

/** What the story of this customer is about. */
export function subjectOf(
  finding: EffectFinding,
  { key, journey, from }: CustomerRecord,
  faults: readonly FaultRecord[],
): Subject {
  const { words = [], writes = [] } = finding;
  const fault = faults.find(({ id }) => id === finding.fault);
  const [pause, hit] = [fault && factsOf(fault, takeover), fault && factsOf(fault, atSeam)];
  const { customers = [] } = pause ?? hit ?? {};
  const ofFault = pause ? [pause.held.at, pause.successor?.request.at, pause.staleWrite.request?.at] : [hit?.request];
  // With serial keys, a fault names no customer. But it can't have hit a request of one who had not come yet.
  const isOwn = customers.includes(key) || (customers.length === 0 && (ofFault[0] ?? 0) >= from);
  const arrivals = [...writes, ...(isOwn ? ofFault.flatMap((at) => at ?? []) : [])];
  const underLoad = defined({ fault: finding.fault, table: finding.table });
  // Only a finding with an `ending` tells whether a fault has touched it.
  return { title: `${journey} ${key}`, journey: key, words, arrivals, ...(finding.ending && { underLoad }) };
}
