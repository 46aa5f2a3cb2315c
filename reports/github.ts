/**
 * `github`: for GitHub Actions. It writes an annotation for each invalid or unknown checker and each crossed threshold,
 * and the Markdown report as the step's summary. Another reporter may use standard output, so annotations go to
 * standard error, which Actions reads too.
 */
import { appendFile } from 'node:fs/promises';
import { checkersByVerdict } from './evidence.ts';
import { type ExplorationView, endingText, explorationIn } from './exploration/index.ts';
import { markdownReport } from './markdown.ts';
import { featuredIn } from './sequence/index.ts';
import type { Rules } from './story/index.ts';
import { letThrough } from './text/escape.ts';
import { describeThreshold } from './text/threshold.ts';
import type { Reporter, ReportInput } from './types.ts';

/** GitHub Actions puts the path of the step's summary file into this variable. Elsewhere it isn't set. */
const summaryVariable = 'GITHUB_STEP_SUMMARY';

export function createGithubReporter(
  rules: Rules,
  environment: Readonly<Record<string, string | undefined>>,
): Reporter {
  return {
    name: 'github',
    async report(input, out) {
      const view = explorationIn(input);
      for (const line of view?.worst === undefined ? annotations(input) : endingAnnotations(view))
        out.stderr(`${line}\n`);
      const file = environment[summaryVariable] ?? '';
      if (file !== '') await appendFile(file, `${markdownReport(input, rules, await featuredIn(input, rules))}\n`);
    },
    async reportAborted({ error, replayCommand }, out) {
      out.stderr(`${workflowCommand('error', 'no verdict', `${error}\n${replayCommand}`)}\n`);
    },
  };
}

/** An unknown checker is only a warning, because a run can be told to accept it. A violation always fails the run. */
function annotations({ verdict, run }: ReportInput): readonly string[] {
  const annotation = (command: 'error' | 'warning' | 'notice', title: string, text: string): string =>
    workflowCommand(command, title, `${text}\n${run.replayCommand}`);
  return [
    ...checkersByVerdict(verdict).flatMap(([name, result]) =>
      result.verdict === 'valid'
        ? []
        : [
            annotation(
              result.verdict === 'invalid' ? 'error' : 'warning',
              `${name}: ${result.verdict}`,
              result.summary,
            ),
          ],
    ),
    ...run.thresholds
      .filter(({ crossed }) => crossed)
      .map((one) => annotation('error', 'threshold crossed', describeThreshold(one))),
  ];
}

/** An exploration has one checker, so its endings are annotated instead. */
function endingAnnotations(view: ExplorationView): readonly string[] {
  return [
    ...view.endings
      .filter(({ verdict }) => verdict !== 'valid')
      .map((ending) =>
        workflowCommand(
          ending.knownBecause !== undefined ? 'notice' : ending.verdict === 'invalid' ? 'error' : 'warning',
          `${ending.journey}: ${ending.label}`,
          endingText(ending, view, false),
        ),
      ),
    ...view.doubts.map((doubt) => workflowCommand('warning', 'not decided', doubt)),
    ...view.crashes.map(({ text, stack }) =>
      workflowCommand('warning', 'a service crashed', [text, ...stack].join('\n')),
    ),
  ];
}

function workflowCommand(command: 'error' | 'warning' | 'notice', title: string, text: string): string {
  return `${letThrough('::')}${command} title=${escapeProperty(title)}::${escapeData(text)}`;
}

/**
 * Escapes text like the Actions toolkit does: https://github.com/actions/toolkit/blob/main/packages/core/src/command.ts
 */
function escapeData(text: string): string {
  return text.replaceAll('%', '%25').replaceAll('\r', '%0D').replaceAll('\n', '%0A');
}

function escapeProperty(text: string): string {
  return escapeData(text).replaceAll(':', '%3A').replaceAll(',', '%2C');
}
