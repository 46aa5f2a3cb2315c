/**
 * What reports say about a violated rule: a headline, and whether the damage lasts. A checker's evidence has the whole
 * sentence. A headline is shorter, and names who did what. Each domain has its own rules, in the file of its name.
 */
import type { RunEvidence } from '../../core/evidence/index.ts';
import type { Subject } from '../../core/evidence/journeys.ts';
import type { Evidence } from '../../core/history/index.ts';
import { shortenIds } from '../text/format.ts';

export interface Rule {
  /** `{replica}` stands for this member of the evidence's data. */
  readonly headline?: string;
  /**
   * Are data still wrong at the end of the run? Such violations come first. Absent: yes if only the final state shows
   * the violation.
   */
  readonly lasting?: boolean;
  /**
   * The member of the data that says when it happened, in milliseconds since the run began. Absent: the operations or
   * requests say it.
   */
  readonly atMember?: string;
  /** The work goes on after the last operation of the evidence, so a later fault can be the cause. */
  readonly outlastsOperations?: boolean;
  /** What the end of the run shows, in a few words, where it doesn't contradict the operations. Like `headline`. */
  readonly atEnd?: string;
  /** What else a reader needs to understand the headline, in a sentence or two. */
  readonly explain?: (violation: Evidence, run: RunEvidence) => string | undefined;
  /** Whose story explains a violation that has no `data.subject`. Only under `anyClause`. */
  readonly subject?: (violation: Evidence, run: RunEvidence) => Subject | undefined;
}

/** In place of the name of a rule: all rules of the checker. */
export const anyClause = '*';

/** Checker → name of the rule, as in `verdict.json` → what to say. */
export type Rules = Readonly<Record<string, Readonly<Record<string, Rule>>>>;

/** `undefined` if the data lack a member that the template names. */
export function filledIn(template: string | undefined, data: Evidence['data']): string | undefined {
  if (template === undefined) return undefined;
  let complete = true;
  const text = template.replace(/\{(\w+)\}/g, (_, member: string) => {
    const value = data !== undefined && Object.hasOwn(data, member) ? data[member] : undefined;
    if (typeof value !== 'string' && typeof value !== 'number') complete = false;
    return String(value);
  });
  return complete ? shortenIds(text) : undefined;
}

/** `stale-write-accepted` becomes `stale write accepted`, and `D2-budget` becomes `budget`. */
export function ruleInWords(clause: string): string {
  return clause.replace(/^[A-Z]\d+-/, '').replaceAll('-', ' ');
}
