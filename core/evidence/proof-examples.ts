/** Real requests of a run that show two of its proofs. They illustrate a verdict, and never decide one. */

import type { StaleFate } from './takeover.ts';

/** By name. Secrets are masked by those names. */
export type Values = Readonly<Record<string, string>>;

export interface ShownRequest {
  /** Nodes. */
  readonly from: string;
  readonly to: string;
  readonly name: string;
  /** Its status and the beginning of its body, or what became of a statement. */
  readonly response: string;
}

export interface StaleWriteExample {
  readonly is: 'stale write';
  /** `differing`: the headers and values in which it is not like the other. */
  readonly stale: ShownRequest & { readonly differing: Values };
  readonly successor: ShownRequest & { readonly differing: Values };
  readonly pausedMs: number;
  /** It had no effect. Without a `fate`, no more is known. */
  readonly isRefused: boolean;
  /** If it was never sent, `stale` is the read after which its sender gave it up. */
  readonly fate?: StaleFate;
  /** What was logged of the stale request, and by which node. Absent: by its receiver. */
  readonly logLine?: string;
  readonly loggedBy?: string;
}

export interface RepeatedCallExample {
  readonly is: 'repeated call';
  /** The response to the first was lost. */
  readonly calls: readonly (ShownRequest & { readonly idempotencyKey?: string; readonly afterMs: number })[];
  /** The one row that they have left. */
  readonly table: string;
  readonly row: Values;
  /** A refund says more than a charge, and that more than any other record. */
  readonly of: 'compensation' | 'money' | 'record';
}

export type ProofExample = StaleWriteExample | RepeatedCallExample;

/** Lower ones show more. */
function rankOf(example: ProofExample): number {
  if (example.is === 'stale write') {
    const { isRefused, logLine, fate } = example;
    // A connection may be gone for any reason, and a check by the receiver is the textbook's fence.
    return isRefused
      ? fate === 'shut out'
        ? 4
        : 2 * Number(logLine === undefined) + Number(fate === 'never sent')
      : 5;
  }
  const hasKey = example.calls.some(({ idempotencyKey }) => idempotencyKey !== undefined);
  return 2 * ['compensation', 'money', 'record'].indexOf(example.of) + Number(!hasKey);
}

/** The first of those that show most, of each kind. */
export function bestExamples(all: readonly ProofExample[]): readonly ProofExample[] {
  const ranked = all.toSorted((a, b) => rankOf(a) - rankOf(b));
  return ranked.filter((one) => one === ranked.find(({ is }) => is === one.is));
}
