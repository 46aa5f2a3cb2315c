/**
 * Evidence as HTML: its summary, then log lines, operations, requests and data. Log lines are shown exactly as the node
 * wrote them.
 */

import type { RunEvidence, TrafficRecord } from '../../core/evidence/index.ts';
import type { Evidence, Operation } from '../../core/history/index.ts';
import { resolveOperations, resolveTraffic } from '../evidence.ts';
import { clip, formatCount, formatInstant, formatLatency, formatValue } from '../text/format.ts';
import { fieldTable } from './fields.ts';
import { html, type Markup } from './markup.ts';
import { prose } from './prose.ts';

const shownRecords = 30;
const maxLineCharacters = 4_000;
const kindLabels: Readonly<Record<Evidence['kind'], string>> = {
  violation: 'Violation',
  proof: 'Proof',
  context: 'Context',
};

export function evidenceBlock(evidence: Evidence, run: RunEvidence): Markup {
  return html`<article class="evidence ${evidence.kind}">
<p class="claim"><span class="tag">${kindLabels[evidence.kind]}</span> ${prose(evidence.summary)}</p>
${evidenceDetails(evidence, run)}</article>
`;
}

export function evidenceDetails(evidence: Evidence, run: RunEvidence): Markup {
  const operations = resolveOperations(evidence, run, shownRecords);
  const traffic = resolveTraffic(evidence, run, shownRecords);
  const lines = evidence.logLines ?? [];
  return html`${lines.slice(0, shownRecords).map(({ node, line }) => logLine(node, line))}${more(lines.length - shownRecords, 'log lines')}${
    operations.records.length === 0 ? undefined : operationTable(operations.records)
  }${more(operations.omitted, 'operations')}${traffic.records.length === 0 ? undefined : trafficTable(traffic.records)}${more(traffic.omitted, 'requests')}${
    evidence.data === undefined ? undefined : fieldTable(evidence.data)
  }`;
}

function more(count: number, noun: string): Markup | undefined {
  return count > 0 ? html`<p class="quiet">and ${formatCount(count)} more ${noun} in the run’s files</p>` : undefined;
}

export function logLine(node: string, line: string): Markup {
  return html`<div class="log"><span class="node">${node}</span><pre>${fieldsOf(clip(line, maxLineCharacters))}</pre></div>`;
}

const afterSeparator = /(?<=[,\s])/;
const tokenField = /("?\b(?:token|highest)"?\s*[:=]\s*"?\d+"?)/;

/**
 * Wraps each field of a log line in a `span`, so that lines break between fields, and highlights tokens. The text stays
 * the same.
 */
export function fieldsOf(line: string): readonly Markup[] {
  return line
    .split(afterSeparator)
    .map(
      (field) =>
        html`<span>${field.split(tokenField).map((part, position) => (position % 2 === 1 ? html`<mark>${part}</mark>` : html`${part}`))}</span>`,
    );
}

function operationTable(operations: readonly Operation[]): Markup {
  return html`<div class="scroll" tabindex="0"><table class="records">
<caption>Operations of the history</caption>
<thead><tr><th scope="col">#</th><th scope="col">time</th><th scope="col">process</th><th scope="col">type</th><th scope="col">function</th><th scope="col">key</th><th scope="col">value or error</th></tr></thead>
<tbody>${operations.map(
    (
      operation,
    ) => html`<tr><td>${operation.index}</td><td>${formatInstant(operation.time)}</td><td>${operation.process}</td><td><span class="outcome ${operation.type}">${operation.type}</span></td><td>${operation.f}</td><td>${operation.key}</td><td class="mono">${
      operation.error === undefined
        ? formatValue(operation.value ?? undefined)
        : `${operation.error.code}: ${operation.error.message}`
    }</td></tr>
`,
  )}</tbody></table></div>`;
}

function trafficTable(requests: readonly TrafficRecord[]): Markup {
  return html`<div class="scroll" tabindex="0"><table class="records">
<caption>Requests, as the proxies recorded them</caption>
<thead><tr><th scope="col">#</th><th scope="col">link</th><th scope="col">response</th><th scope="col">token</th><th scope="col">attempt</th><th scope="col">delivered at</th><th scope="col">duration</th><th scope="col">key</th><th scope="col">request</th></tr></thead>
<tbody>${requests.map(
    (
      request,
    ) => html`<tr><td>${request.id}</td><td>${request.edge}</td><td>${request.status ?? request.outcome} ${request.problem}</td><td>${request.fencingToken}</td><td>${request.attempt}</td><td>${
      request.forwardedAt === undefined ? 'never' : formatInstant(request.forwardedAt)
    }</td><td>${formatLatency(request.endedAt - request.receivedAt)}</td><td>${request.idempotencyKey ?? request.key}</td><td class="mono">${request.method} ${request.path}</td></tr>
`,
  )}</tbody></table></div>`;
}
