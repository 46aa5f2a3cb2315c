/**
 * What a run showed, in the few sentences that every report begins with: the verdict, its reason, and what stays
 * unknown.
 */

import { faultsOfWhole } from '../../core/evidence/coverage.ts';
import { countedAtUnder, type FaultRecord } from '../../core/evidence/index.ts';
import type { CheckResult } from '../../core/history/index.ts';
import { clientOperations } from '../aggregate/operations.ts';
import { firstSentence, formatDuration, formatShare, plural, shortenIds, upperFirst } from '../text/format.ts';
import type { ReportInput } from '../types.ts';
import type { Rules } from './rules.ts';
import { type ViolationGroup, violationGroups } from './violations.ts';

export interface RunStory {
  /** Without a full stop. */
  readonly headline: string;
  /** When it happened, and under which fault. Only for violations. */
  readonly when?: string;
  readonly explanation?: string;
  readonly groups: readonly ViolationGroup[];
  readonly violationCount: number;
  /** Names of checkers that found their property intact. Those that only report figures are left out. */
  readonly held: readonly string[];
  /** What the run could not tell, one sentence each. */
  readonly doubts: readonly string[];
  /** Those of them that make the verdict `unknown`. */
  readonly reasons: readonly string[];
  /** Those that change no decision. */
  readonly asides: readonly string[];
  /** `905 operations in 43 s, 3 faults.` */
  readonly figures: string;
}

/** These describe the run in figures, and can't be violated. */
const onlyFigures: ReadonlySet<string> = new Set(['availability', 'latency', 'stats', 'signals']);
/** A few operations fail at any time. If more do, the time before the faults is no picture of normal operation. */
const cleanShare = 0.95;

export function tellRun(input: ReportInput, rules: Rules): RunStory {
  const { verdict, evidence } = input;
  const groups = violationGroups(input, rules);
  const [worst] = groups;
  const results = Object.entries(verdict.checkers);
  const held = results.flatMap(([name, result]) =>
    result.verdict === 'valid' && !onlyFigures.has(name) ? [name] : [],
  );
  const common = {
    groups,
    asides: (input.run.asides ?? []).map(remarkSentence),
    violationCount: groups.reduce((sum, { count }) => sum + count, 0),
    held,
    ...doubtsOf(input),
    figures: figuresOf(input),
  };
  if (worst !== undefined) {
    const { headline, explanation, when } = worst;
    return { ...common, headline, when, ...(explanation === undefined ? {} : { explanation }) };
  }
  // The first screen of a storm shows its load graph, which this checker explains.
  const first = held.includes('storms') ? 'storms' : held[0];
  // Under `--nemesis all`, the four proofs say what held.
  const main = first === undefined || evidence.coverage?.isAll ? undefined : verdict.checkers[first];
  switch (verdict.verdict) {
    case 'invalid':
      return { ...common, headline: firstSentence(shortenIds(verdict.summary)) };
    case 'unknown': {
      const open = endedBeforeLoad(input)
        ? verdict.checkers['course']
        : results.find(([, result]) => result.verdict === 'unknown')?.[1];
      const headline = firstSentence(shortenIds(open?.summary ?? verdict.summary));
      // The machine is only the likely cause, so what the checker lacked stands right below.
      if (input.run.busyMachine === undefined) return { ...common, headline };
      return { ...common, headline: upperFirst(input.run.busyMachine), explanation: `${headline}.` };
    }
    case 'valid':
      return {
        ...common,
        headline: validHeadline(faultsOfWhole(evidence)),
        ...(main === undefined ? {} : { explanation: `${firstSentence(shortenIds(main.summary))}.` }),
      };
  }
}

function validHeadline(faults: readonly FaultRecord[]): string {
  if (faults.length === 0) return 'Every property that was tested held, without faults';
  const kinds = new Map<string, number>();
  for (const { nemesis } of faults) kinds.set(nemesis, (kinds.get(nemesis) ?? 0) + 1);
  const [[only = ''] = []] = kinds;
  return `Every property that was tested held through ${kinds.size === 1 ? `${faults.length} × ${only}` : plural(faults.length, 'fault')}`;
}

