/** What an exploration showed, in the words that the terminal, the report, the page of runs and CI share. */

import {
  byTable,
  type Exploration,
  endedEarly,
  hasNoFault,
  questionsOf,
  type Rechecked,
} from '../../core/evidence/exploration.ts';
import type { Verdict } from '../../core/history/index.ts';
import { dueQuestionsOf } from '../findings/index.ts';
import { formatCount, formatDuration, plural, shellWord } from '../text/format.ts';
import { shortPath } from '../text/short-path.ts';
import type { ReportInput } from '../types.ts';
import { ignoring, type ShownEnding, type Snippet, whenOf } from './endings.ts';
import { commandOf, headlineWithStatus, type ShownFinding, showFindings } from './findings.ts';
import { type Learned, learnedIn } from './learned.ts';
import { type Cell, cellsOf, states, type Table, tablesOf } from './table.ts';

export interface ExplorationView extends Pick<Exploration, 'acceptFile'> {
  /** Without a full stop. */
  readonly headline: string;
  /** Follows the word of the verdict, if that is not of the whole system. */
  readonly scope: string;
  /** `3 findings: 2 broken, 1 to review. 31 trials at 11 seams in 1 min 42 s.` */
  readonly figures: string;
  /** The first sentence of that, and a space. Empty without findings. */
  readonly tally: string;
  readonly findings: readonly ShownFinding[];
  /** In the order of their findings. */
  readonly endings: readonly ShownEnding[];
  readonly rechecked: readonly Rechecked[];
  /** The ending of the headline. */
  readonly worst: ShownEnding | undefined;
  readonly cells: readonly Cell[];
  readonly tables: readonly Table[];
  /** A doubt keeps the verdict from being valid. Both lack a full stop, since they may end with a command. */
  readonly doubts: readonly string[];
  readonly notices: readonly string[];
  /** The lines that answer those doubts which are questions. */
  readonly answers: Snippet | undefined;
  /** `text` has no full stop. */
  readonly crashes: readonly { readonly id: string; readonly text: string; readonly stack: readonly string[] }[];
  readonly learned: Learned;
  /** `undefined`: no ending is open to a ruling. */
  readonly reviewCommand: string | undefined;
}

export const verdictOfResult: Readonly<Record<Rechecked['result'], Verdict>> = {
  fixed: 'valid',
  'still there': 'invalid',
  'could not tell': 'unknown',
};

type Explored = Omit<ReportInput, 'run'> & {
  readonly run: Pick<ReportInput['run'], 'durationMs' | 'remarks' | 'runDirectory'>;
};

/** `undefined` for a run that is no exploration. */
export const explorationIn = (input: Explored): ExplorationView | undefined =>
  input.evidence.exploration && viewOf(input.evidence.exploration, input);

export function viewOf(exploration: Exploration, { verdict, run }: Omit<Explored, 'evidence'>): ExplorationView {
  const { acceptFile, shards, isUnderLoad } = exploration;
  const trials = exploration.trials.filter((trial) => !hasNoFault(trial));
  const tried = { ...exploration, trials };
  const findings = showFindings(exploration, run.runDirectory);
  const endings = findings.flatMap((finding) => finding.endings);
  const cells = isUnderLoad ? [] : cellsOf(exploration, endings);
  const { file, gone = [], questions: knownQuestions = [] } = exploration.known ?? {};
  const news = endings.filter(({ knownBecause }) => knownBecause === undefined);
  const open = findings.filter(({ isSettled }) => !isSettled);
  const [worst] = ['invalid', 'unknown'].flatMap((kind) => open.filter((finding) => finding.verdict === kind));
  const isExplained = (why?: string): boolean => why === endedEarly && exploration.doubts.length > 0;
  // Under load, the coverage tells of the faults that did not hit.
  const unmade = isUnderLoad
    ? []
    : trials.filter(({ isRequired, status, why }) => isRequired && status !== 'made' && !isExplained(why));
  const questions = dueQuestionsOf(exploration).filter(({ name }) => !knownQuestions.includes(name));
  const asked = byTable(questions, exploration);
  const told = [...knownQuestions, ...questions.map(({ name }) => name)];
  const explained = questionsOf(exploration).flatMap(({ name }) => (told.includes(name) ? [] : name));
  const hasKnown = news.length < endings.length || knownQuestions.length > 0;
  const doubts = [
    ...exploration.doubts,
    ...(exploration.needs ?? []),

    ...[...Map.groupBy(unmade, ({ status, why }) => (status === 'skipped' && why ? `skipped: ${why}` : status))].map(
      ([why, some]) => `${plural(some.length, 'required trial was', 'required trials were')} ${why}`,
    ),
    // Last, since the headline takes the first as the reason why no trial has run.
    ...asked.map(({ text }) => text),
  ];
  const made = trials.filter(({ status }) => status === 'made').length;
  const headlineWithoutEnding =
    verdict.verdict === 'valid'
      ? (verdict.checkers['endings'] ?? verdict).summary.replace(/\.$/, '')
      : made === 0
        ? ['No trial was run', ...doubts.slice(0, 1)].join(': ')
        : [`${plural(made, 'trial')} found nothing${hasKnown ? ' new' : ''}`, ...doubts.slice(0, 1)].join(', but ');
  const aged = trials.filter(({ isAged }) => isAged).length;
  const isPart = shards !== undefined && shards.made.length < shards.of;
  return {
    headline: worst === undefined ? headlineWithoutEnding : headlineWithStatus(worst),
    scope: exploration.change !== undefined && verdict.verdict === 'valid' ? ' for the change' : '',
    tally: tallyOf(findings),
    figures: tallyOf(findings) + effortOf(tried, run.durationMs) + planOf(tried) + sightOf(exploration),
    findings,
    endings,
    rechecked: exploration.rechecked ?? [],
    worst: worst?.endings[0],
    cells,
    tables: isUnderLoad ? [] : tablesOf(exploration, cells),
    doubts,
    notices: [
      ...(explained.length === 0
        ? []
        : [`the ${isUnderLoad ? 'customers' : 'trials'} that fail the run also differ in ${explained.join(', ')}`]),
      ...gone.map((text) => `no longer occurs, so remove it from ${file}: ${text}`),
      ...(knownQuestions.length === 0 ? [] : [`known questions: ${knownQuestions.join(', ')}`]),
      ...(isPart ? [`this is only shard ${shards.made.join(', ')} of ${shards.of}`] : []),
      ...testsLeftOutOf(exploration),
      ...(aged === 0
        ? []
        : [`${plural(aged, 'trial')} passed only after ageing, so a customer would wait for a recovery job`]),
      ...(exploration.withdrawn ?? []).map((text) => `withdrawn, because its trial ended differently: ${text}`),
      ...(exploration.unused ?? []),
      ...new Set([...exploration.notices, ...run.remarks]),
    ],
    answers:
      questions.length === 0
        ? undefined
        : {
            title: `${plural(asked.length, 'question')}. For each ${asked.length < questions.length ? 'name ' : ''}that doesn't matter, add its line to ${acceptFile}, and run \`${commandOf(exploration)} --rejudge\``,
            code: ignoring(questions.map(({ name }) => name)),
          },
    crashes: crashesOf(exploration),
    acceptFile,
    learned: learnedIn(exploration),
    reviewCommand:
      questions.length > 0 || endings.some(({ ruling, acceptance }) => ruling === undefined && acceptance !== undefined)
        ? `${commandOf(exploration)} --review --resume ${shellWord(shortPath(run.runDirectory))}`
        : undefined,
  };
}

