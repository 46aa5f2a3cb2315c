/** The HTML report of an exploration: what broke and at which request, the tables, and then each ending. */
import { command, snippet } from '../html/command.ts';
import { mark } from '../html/lanes/signs.ts';
import { html, type Markup } from '../html/markup.ts';
import { prose } from '../html/prose.ts';
import type { PageContent } from '../html/section.ts';
import { storyFigure } from '../sequence/figure.ts';
import { verdictMark } from '../text/colour.ts';
import { plural, upperFirst } from '../text/format.ts';
import type { ReportInput } from '../types.ts';
import { differenceOf, differenceTitle, rulingsFor, type ShownEnding, sentenceOf, toldOf, whenOf } from './endings.ts';
import { scheduleFigure } from './schedule.ts';
import { classOf, tablesFigure } from './table-figure.ts';
import type { ExplorationView } from './view.ts';

/** A longer headline would fill the screen of a phone. */
const largeHeadlineMax = 170;

export function explorationContent(view: ExplorationView, { verdict: { verdict }, run }: ReportInput): PageContent {
  const { headline, figures, worst, doubts, notices, notCompared, endings, answers, crashes, reviewCommand } = view;
  const cause =
    worst === undefined ? headline : headline.slice(0, headline.indexOf(worst.when) + worst.when.length + 1);
  const title = html`${prose(cause)}${worst && html`<span class="consequence is-${worst.verdict}">${prose(headline.slice(cause.length))}</span>`}`;
  const top = html`<p class="verdict is-${verdict}">${mark(verdict)}<b>${upperFirst(verdict)}</b> <span>${figures}</span></p>
<h1${headline.length > largeHeadlineMax ? html` class="lead"` : undefined}>${title}</h1>
${worst && html`${outcome(worst)}<p class="small under">${worst.standing} <a href="#ending-${worst.letter}">How it happened, and how to repeat it</a></p>`}
${doubts.length === 0 ? undefined : html`<ul class="doubts small under">${doubts.map((text) => html`<li class="is-unknown">${mark('unknown')} ${prose(text)}</li>`)}</ul>`}
${answers && html`<p class="small under">${prose(answers.title)}:</p>${snippet(answers.code)}`}`;
  const notes = [...notices, ...notCompared.map((text) => `not compared: ${text}`)];
  const sections = [
    {
      id: 'trials',
      link: 'Trials',
      title: 'Each seam under each failure',
      lead: 'A seam is one request of a journey. A cell is empty if its failure doesn’t apply there.',
      body: view.tables.length === 0 ? undefined : tablesFigure(view),
    },
    {
      id: 'endings',
      link: 'Endings',
      title: `${plural(endings.length, 'unexpected ending')}${endings.length < 2 ? '' : ', worst first'}`,
      body:
        endings.length === 0
          ? undefined
          : html`<ol class="rows">${endings.map((ending) => endingItem(ending, view))}</ol>${reviewCommand && html`<h3 class="next">Accept or reject them one by one</h3>${command(reviewCommand)}`}`,
    },
    {
      id: 'crashes',
      link: 'Crashes',
      title: plural(crashes.length, 'crash', 'crashes'),
      lead: 'A restart policy hides a crash, but it drops the other customers too.',
      body:
        crashes.length === 0
          ? undefined
          : html`<ul class="plain under">${crashes.map(({ text, stack }) => html`<li><p class="under">${prose(text)}</p><pre class="difference">${stack.map((line) => html`<span>${line}</span>`)}</pre></li>`)}</ul><p class="small under">To make crashes invalid, add to ${view.acceptFile}:</p>${snippet('crashes: invalid')}`,
    },
    {
      id: 'notes',
      link: 'Notes',
      title: 'Notes',
      body:
        notes.length === 0
          ? undefined
          : html`<ul class="under">${notes.map((text) => html`<li>${prose(text)}</li>`)}</ul>`,
    },
    { id: 'again', link: 'Run again', title: 'Explore again', body: command(run.replayCommand) },
  ];
  return { headline, top, sections, data: {} };
}

function differenceLines(ending: ShownEnding, isWhole: boolean): readonly Markup[] {
  return differenceOf(ending, isWhole).map(({ sign, effect }) =>
    sign === ' ' ? html`<span>  ${effect}</span>` : html`<b class="is-${ending.verdict}">${sign} ${effect}</b>`,
  );
}

function outcome(ending: ShownEnding): Markup {
  const lines = differenceLines(ending, false);
  return html`${ending.place && html`<p class="small under"><span class="quiet">At:</span> <code>${ending.place}</code></p>`}
<p class="small under"><span class="quiet">The customer of ${ending.journey} was told:</span> <code>${toldOf(ending)}</code></p>
${lines.length === 0 ? undefined : html`<p class="small quiet">${differenceTitle(ending)}:</p><pre class="difference">${lines}</pre>`}`;
}

function endingItem(ending: ShownEnding, { worst, acceptFile }: ExplorationView): Markup {
  const { letter, verdict, label, standing, story, schedule, trials } = ending;
  const rulings = rulingsFor(ending, acceptFile);
  return html`<li id="ending-${letter}"><h3 class="is-${verdict}"><span class="${classOf(ending)}">${verdictMark[verdict]}${letter}</span> ${upperFirst(label)}</h3>
<p class="lead">${prose(sentenceOf(ending))}.</p><p class="small quiet">${standing}</p>
${outcome(ending)}
${ending.brief && html`<details><summary>All rows, with all columns</summary><pre class="difference">${differenceLines(ending, true)}</pre></details>`}
${schedule && html`<details${ending === worst ? html` open` : undefined}><summary>How it happened</summary>${scheduleFigure(schedule)}</details>`}
${story && html`<details${ending === worst && !schedule ? html` open` : undefined}><summary>${schedule ? 'The same, with the set-up and the logs' : 'How it happened'}</summary>${storyFigure(story)}</details>`}
<h4 class="next">Repeat this trial</h4>${command(ending.command)}
<details><summary>The same as a Vitest test</summary>${snippet(ending.test)}</details>
${rulings.length === 0 ? undefined : html`<details${verdict === 'unknown' ? html` open` : undefined}><summary>Accept it</summary>${rulings.map(({ title, code }) => html`<p class="small under">${title}:</p>${snippet(code)}`)}</details>`}
${trials.length < 2 ? undefined : html`<details><summary>${plural(trials.length, 'trial')} end so</summary><ul class="small">${trials.map((trial) => html`<li>${whenOf(trial)}</li>`)}</ul></details>`}</li>
`;
}
