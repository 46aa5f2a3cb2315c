/** The findings of `harness test`. Reports show them in place of the results of the checkers that they come from. */
import type { Ending } from '../../core/evidence/exploration.ts';
import { factsOf, type RunEvidence } from '../../core/evidence/index.ts';
import { storm } from '../../core/evidence/storm.ts';
import type { Evidence } from '../../core/history/index.ts';
import type { RunStory } from '../story/index.ts';
import { plural } from '../text/format.ts';
import type { ReportInput } from '../types.ts';
import { type ExplorationView, viewOf } from './view.ts';

export interface LoadView extends ExplorationView {
  /** The checkers whose violations and doubts it tells. */
  readonly checkers: readonly string[];
  /** Its worst finding is the reason for the verdict of the run. */
  readonly explainsVerdict: boolean;
}

/** `undefined` for an exploration, and for a run that has no judged endings. */
export function loadViewIn({ evidence, verdict, run }: ReportInput): LoadView | undefined {
  const { effects } = evidence;
  if (effects?.judged === undefined) return undefined;
  // The story of the run has the remarks.
  const view = viewOf(effects.judged, { verdict, run: { ...run, remarks: [] } });
  // Without either, the checker may have a reason of its own, such as that no customer was served.
  const isOpen = effects.findings.length + effects.doubts.length > 0;
  const violationsOf = (checker = ''): readonly Evidence[] =>
    verdict.checkers[checker]?.evidence.filter(({ kind }) => kind === 'violation') ?? [];
  const isTold = (checker: string): boolean =>
    violationsOf(checker).every((one) => view.endings.some((ending) => standsFor(ending, one, evidence)));
  const quoteOf = (ending: Ending): string | [] =>
    violationsOf(ending.checker).find((one) => standsFor(ending, one, evidence))?.summary ?? [];
  return {
    ...view,
    findings: view.findings.map((finding) => ({ ...finding, quotes: finding.endings.flatMap(quoteOf) })),
    checkers: [
      ...(isOpen ? ['effects'] : []),
      ...view.endings
        .flatMap(({ checker, kind, isConfirmed }) => checker ?? (kind === 'stuck' && isConfirmed ? 'recovery' : []))
        .filter(isTold),
    ],
    explainsVerdict:
      view.worst?.verdict === verdict.verdict && (verdict.verdict === 'invalid' || run.busyMachine === undefined),
  };
}

/** Such an ending names only what is the same in every run. The violation has the figures, the error and the fix. */
function standsFor({ id, checker, summary }: Ending, { data = {} }: Evidence, { nodes, faults }: RunEvidence): boolean {
  const { clause, from, to, node, fault, ending } = data;
  if (ending === id) return true;
  if (checker === 'log-pattern')
    return summary === `${nodes.find(({ name }) => name === node)?.role ?? node} printed ${clause}`;
  const [callee] = faults.filter(({ id }) => id === fault).map((one) => factsOf(one, storm)?.callee);
  return checker === 'storms' && summary.endsWith(clause === 'amplified' ? ` on ${from} → ${to}` : ` of ${callee}`);
}

/** `2 findings: 2 broken. 1 other violation. `, or less. */
export function totalsOf({ violationCount }: RunStory, view: LoadView | undefined): string {
  const tally = view?.tally ?? '';
  return violationCount === 0 ? tally : `${tally}${plural(violationCount, tally ? 'other violation' : 'violation')}. `;
}

/** What is left to tell of a run beside its findings, under the headline of the worst. */
export function besideFindings(story: RunStory, view: LoadView | undefined): RunStory {
  if (view === undefined) return story;
  const groups = story.groups.filter(({ checker }) => !view.checkers.includes(checker));
  const rest = {
    groups,
    violationCount: groups.reduce((sum, { count }) => sum + count, 0),
    doubts: story.doubts.filter((text) => !view.checkers.some((name) => text.startsWith(`${name}: `))),
    held: story.held,
    reasons: story.reasons,
    asides: story.asides,
    figures: story.figures,
  };
  if (view.explainsVerdict) return { ...rest, headline: view.headline };
  const [worst] = groups;
  if (worst === undefined) return { ...story, ...rest };
  const { headline, when, explanation } = worst;
  return { ...rest, headline, when, ...(explanation && { explanation }) };
}
