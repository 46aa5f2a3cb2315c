/**
 * The HTML report of a run. The first screen answers what happened: for a failure, the violation with its picture, its
 * fault and the command that repeats it; otherwise the run over time. The sections below have the details.
 */
import { proofsIn, scopeOf } from '../coverage/index.ts';
import { proofList } from '../coverage/page.ts';
import { exhibitsIn } from '../exhibits/index.ts';
import { besideFindings, explorationIn, type LoadView, loadViewIn, totalsOf } from '../exploration/index.ts';
import { explorationContent, findingList, findingsSection, learnedSection, notesSection } from '../exploration/page.ts';
import { isolationFigure, isolationStoryIn } from '../isolation/index.ts';
import { shortContradiction } from '../linearizability/figure.ts';
import { featuredFigure } from '../sequence/figure.ts';
import { type Featured, featuredIn } from '../sequence/index.ts';
import type { Rules } from '../story/index.ts';
import { firstPartOf } from '../text/first-part.ts';
import { formatDate, plural } from '../text/format.ts';
import { describeThreshold } from '../text/threshold.ts';
import type { ReportInput } from '../types.ts';
import type { ReportClient } from './client.ts';
import { command } from './command.ts';
import { documentOf } from './document.ts';
import { evidenceDetails } from './evidence.ts';
import { evidencePicture } from './evidence-picture.ts';
import { mark } from './lanes/signs.ts';
import { stormPicture, worstLinkStrip } from './link-figure.ts';
import { html, type Markup } from './markup.ts';
import { type ReportModel, reportModel } from './model.ts';
import type { Proof } from './proofs/proof.ts';
import { prose } from './prose.ts';
import type { PageContent } from './section.ts';
import { sectionsWith } from './sections/index.ts';
import { timeData, timeFigure } from './time-figure.ts';

const verdictWords = { valid: 'Valid', invalid: 'Invalid', unknown: 'Unknown' } as const;

export async function reportPage(
  input: ReportInput,
  client: Pick<ReportClient, 'script' | 'style'>,
  proofs: readonly Proof[],
  rules: Rules,
): Promise<string> {
  const { run, verdict } = input;
  const view = explorationIn(input);
  const { headline, top, sections, data } =
    view === undefined ? await loadContent(input, proofs, rules) : explorationContent(view, input);
  const shown = sections.filter((section) => section.body !== undefined);
  const target = run.target === undefined ? '' : ` on ${run.target}`;
  // The workload of a command is only called `command`.
  const tested = (run.workload === 'command' ? run.tested : undefined) ?? `${run.workload}${target}`;
  const body = html`<a class="skip" href="#main">Skip to the report</a>
<header class="bar"><b>Seamproof</b><span>${tested}</span><span>${formatDate(run.startedAtIso)}</span>${run.bug === undefined ? undefined : html`<span>seeded bug: ${run.bug}</span>`}<nav aria-label="Sections">${shown.map((section) => html`<a href="#${section.id}">${section.link}</a>`)}</nav></header>
<main id="main">
${top}
${shown.map(
  ({
    id,
    title,
    lead,
    body: content,
  }) => html`<section id="${id}" aria-labelledby="${id}-title"><h2 id="${id}-title">${title}</h2>${lead === undefined ? undefined : html`<p class="quiet">${lead}</p>`}
${content}</section>
`,
)}
</main>
<footer>Seed ${run.seed}.${Object.entries(run.versions)
    .map(([name, version]) => ` ${name} ${version}.`)
    .join('')} The other files of the run are in ${run.runDirectory}.</footer>`;
  return documentOf({ title: `${verdictWords[verdict.verdict]}: ${headline}`, body, client, data });
}

async function loadContent(input: ReportInput, proofs: readonly Proof[], rules: Rules): Promise<PageContent> {
  const whole = reportModel(input, rules);
  const load = loadViewIn(input);
  const model = { ...whole, story: besideFindings(whole.story, load) };
  const figure = await timeFigure(whole);
  const featured = await featuredIn(input, rules);
  const exhibits = await exhibitsIn(whole);
  const isCalm = whole.story.groups.length === 0 && !load?.worst;
  // A violation comes first, and has a picture of its own.
  const onTop = isCalm ? exhibits : undefined;
  const stormFigure = !onTop && isAboutStorm(whole, load) ? await stormPicture(whole) : undefined;
  const timeFirst = isCalm && (onTop ?? stormFigure ?? featured) === undefined;
  const sections: PageContent['sections'] = await Promise.all(
    sectionsWith(proofs, timeFirst ? undefined : figure).map(async (section) => {
      const { id, link } = section;
      // The graphs still mark the violations that are listed as findings.
      const own = id === 'violations' ? model : whole;
      return { id, link, title: section.title(own), lead: section.lead?.(own), body: await section.build(own) };
    }),
  );
  const ofWorst = load?.explainsVerdict ? pictureOfFinding(load, whole, proofs) : pictureOf(model, proofs, featured);
  const picture = onTop ?? stormFigure ?? (timeFirst ? figure : ofWorst);
  // The figure over time has a lane for the worst link.
  const worstLink = timeFirst || (onTop ?? stormFigure ?? load?.worst) ? undefined : await worstLinkStrip(model);
  const part = firstPartOf(input.evidence);
  const isOverTime = (worstLink ?? stormFigure ?? (timeFirst ? figure : undefined)) !== undefined;
  const heading = part && isOverTime ? html`<h2 class="next">The load over time${part}</h2>` : undefined;
  const pictures = html`${heading}${worstLink}${picture}${featured && featuredFigure(featured)}`;
  const examples = {
    id: 'examples',
    link: 'Examples',
    title: 'Examples from this run',
    body: onTop ? undefined : exhibits,
  };
  const all = load
    ? [findingsSection(load), examples, learnedSection(load), ...sections.toSpliced(-1, 0, notesSection(load))]
    : sections;
  // Users' text has its quotes escaped, so it can't pass for an attribute.
  const has = (id: string): boolean =>
    String(pictures).includes(` id="${id}"`) ||
    all.some(({ id: own, body }) => body !== undefined && (own === id || String(body).includes(` id="${id}"`)));
  const top = firstScreen(model, load, pictures, has);
  return { headline: model.story.headline, top, sections: all, data: timeData(whole) ?? {} };
}

