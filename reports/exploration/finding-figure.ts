/** A finding in the HTML report: in short on the first screen, and in full with its code and its endings. */
import { command, snippet } from '../html/command.ts';
import { html, type Markup } from '../html/markup.ts';
import { prose } from '../html/prose.ts';
import { storyFigure } from '../sequence/figure.ts';
import { verdictMark } from '../text/colour.ts';
import { plural, upperFirst } from '../text/format.ts';
import { differenceOf, differenceTitle, rulingsFor, type ShownEnding, sentenceOf, toldOf, whenOf } from './endings.ts';
import { markOf } from './finding-text.ts';
import { callersOf, excerptOf, headlineWithStatus, isUndone, placeOfSite, type ShownFinding } from './findings.ts';
import { scheduleFigure } from './schedule.ts';
import { classOf } from './table-figure.ts';

const toneOf = ({ verdict, endings }: ShownFinding): ShownFinding['verdict'] =>
  endings.length === 0 ? 'unknown' : verdict;

const signOf = (finding: ShownFinding): Markup =>
  html`<span class="finding-sign is-${toneOf(finding)}">${markOf(finding)} ${finding.number}</span>`;

export function findingSummary(finding: ShownFinding): Markup {
  const { id, extent, sites, fix, isSettled } = finding;
  const [site] = sites;
  const [lead] = finding.endings;
  const usual = isSettled ? undefined : fix?.replaceAll('-', ' ');
  return html`<li>${signOf(finding)}<div><a href="#finding-${id}">${prose(headlineWithStatus(finding))}</a>
${lead?.unit === 'fault' ? html`<p class="small">${prose(lead.when)}</p>` : undefined}<p class="small quiet">${site && html`<code>${placeOfSite(site).split('/').slice(-2).join('/')}</code> · `}${extent}${usual && ` · Usual fix: ${usual}`}</p></div></li>`;
}

export function findingItem(finding: ShownFinding, acceptFile: string): Markup {
  const { id, sentence, extent, sites, crash, advice, recheckCommand, settlement, endings } = finding;
  const [lead, ...others] = endings;
  const code = sites.map((site) => {
    const lines = excerptOf(site).map(({ text, isOwn }) => (isOwn ? html`<b>${text}</b>` : html`<span>${text}</span>`));
    return html`<p class="small under"><code>${placeOfSite(site)}</code> <span class="quiet">sends</span> <code>${site.request}</code><span class="quiet">${callersOf(site)}</span></p>
${lines.length === 0 ? undefined : html`<pre class="difference source">${lines}</pre>`}`;
  });
  return html`<li id="finding-${id}"><h3 class="finding-title">${signOf(finding)}<span>${prose(headlineWithStatus(finding))}</span></h3>
<div${lead && html` id="ending-${lead.letter}"`}><p class="lead">${prose(sentence)}.</p><p class="small quiet">${extent}. ${isUndone(finding) ? undefined : lead?.standing}</p>
${finding.quotes?.map((text) => html`<p class="under">${prose(text)}</p>`)}${code}${crash && html`<pre class="difference">${crash.stack.map((line) => html`<span>${line}</span>`)}</pre>`}
${advice && html`<p class="under">${advice}</p>`}
${recheckCommand && html`<p class="small under">After a fix:</p>${command(recheckCommand)}`}
${settlement && html`<p class="small under">${settlement.title}:</p>${snippet(settlement.code)}`}
${lead && endingBody(lead, acceptFile, finding.number === 1)}</div>
${others.map((ending) => otherEnding(ending, acceptFile))}</li>
`;
}

const otherEnding = (ending: ShownEnding, acceptFile: string): Markup =>
  html`<details id="ending-${ending.letter}" class="other-ending"><summary><span class="${classOf(ending)}">${verdictMark[ending.verdict]}${ending.letter}</span> ${upperFirst(ending.label)}. ${prose(sentenceOf(ending))}</summary>
<p class="small quiet under">${ending.standing}</p>${endingBody(ending, acceptFile, false)}</details>`;

function differenceLines(ending: ShownEnding, isWhole: boolean): readonly Markup[] {
  return differenceOf(ending, isWhole).map(({ sign, effect }) =>
    sign === ' ' ? html`<span>  ${effect}</span>` : html`<b class="is-${ending.verdict}">${sign} ${effect}</b>`,
  );
}

function endingBody(ending: ShownEnding, acceptFile: string, isWorst: boolean): Markup {
  const { story, schedule, trials, unit, test } = ending;
  const told = toldOf(ending);
  const rulings = rulingsFor(ending, acceptFile);
  const lines = differenceLines(ending, false);
  return html`${ending.place && html`<p class="small under"><span class="quiet">At:</span> <code>${ending.place}</code></p>`}
${told && html`<p class="small under"><span class="quiet">The customer of ${ending.journey} was told:</span> <code>${told}</code></p>`}
${ending.brokenRows && html`<p class="small quiet">Its query returns:</p><pre class="difference">${ending.brokenRows.map((row) => html`<span>${row}</span>`)}</pre>`}
${lines.length === 0 ? undefined : html`<p class="small quiet">${differenceTitle(ending)}:</p><pre class="difference">${lines}</pre>`}
${ending.brief && html`<details><summary>All rows, with all columns</summary><pre class="difference">${differenceLines(ending, true)}</pre></details>`}
${schedule && html`<details${isWorst ? html` open` : undefined}><summary>How it happened</summary>${scheduleFigure(schedule)}</details>`}
${story && html`<details${isWorst && !schedule ? html` open` : undefined}><summary>${schedule ? 'The same, with the set-up and the logs' : 'How it happened'}</summary>${storyFigure(story)}</details>`}
${ending.command && html`<details><summary>Repeat this ${unit}${test && ', or keep it as a Vitest test'}</summary>${command(ending.command)}${test && snippet(test)}</details>`}
${rulings.length === 0 ? undefined : html`<details><summary>Accept it</summary>${rulings.map(({ title, code }) => html`<p class="small under">${title}:</p>${snippet(code)}`)}</details>`}
${trials.length < 2 ? undefined : html`<details><summary>${plural(trials.length, unit)} with this ending</summary><ul class="small">${trials.map((trial) => html`<li>${whenOf(trial)}</li>`)}</ul></details>`}`;
}