/** A remark then has the reason, and the checkers could only add that there was no fault. */
const endedBeforeLoad = ({ verdict, evidence }: ReportInput): boolean =>
  evidence.workload === 'command' && evidence.history.length === 0 && verdict.checkers['course']?.verdict === 'unknown';

function doubtsOf(input: ReportInput): Pick<RunStory, 'doubts' | 'reasons'> {
  const { verdict, evidence, run } = input;
  const undecided = Object.entries(endedBeforeLoad(input) ? {} : verdict.checkers)
    .filter(([name, result]) => result.verdict === 'unknown' && name !== 'course')
    .map(([name, result]) => `${name}: ${sentence(result)}`);
  // The run's own remark on its baseline says the same, and also why checkers compared nothing.
  const hasRemark = run.remarks.some((remark) => remark.startsWith('before the first fault'));
  const baseline = hasRemark ? undefined : unservedBeforeFaults(evidence);
  const { asides = [] } = run;
  const weighty = run.remarks.filter((remark) => remark !== run.busyMachine && !asides.includes(remark));
  const decisive = decisiveAmong(weighty, input);
  // The terminal has room for a few remarks only.
  const remarks = [...new Set([...decisive, ...weighty, ...asides])].map(remarkSentence);
  // Without a final state or a baseline several checkers can't decide. The reason must come before these consequences.
  const isCause = (remark: string): boolean => /^(?:The final reads failed|Before the first fault)/.test(remark);
  const causes = [
    ...(run.busyMachine === undefined ? [] : [remarkSentence(run.busyMachine)]),
    ...remarks.filter(isCause),
  ];
  return {
    doubts: [
      ...causes,
      ...undecided,
      ...(baseline === undefined
        ? []
        : [`${baseline} of operations failed before the first fault, so when customers noticed is unknown.`]),
      ...remarks.filter((remark) => !isCause(remark)),
    ],
    reasons: verdict.verdict === 'unknown' ? [...causes, ...undecided, ...decisive.map(remarkSentence)] : [],
  };
}

/** The remarks on which the exit code may depend. */
function decisiveAmong(remarks: readonly string[], { verdict, run }: ReportInput): readonly string[] {
  const { course } = verdict.checkers;
  if (course?.verdict !== 'unknown') return [];
  const isDecisive = (remark: string): boolean => course.summary.includes(remark);
  // The remarks of a further lane or shard are in the checker's result alone.
  return run.remarks.some(isDecisive) ? remarks.filter(isDecisive) : [course.summary];
}

function remarkSentence(remark: string): string {
  const text = shortenIds(remark).replace(/\.+$/, '');
  // The name of a table or a key keeps its spelling.
  return `${/^\S*[./_]\w/.test(text) ? text : upperFirst(text)}.`;
}

function sentence({ summary }: CheckResult): string {
  return shortenIds(summary);
}

/**
 * `16 %`, if too many operations failed in the clean window before the faults. `undefined`: it was clean, or there was
 * none.
 */
export function unservedBeforeFaults({ history, windows, faults }: ReportInput['evidence']): string | undefined {
  const window = windows.find(({ name }) => name === 'clean-before');
  if (window === undefined || faults.length === 0) return undefined;
  const { count, startNs, endNs, served } = clientOperations(history);
  const countedAt = countedAtUnder(faults);
  let [all, good] = [0, 0];
  for (let position = 0; position < count; position++) {
    const at = countedAt(startNs[position] ?? 0, endNs[position] ?? 0);
    if (at < window.from || at >= window.to) continue;
    all += 1;
    good += served[position] ?? 0;
  }
  return all === 0 || good / all >= cleanShare ? undefined : formatShare(all - good, all);
}

function figuresOf({ run, evidence }: ReportInput): string {
  const operations = Object.values(run.stats.ops).reduce((sum, { ok, fail, info }) => sum + ok + fail + info, 0);
  const faults = faultsOfWhole(evidence);
  const proven =
    faults.length > 0 && faults.every(({ proofs }) => proofs.length > 0 && proofs.every(({ holds }) => holds));
  return `${plural(operations, 'operation')} in ${formatDuration(run.durationMs)}, ${faults.length === 0 ? 'no faults' : plural(faults.length, 'fault')}${proven ? (faults.length === 1 ? ', proven' : ', each proven') : ''}.`;
}
