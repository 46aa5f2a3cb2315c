/**
 * Groups the violations of a run by the rule that they broke, the worst first. One with a known moment comes before one
 * without, because it points at a fault.
 */
import type { RunEvidence } from '../../core/evidence/index.ts';
import type { CheckResult, Evidence, Operation, RuleViolations } from '../../core/history/index.ts';
import { contradictionIn } from '../linearizability/from-evidence.ts';
import { type Story, tellStory } from '../linearizability/story.ts';
import { impossibleCall, reason } from '../linearizability/words.ts';
import { firstSentence, shortenIds } from '../text/format.ts';
import type { ReportInput } from '../types.ts';
import { momentOf, momentsOf, originOf, originText, plannedCause, whenText } from './moment.ts';
import { filledIn, type Rule, type Rules, ruleInWords } from './rules.ts';

export interface ViolationGroup {
  readonly checker: string;
  /** The rule, in words: `stale write accepted`. */
  readonly rule: string;
  readonly count: number;
  /** Data are still wrong at the end of the run. */
  readonly lasting: boolean;
  /** How the example is still wrong then, in a few words. */
  readonly atEnd?: string;
  /** One of them in a short sentence, without a full stop. */
  readonly headline: string;
  readonly explanation?: string;
  readonly example: Evidence;
  /** When the example happened. `undefined`: only the final state shows it. */
  readonly at: number | undefined;
  /** That moment in words, with the fault that belongs to it. */
  readonly when: string;
  /** When they happened. Shorter than `count` if not every time is known. */
  readonly times: readonly number[];
  /** The times are those of the operations whose effect was harmed, so a later fault can be the cause. */
  readonly isDatedByOrigin?: boolean;
  /** For a contradiction between operations: how they contradict each other. */
  readonly story?: Story;
  /** Under a plan of faults: the same rule broken by other faults than the example's, which may be other bugs. */
  readonly others?: readonly { readonly headline: string; readonly when: string }[];
}

export function violationGroups({ verdict, evidence }: ReportInput, rules: Rules): readonly ViolationGroup[] {
  return Object.entries(verdict.checkers)
    .filter(([, result]) => result.verdict === 'invalid')
    .flatMap(([checker, result]) => groupsOf(checker, result, evidence, rules))
    .sort(
      (a, b) =>
        Number(b.lasting) - Number(a.lasting) ||
        Number(b.at !== undefined) - Number(a.at !== undefined) ||
        b.count - a.count,
    );
}

function groupsOf(checker: string, result: CheckResult, run: RunEvidence, rules: Rules): readonly ViolationGroup[] {
  const found = contradictionIn(result);
  const story = found === undefined ? undefined : tellStory(found, run.history);
  const violations = result.evidence.filter(({ kind }) => kind === 'violation');
  const [first] = violations;
  if (story !== undefined && first !== undefined) return [contradiction(checker, story, first, run)];
  // A checker of a user's own may say in its summary alone what is wrong.
  if (first === undefined) {
    const example: Evidence = { kind: 'violation', summary: result.summary };
    return [
      {
        checker,
        rule: 'violation',
        count: 1,
        lasting: false,
        ...sentencesOf(result.summary),
        example,
        at: undefined,
        when: whenText(undefined, []),
        times: [],
      },
    ];
  }
  const clauses = new Set(violations.map(clauseOf));
  return [...clauses].map((clause): ViolationGroup => {
    const examples = violations.filter((one) => clauseOf(one) === clause);
    const [example = first] = examples;
    const rule = rules[checker]?.[clause] ?? {};
    const counted = result.violations?.find((one) => one.clause === clause);
    const origin =
      originOf(example, run) ?? (rule.outlastsOperations === true ? lastIfAcknowledged(example, run) : undefined);
    const at = origin?.time ?? statedMoment(rule, example) ?? momentOf(example, run);
    const headline = filledIn(rule.headline, example.data);
    const cause = plannedCause(example, run);
    const when = cause === undefined ? whenText(at, run.faults) : `${whenText(at, [])}, under ${cause}`;
    const atEnd = filledIn(rule.atEnd, example.data);
    const explanation =
      rule.explain?.(example, run) ?? (headline === undefined ? undefined : shortenIds(example.summary));
    return {
      checker,
      rule: clause === '' ? 'violation' : ruleInWords(clause),
      count: counted?.count ?? countInSummary(result.summary, clause) ?? examples.length,
      lasting: rule.lasting ?? isOnlyInFinalState(example),
      ...(atEnd === undefined ? {} : { atEnd }),
      ...(headline === undefined ? sentencesOf(example.summary) : { headline }),
      ...(explanation === undefined ? {} : { explanation }),
      example,
      at,
      when: origin === undefined ? when : originText(origin, run.faults),
      ...(run.coverage && { others: underOtherFaults(cause, examples, rule, run) }),
      times: timesOf(rule, examples, counted, run),
      isDatedByOrigin: origin !== undefined,
    };
  });
}

