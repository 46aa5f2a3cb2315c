/** The HTML report of an exploration: the short list of findings, each of them in full, and then the tables. */
import { command, snippet } from '../html/command.ts';
import { mark } from '../html/lanes/signs.ts';
import { html, type Markup } from '../html/markup.ts';
import { prose } from '../html/prose.ts';
import type { PageContent } from '../html/section.ts';
import { upperFirst } from '../text/format.ts';
import type { ReportInput } from '../types.ts';
import { findingItem, findingSummary } from './finding-figure.ts';
import { learnedFigure } from './learned-figure.ts';
import { tablesFigure } from './table-figure.ts';
import { type ExplorationView, verdictOfResult } from './view.ts';

/** A longer headline would fill the screen of a phone. */
const largeHeadlineMax = 170;

export function explorationContent(view: ExplorationView, { verdict: { verdict }, run }: ReportInput): PageContent {
  const { headline, figures, worst, findings } = view;
  // The list has the headline of the worst finding.
  const title = worst === undefined ? headline : `What can go wrong${findings.length < 2 ? '' : ', worst first'}`;
  const top = html`<p class="verdict is-${verdict}">${mark(verdict)}<b>${upperFirst(verdict)}${view.scope}</b> <span>${figures}</span></p>
<h1${title.length > largeHeadlineMax ? html` class="lead"` : undefined}>${prose(title)}</h1>
${findingList(view)}`;
  const sections = [
    findingsSection(view),
    {
      id: 'trials',
      link: 'Trials',
      title: 'Each seam under each failure',
      lead: 'A seam is one request of a journey. A cell is empty if its failure doesn’t apply there.',
      body: view.tables.length === 0 ? undefined : tablesFigure(view),
    },
    learnedSection(view),
    notesSection(view),
    { id: 'again', link: 'Run again', title: 'Explore again', body: command(run.replayCommand) },
  ];
  return { headline, top, sections, data: {} };
}

/** For the first screen: the results of a recheck, the findings in short, and the questions. */
export function findingList({ rechecked, findings, doubts, answers }: ExplorationView): Markup {
  const results = rechecked.map(({ id, headline: was, result, why }) => {
    const tone = verdictOfResult[result];
    return html`<li><b class="is-${tone}">${mark(tone)} ${upperFirst(result)}</b>: ${prose(was)} <span class="quiet">(${id}; ${prose(why)})</span></li>`;
  });
  return html`${results.length === 0 ? undefined : html`<ul class="doubts under">${results}</ul>`}
${findings.length === 0 ? undefined : html`<ol class="findings">${findings.map(findingSummary)}</ol>`}
${doubts.length === 0 ? undefined : html`<ul class="doubts small under">${doubts.map((text) => html`<li class="is-unknown">${mark('unknown')} ${prose(text)}</li>`)}</ul>`}
${answers && html`<p class="small under">${prose(answers.title)}:</p>${snippet(answers.code)}`}`;
}

type BuiltSection = PageContent['sections'][number];

export function findingsSection({ findings, acceptFile, reviewCommand }: ExplorationView): BuiltSection {
  return {
    id: 'endings',
    link: 'Findings',
    title: 'Each finding in full',
    body:
      findings.length === 0
        ? undefined
        : html`<ol class="rows">${findings.map((finding) => findingItem(finding, acceptFile))}</ol>${reviewCommand && html`<h3 class="next">Decide about them one by one</h3>${command(reviewCommand)}`}`,
  };
}

export const learnedSection = ({ learned }: ExplorationView): BuiltSection => ({
  id: 'learned',
  link: 'Learned',
  title: 'What was learned without faults',
  body: learnedFigure(learned),
});

export function notesSection({ notices: notes }: ExplorationView): BuiltSection {
  return {
    id: 'notes',
    link: 'Notes',
    title: 'Notes',
    body:
      notes.length === 0
        ? undefined
        : html`<ul class="under">${notes.map((text) => html`<li>${prose(text)}</li>`)}</ul>`,
  };
}
