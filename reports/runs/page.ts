/** The page of `harness serve`: the run that is under way, the trend of a figure, and all runs, the newest first. */
import type { ReportClient } from '../html/client.ts';
import { command } from '../html/command.ts';
import { documentOf } from '../html/document.ts';
import { mark } from '../html/lanes/signs.ts';
import { html, type Markup } from '../html/markup.ts';
import { prose } from '../html/prose.ts';
import { formatCount, formatDate, formatDuration, formatRate, formatShare, plural } from '../text/format.ts';
import type { RunEntry } from './entry.ts';
import { type ListedRun, verdictOf } from './listed-run.ts';
import { trendGraph } from './trend-graph.ts';

export interface RunsPage {
  readonly directory: string;
  readonly runs: readonly ListedRun[];
}

/** A browser needs no more for a first look. Older runs stay in their directories. */
const shownRuns = 2_000;

export function runsPage({ directory, runs }: RunsPage, client: ReportClient): string {
  const running = runs.filter(({ state }) => state.kind === 'running');
  const listed = runs.filter(({ state }) => state.kind !== 'running');
  const shown = listed.slice(0, shownRuns);
  const body = html`<a class="skip" href="#runs">Skip to the runs</a>
<header class="bar"><b>Seamproof</b><span>${directory}</span><span>${plural(runs.length, 'run')}</span></header>
<main><h1>Runs</h1>
${running.map(runningCard)}
${runs.length === 0 ? html`<p class="lead">There is no run yet. This one takes half a minute:</p>${command('npx harness test --nemesis pause-leader --time 10')}` : undefined}
${listed.length === 0 ? undefined : controls(listed)}
${trendGraph(listed)}
<div id="compared" hidden></div>
<ul class="rows runs" id="runs">${shown.map(row)}</ul>
<p class="quiet" id="none" hidden>No run matches.</p>
${listed.length > shown.length ? html`<p class="quiet">and ${plural(listed.length - shown.length, 'older run')}</p>` : undefined}
</main>
<footer>Only this machine can open this page.</footer>`;
  return documentOf({
    title: 'Runs',
    body,
    client: { style: client.style, script: client.runsScript },
    data: {},
    asksServer: true,
  });
}

function runningCard({ id }: ListedRun): Markup {
  return html`<section class="running" data-live="${id}" aria-label="Run under way"><h2>${id.split('/')[0]}</h2><div class="progress"><div class="done"></div></div><p class="small" aria-live="off">under way</p></section>
`;
}

function controls(runs: readonly ListedRun[]): Markup {
  const count = (verdict: string): number => runs.filter((run) => verdictOf(run) === verdict).length;
  const filter = (verdict: 'invalid' | 'unknown' | 'valid', word: string): Markup | undefined =>
    count(verdict) === 0
      ? undefined
      : html`<button type="button" data-filter="${verdict}" aria-pressed="false">${mark(verdict)} ${word} ${formatCount(count(verdict))}</button>`;
  return html`<div class="buttons" hidden><label class="search">Search <input type="search" id="search" autocomplete="off" placeholder="fault, workload, target, seeded bug or seed"></label><button type="button" data-filter="" aria-pressed="true">All ${formatCount(runs.length)}</button>${filter('invalid', 'Invalid')}${filter('unknown', 'Unknown')}${filter('valid', 'Valid')}</div>`;
}

function row(run: ListedRun): Markup {
  const { id, state, startedAt } = run;
  if (!('entry' in state)) {
    const reason = 'reason' in state ? state.reason : '';
    return html`<li data-verdict="unknown" data-search="${`${id} ${state.kind}`.toLowerCase()}"><span class="is-unknown">${mark('unknown')} ${state.kind === 'damaged' ? 'Damaged' : 'Unfinished'}</span><span class="say">${prose(reason)}</span><span class="n"></span><span class="n">${formatDate(startedAt)}</span><p class="small quiet about">${id} · <a href="/files/${encodeId(id)}/">its files</a></p></li>
`;
  }
  const { entry } = state;
  const { verdict, headline, workload, target, nemeses, faults, trials, bug, seed, durationMs } = entry;
  const withoutNemesis = trials === undefined ? 'no fault' : `explored with ${plural(trials, 'trial')}`;
  const words = [
    verdict,
    workload,
    target,
    ...nemeses,
    nemeses.length === 0 ? withoutNemesis : '',
    bug,
    seed,
    headline,
    id,
  ]
    .join(' ')
    .toLowerCase();
  const under = nemeses.length === 0 ? withoutNemesis : `${nemeses.join(', ')}, ${plural(faults, 'fault')}`;
  return html`<li data-verdict="${verdict}" data-search="${words}" data-figures="${JSON.stringify(figuresOf(run, entry))}"><span class="is-${verdict}">${mark(verdict)} ${verdict.slice(0, 1).toUpperCase()}${verdict.slice(1)}</span><span class="say">${
    state.kind === 'finished' && state.hasReport
      ? html`<a href="/files/${encodeId(id)}/report.html">${prose(headline)}</a>`
      : prose(headline)
  }</span><span class="n">${formatDuration(durationMs)}</span><span class="n">${formatDate(startedAt)}</span>
<p class="small quiet about">${workload}${target === undefined ? '' : ` on ${target}`} · ${under}${bug === undefined ? '' : ` · seeded bug: ${bug}`} · seed ${seed}${state.kind === 'remembered' ? ' · its files are elsewhere' : ''}</p>
<details class="about"><summary>Run again, files, compare</summary>${command(entry.replayCommand)}<p class="small">${
    state.kind === 'finished'
      ? html`<a href="/files/${encodeId(id)}/">Its files</a> <button type="button" data-compare="${id}" aria-pressed="false" hidden>Compare</button>`
      : undefined
  }</p></details></li>
`;
}

/** For the table that compares two runs. */
function figuresOf({ startedAt }: ListedRun, entry: RunEntry): Readonly<Record<string, string>> {
  const { verdict, workload, target, nemeses, bug, seed, served, p99Ms, perSecond, durationMs, violations } = entry;
  return {
    Began: formatDate(startedAt),
    Verdict: verdict,
    Violations: formatCount(violations),
    Workload: `${workload}${target === undefined ? '' : ` on ${target}`}`,
    Faults: entry.trials === undefined ? nemeses.join(', ') || 'none' : plural(entry.trials, 'trial'),
    'Seeded bug': bug ?? 'none',
    Seed: String(seed),
    Served: served === null ? '–' : formatShare(served, 1),
    'Latency, p99': p99Ms === null ? '–' : formatDuration(p99Ms),
    Rate: entry.trials === undefined ? formatRate(perSecond) : '–',
    Took: formatDuration(durationMs),
  };
}

export function encodeId(id: string): string {
  return id.split('/').map(encodeURIComponent).join('/');
}