/** The first example of each fault. Faults that did the same harm are told together. */
function underOtherFaults(
  told: string | undefined,
  examples: readonly Evidence[],
  rule: Rule,
  run: RunEvidence,
): NonNullable<ViolationGroup['others']> {
  const firsts = [...Map.groupBy(examples, (one) => plannedCause(one, run))].flatMap(([cause, [first]]) =>
    cause === undefined || cause === told || first === undefined
      ? []
      : { cause, headline: filledIn(rule.headline, first.data) ?? sentencesOf(first.summary).headline },
  );
  return [...Map.groupBy(firsts, ({ headline }) => headline)].map(([headline, alike]) => ({
    headline,
    when: `under ${alike.map(({ cause }) => cause).join('; ')}`,
  }));
}

/** A result may count its violations in the summary alone: `(45 violations: answered-too-early: 45)`. */
function countInSummary(summary: string, clause: string): number | undefined {
  const counts = /\(\d+ violations: ([^()]*)\)$/.exec(summary)?.[1]?.split(', ') ?? [];
  const own = clause === '' ? undefined : counts.find((count) => count.startsWith(`${clause}: `));
  return own === undefined ? undefined : Number(own.slice(clause.length + 2));
}

function timesOf(
  rule: Rule,
  examples: readonly Evidence[],
  counted: RuleViolations | undefined,
  run: RunEvidence,
): readonly number[] {
  if (counted !== undefined && rule.atMember === undefined) return momentsOf(counted, run);
  return examples.flatMap((one) => statedMoment(rule, one) ?? momentOf(one, run) ?? []).sort((a, b) => a - b);
}

function lastIfAcknowledged({ operations = [] }: Evidence, { history }: RunEvidence): Operation | undefined {
  const last = history[operations.at(-1) ?? -1];
  return last?.type === 'ok' ? last : undefined;
}

function statedMoment({ atMember }: Rule, { data }: Evidence): number | undefined {
  const ms = atMember === undefined ? undefined : data?.[atMember];
  return typeof ms === 'number' ? ms * 1e6 : undefined;
}

function clauseOf({ data }: Evidence): string {
  const clause = data?.['clause'];
  return typeof clause === 'string' ? clause : '';
}

function isOnlyInFinalState({ operations = [], traffic = [], logLines = [] }: Evidence): boolean {
  return operations.length + traffic.length + logLines.length === 0;
}

function contradiction(checker: string, story: Story, example: Evidence, run: RunEvidence): ViolationGroup {
  const call = impossibleCall(story);
  const at = call.toNs ?? momentOf(example, run);
  return {
    checker,
    rule: 'impossible result',
    count: 1,
    lasting: false,
    headline: `${call.label} is impossible: it ${reason(story)}`,
    example,
    at,
    when: whenText(at, run.faults),
    times: at === undefined ? [] : [at],
    story,
  };
}

/** The first sentence is the headline, and the others explain it. */
export function sentencesOf(summary: string): { readonly headline: string; readonly explanation?: string } {
  const text = shortenIds(summary);
  const headline = firstSentence(text);
  const explanation = text.slice(headline.length).replace(/^\.?\s*/, '');
  return explanation === '' ? { headline } : { headline, explanation };
}