/** Not if a storm has harmed data, which has a picture of its own. */
function isAboutStorm({ input, story }: ReportModel, load: LoadView | undefined): boolean {
  const checker = load?.explainsVerdict ? load.worst?.checker : (story.groups[0]?.checker ?? 'storms');
  return input.verdict.checkers['storms'] !== undefined && (checker === 'storms' || checker === 'recovery');
}

function firstScreen(
  { input, story }: ReportModel,
  load: LoadView | undefined,
  pictures: Markup,
  has: (id: string) => boolean,
): Markup {
  const { verdict } = input.verdict;
  const { headline, when, explanation, doubts, figures } = story;
  const proofs = proofsIn(input);
  // The list has the headline of the worst finding.
  const isList = load?.explainsVerdict === true;
  const reason =
    (isList ? totalsOf(story, load) : when) ??
    (verdict === 'valid' ? 'every property that was exercised holds' : 'not every property could be decided');
  return html`<p class="verdict is-${verdict}">${mark(verdict)}<b>${verdictWords[verdict]}${scopeOf(input)}</b> <span>${prose(reason)}</span></p>
<h1>${isList ? `What went wrong${load.findings.length < 2 ? '' : ', worst first'}` : prose(headline)}</h1>
${explanation === undefined ? undefined : html`<p class="lead">${prose(explanation)}</p>`}
${load && findingList(load)}${proofs && proofList(proofs, has)}${pictures}
${verdict === 'valid' ? undefined : html`<h2 class="next">See it again</h2>${command(input.run.replayCommand)}`}
<p class="small quiet under">${isList ? '' : totalsOf(story, load)}${figures}</p>
${crossed(input)}${doubts.length === 0 ? undefined : html`<h2 class="next">What wasn’t tested, and other remarks</h2><ul class="doubts small">${doubts.slice(0, 3).map(doubt)}</ul>`}
${doubts.length <= 3 ? undefined : html`<details><summary>${plural(doubts.length - 3, 'more remark')}</summary><ul class="doubts small">${doubts.slice(3).map(doubt)}</ul></details>`}`;
}

function doubt(text: string): Markup {
  return html`<li class="is-unknown">${mark('unknown')} ${prose(text)}</li>`;
}

function crossed({ run }: ReportInput): Markup | undefined {
  const over = run.thresholds.filter((threshold) => threshold.crossed);
  if (over.length === 0) return undefined;
  return html`<ul class="doubts small">${over.map((one) => html`<li class="is-invalid">${mark('invalid')} threshold ${describeThreshold(one)}</li>`)}</ul>`;
}

/** Only one that a domain draws, such as a takeover. The finding itself has its story. */
function pictureOfFinding({ worst }: LoadView, model: ReportModel, proofs: readonly Proof[]): Markup | undefined {
  const group = model.story.groups.find(({ example }) => example.data?.['ending'] === worst?.id);
  return group && proofs.map((proof) => proof.picture?.(group, model)).find(Boolean);
}

/** A domain knows best how to draw its violations. */
function pictureOf(model: ReportModel, proofs: readonly Proof[], featured: Featured | undefined): Markup | undefined {
  const [worst] = model.story.groups;
  if (worst === undefined) return undefined;
  for (const proof of proofs) {
    const picture = proof.picture?.(worst, model);
    if (picture !== undefined) return picture;
  }
  // The sequence diagram shows more than a general picture would.
  if (featured?.evidence === worst.example) return undefined;
  if (worst.story !== undefined) return shortContradiction(worst.story);
  const result = model.input.verdict.checkers[worst.checker];
  const anomaly = result === undefined ? undefined : isolationStoryIn(result);
  if (anomaly !== undefined) return isolationFigure(anomaly);
  return (
    evidencePicture(worst, model) ??
    html`<div class="facts-of-violation">${evidenceDetails(worst.example, model.input.evidence)}</div>`
  );
}