function crashesOf({ crashes = [], trials }: Exploration): ExplorationView['crashes'] {
  return crashes.map(({ id, role, exit, stack }) => {
    const causes = trials.filter((trial) => trial.crashes?.includes(id));
    const [first] = causes;
    const when = first && ` in ${plural(causes.length, 'trial')}, such as ${whenOf(first).replace('When', 'when')}`;
    return { id, text: `${role} crashed (${exit})${when ?? ' between two trials'}`, stack };
  });
}

function testsLeftOutOf({ testsLeftOut = [] }: Exploration): readonly string[] {
  return [...Map.groupBy(testsLeftOut, ({ like }) => like !== undefined)].map(([isAlike, some]) => {
    const why = isAlike
      ? 'other tests have all their steps, with the same lines'
      : 'time ran out, and the change is not known to touch them';
    return `left out, since ${why}: ${some.map(({ name }) => name).join(', ')}`;
  });
}

/** Accounts for the number that the user was told before the first trial, if another was made. */
function planOf({ trials }: Exploration): string {
  const planned = trials.filter(({ isPlanned }) => isPlanned);
  const made = planned.filter(({ status }) => status === 'made').length;
  const alike = planned.filter(({ leftOutBy }) => leftOutBy === 'sample').length;
  const beyond = trials.filter(({ status }) => status === 'made').length - made;
  if (planned.length === 0 || (made === planned.length && beyond === 0)) return '';
  const counts = [
    [alike, 'skipped as similar'],
    [planned.length - made - alike, 'not run'],
    [beyond, 'added'],
  ] as const;
  const parts = counts.flatMap(([count, what]) => (count === 0 ? [] : `${formatCount(count)} ${what}`));
  return ` ${formatCount(planned.length)} planned, ${parts.join(', ')}.`;
}

function sightOf({ journeys }: Exploration): string {
  const total = (of: 'writes' | 'seen'): number => journeys.reduce((sum, { sight }) => sum + (sight?.[of] ?? 0), 0);
  return total('writes') === 0
    ? ''
    : ` The comparison sees ${formatCount(total('seen'))} of ${plural(total('writes'), 'write', 'writes')}.`;
}

function effortOf({ trials }: Exploration, durationMs: number): string {
  const made = trials.filter(({ status }) => status === 'made');
  const seams = new Set(made.map(({ journey, failures }) => JSON.stringify([journey, failures[0]?.seam])));
  const effort = made.length === 0 ? 'No trial' : `${plural(made.length, 'trial')} at ${plural(seams.size, 'seam')}`;
  return `${effort} in ${formatDuration(durationMs)}.`;
}

function tallyOf(findings: readonly ShownFinding[]): string {
  const stateOf = ({ verdict, endings: [lead] }: ShownFinding): string =>
    lead === undefined
      ? 'crash'
      : lead.status === 'compensated'
        ? lead.status
        : lead.knownBecause === undefined
          ? states[verdict]
          : 'known';
  const counts = [states.invalid, states.unknown, 'crash', 'known', 'compensated', states.valid].flatMap((state) => {
    const { length } = findings.filter((finding) => stateOf(finding) === state);
    return length === 0 ? [] : state === 'crash' ? plural(length, state, 'crashes') : `${formatCount(length)} ${state}`;
  });
  return counts.length === 0 ? '' : `${plural(findings.length, 'finding')}: ${counts.join(', ')}. `;
}
