/**
 * All violations, grouped by the rule that they broke, the worst first. Each group leads to its moments in the figure
 * over time.
 */
import { second } from '../../aggregate/axis.ts';
import { explainedSteps } from '../../linearizability/figure.ts';
import type { ViolationGroup } from '../../story/index.ts';
import { formatCount, formatDuration, plural } from '../../text/format.ts';
import { evidenceDetails } from '../evidence.ts';
import { violationStrip } from '../lanes/events.ts';
import { mark } from '../lanes/signs.ts';
import { html, type Markup } from '../markup.ts';
import type { ReportModel } from '../model.ts';
import { prose } from '../prose.ts';
import type { Section } from '../section.ts';
import { aroundFault, aroundViolation } from '../time-figure.ts';

const linkedFaults = 6;

export const violationsSection: Section = {
  id: 'violations',
  link: 'Violations',
  title: ({ story: { violationCount, groups } }) =>
    `${plural(violationCount, 'violation')}${groups.length < 2 ? '' : ` of ${groups.length} kinds, worst first`}`,
  build(model) {
    const { groups } = model.story;
    if (groups.length === 0) return undefined;
    return html`<ol class="rows groups">${groups.map((group) => groupRow(group, model))}</ol>`;
  },
};

function groupRow(group: ViolationGroup, model: ReportModel): Markup {
  const { checker, rule, count, headline, explanation, example, story } = group;
  const { evidence } = model.input;
  return html`<li><div><h3>${mark('invalid')} ${formatCount(count)} × ${rule}</h3><p>${prose(`${headline}.`)}${explanation === undefined ? undefined : html` ${prose(explanation)}`} <span class="mono quiet">${checker}</span></p>${group.others?.map((one) => html`<p class="under">${prose(one.headline)}, <span class="quiet">${prose(one.when)}.</span></p>`)}</div>
<div>${model.time === undefined ? undefined : violationStrip(model.time.frame, group)}<p class="small quiet">${momentLinks(group, model) ?? group.when}</p></div>
<details class="across"><summary>${story === undefined ? (count === 1 ? 'The evidence' : 'The evidence of the first') : 'Why it is impossible'}</summary>${story === undefined ? evidenceDetails(example, evidence) : html`<div class="violation-story">${explainedSteps(story)}</div>`}</details></li>
`;
}

/** `33 during kill on a · 6 during kill on b`, or the time of a single violation. */
function momentLinks({ times, count, at }: ViolationGroup, { time }: ReportModel): Markup | undefined {
  const faults = (time?.frame.faults ?? []).flatMap((fault) => {
    const own = times.filter((one) => one / second >= fault.from && one / second <= fault.to).length;
    return own === 0 ? [] : [{ fault, own }];
  });
  if (at === undefined || time === undefined) return undefined;
  if (count === 1 || faults.length === 0)
    return html`<a href="#time" data-zoom="${aroundViolation(at)}">Show the moment, ${formatDuration(at / 1e6)}</a>`;
  const shown = faults.slice(0, linkedFaults);
  return html`${shown.map(
    ({ fault, own }, position) =>
      html`${position === 0 ? '' : ' · '}<a href="#time" data-zoom="${aroundFault(fault)}">${formatCount(own)} during ${fault.name}</a>`,
  )}${faults.length > shown.length ? ` · and during ${plural(faults.length - shown.length, 'more fault')}` : ''}`;
}
