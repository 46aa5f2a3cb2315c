/** The isolation levels, which ones follow from which, and what each promises in plain words. */

export const levels = [
  'read-uncommitted',
  'read-committed',
  'awdit-read-committed',
  'read-atomic',
  'causal',
  'snapshot-isolation',
  'strong-session-snapshot-isolation',
  'strong-snapshot-isolation',
  'serializable',
  'strong-session-serializable',
  'strict-serializable',
] as const;

export type Level = (typeof levels)[number];

/** Level → the next weaker ones. */
const weaker: Readonly<Record<Level, readonly Level[]>> = {
  'read-uncommitted': [],
  'read-committed': ['read-uncommitted'],
  'awdit-read-committed': ['read-committed'],
  'read-atomic': ['awdit-read-committed'],
  causal: ['read-atomic'],
  'snapshot-isolation': ['read-committed'],
  'strong-session-snapshot-isolation': ['snapshot-isolation', 'causal'],
  'strong-snapshot-isolation': ['strong-session-snapshot-isolation'],
  serializable: ['snapshot-isolation'],
  'strong-session-serializable': ['serializable', 'strong-session-snapshot-isolation'],
  'strict-serializable': ['strong-session-serializable', 'strong-snapshot-isolation'],
};

/** Does every history that keeps `strong` also keep `weak`? */
export function implies(strong: Level, weak: Level): boolean {
  return strong === weak || weaker[strong].some((next) => implies(next, weak));
}

export const promises: Readonly<Record<Level, string>> = {
  'read-uncommitted': 'writes of two transactions never interleave',
  'read-committed': 'a transaction sees only what others have committed',
  'awdit-read-committed': 'within one transaction, reads never go back in time',
  'read-atomic': 'a transaction sees all writes of another one or none',
  causal: 'whoever saw a write also sees everything that came before it',
  'snapshot-isolation': 'each transaction works on one snapshot, and two that overlap never write the same key',
  'strong-session-snapshot-isolation': 'snapshot isolation, and each client sees its own earlier transactions',
  'strong-snapshot-isolation': 'snapshot isolation, and each snapshot has everything that was committed before',
  serializable: 'the result is as if the transactions had run one after the other',
  'strong-session-serializable': "serializable, and each client's transactions keep their order",
  'strict-serializable': 'serializable, in an order that agrees with real time',
};

/** `unknown` always has a reason. */
export type LevelState =
  { readonly state: 'holds' | 'broken' } | { readonly state: 'unknown'; readonly reason: string };
export type Findings = Readonly<Record<Level, LevelState>>;

/** Collects what is known about single levels, and what follows from it for the others. */
export class LevelFindings {
  readonly #known = new Map<Level, LevelState>();

  breaks(level: Level): void {
    for (const other of levels) if (implies(other, level)) this.#known.set(other, { state: 'broken' });
  }

  holds(level: Level): void {
    for (const other of levels)
      if (implies(level, other) && !this.isBroken(other)) this.#known.set(other, { state: 'holds' });
  }

  isOpen(level: Level): boolean {
    return !this.#known.has(level);
  }

  isBroken(level: Level): boolean {
    return this.#known.get(level)?.state === 'broken';
  }

  /** `doubt`: why nothing can be said to hold. What is broken stays broken. */
  all(doubt: string | undefined, reasonFor: (level: Level) => string): Findings {
    const finding = (level: Level): LevelState => {
      const known = this.#known.get(level);
      if (known?.state === 'broken') return known;
      if (known === undefined) return { state: 'unknown', reason: reasonFor(level) };
      return doubt === undefined ? known : { state: 'unknown', reason: doubt };
    };
    return Object.fromEntries(levels.map((level) => [level, finding(level)])) as Record<Level, LevelState>;
  }
}

/** The levels that hold, without those that follow from another one. */
export function strongest(findings: Findings): readonly Level[] {
  const held = levels.filter((level) => findings[level].state === 'holds');
  return held.filter((level) => !held.some((other) => other !== level && implies(other, level)));
}
