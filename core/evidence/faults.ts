import type { z } from 'zod';

/** What a fault did, written when it ends. */
export interface FaultRecord {
  /** Unique in a run, for example `pause-leader-1`. */
  readonly id: string;
  readonly nemesis: string;
  /** Nodes or links it hit. */
  readonly targets: readonly string[];
  readonly startedAt: number;
  readonly healedAt?: number;
  /** Did the fault have its effect? Each proof is a claim and whether it holds. */
  readonly proofs: readonly { readonly claim: string; readonly holds: boolean; readonly detail?: string }[];
  /**
   * What only this kind of fault has to tell, for example the deposed leader and both tokens. Read them with `isFault`
   * or `factsOf`.
   */
  readonly facts: Readonly<Record<string, unknown>>;
}

/**
 * Joins the name of a nemesis with the schema of its facts. The fault writes its facts through it, and checkers and
 * reports read them through it, so that a misspelt fact is a compile error on both sides.
 *
 *     export const pause = faultKind('pause', z.object({ nodes: z.array(z.string()), durationMs: z.number() }));
 *     account.close(pause, { nodes, durationMs });           // in the fault
 *     if (isFault(fault, pause)) use(fault.facts.durationMs); // in a checker
 */
export interface FaultKind<Name extends string = string, Facts = unknown> {
  readonly nemesis: Name;
  readonly facts: z.ZodType<Facts>;
}

export type FactsOf<Kind> = Kind extends FaultKind<string, infer Facts> ? Facts : never;

export type FaultOf<Kind> =
  Kind extends FaultKind<infer Name, infer Facts>
    ? Omit<FaultRecord, 'nemesis' | 'facts'> & { readonly nemesis: Name; readonly facts: Facts }
    : never;

export function faultKind<const Name extends string, Facts>(
  nemesis: Name,
  facts: z.ZodType<Facts>,
): FaultKind<Name, Facts> {
  return { nemesis, facts };
}

/** Is the fault of this kind, with all its facts? A fault that broke off early may lack some. */
export function isFault<Name extends string, Facts>(
  fault: FaultRecord,
  kind: FaultKind<Name, Facts>,
): fault is FaultRecord & FaultOf<FaultKind<Name, Facts>> {
  return fault.nemesis === kind.nemesis && factsOf(fault, kind) !== undefined;
}

/**
 * The facts of a fault, if they match this kind. The nemesis name doesn't matter, so a user's own fault can record the
 * same facts.
 */
export function factsOf<Facts>(
  { facts }: Pick<FaultRecord, 'facts'>,
  kind: FaultKind<string, Facts>,
): Facts | undefined {
  return kind.facts.safeParse(facts).data;
}

/** What its first proof that doesn't hold says. */
export function whyUnproven({ proofs }: FaultRecord): string | undefined {
  const failed = proofs.find(({ holds }) => !holds);
  return failed && (failed.detail ?? `nothing shows that ${failed.claim}`);
}
