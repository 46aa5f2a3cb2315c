/** The rules of this checker, by their names in `verdict.json`. */
export const clauses = [
  'D1-attempts',
  'D2-budget',
  'D3-end-to-end',
  'D4-capacity',
  'D5-recovery',
  'D6-metastable',
  'D7-jitter',
] as const;
export type Clause = (typeof clauses)[number];
