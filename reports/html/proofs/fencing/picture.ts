/**
 * The picture of a write that a paused leader sent before its pause, and that arrived after its successor had taken
 * over: one lane for each leader and each replica, and the replica that accepted the write last.
 */

import { fencingPart, pauseLeader } from '../../../../core/evidence/fencing.ts';
import {
  type FaultRecord,
  factsOf,
  partOf,
  type RunEvidence,
  type TrafficRecord,
} from '../../../../core/evidence/index.ts';
import { maxOf, minOf } from '../../../../core/util/extremes.ts';
import { successorSince } from '../../../story/fencing.ts';
import { formatDuration } from '../../../text/format.ts';
import { type Frame, percent, timeText } from '../../lanes/frame.ts';
import { html, type Markup } from '../../markup.ts';
import type { PauseFacts } from './stale-write.ts';

interface Delivery {
  readonly replica: string;
  readonly at: number;
  readonly isAccepted: boolean;
  /** When the replica first got a request of the successor. */
  readonly learntAt: number | undefined;
  readonly holdsIt: boolean;
}

interface Scene {
  readonly fault: string;
  readonly facts: PauseFacts;
  readonly pausedAt: number;
  readonly successorAt: number;
  readonly resumedAt: number;
  readonly faultFrom: number;
  readonly faultTo: number;
  readonly deliveries: readonly Delivery[];
}

const headPx = 36;
const rowPx = 46;
/** The write arrives at this share of the width, so that there is space for words on its right. */
const arrival = 0.72;

/** `write`: one delivery of the stale write. `undefined` if no pause of a leader explains it. */
export function staleWritePicture(write: TrafficRecord, run: RunEvidence): Markup | undefined {
  const scene = sceneOf(write, run);
  if (scene === undefined) return undefined;
  const { deliveries, facts, pausedAt, successorAt, resumedAt, faultFrom, faultTo } = scene;
  const last = maxOf(deliveries.map(({ at }) => at));
  const from = Math.min(pausedAt, successorAt) - 0.12 * (last - pausedAt);
  const frame: Frame = { from, to: from + (last - from) / arrival, faults: [] };
  const x = (at: number): string => percent(frame, Math.min(frame.to, Math.max(frame.from, at)));
  const width = (begin: number, end: number): string =>
    `${Math.max(0, Number.parseFloat(x(end)) - Number.parseFloat(x(begin))).toFixed(2)}%`;
  const height = headPx + rowPx * (deliveries.length + 2);
  const track = (row: number): number => headPx + rowPx * row + 30;
  const firstAt = minOf(deliveries.map(({ at }) => at));
  const accepted = deliveries.filter(({ isAccepted }) => isAccepted);
  return html`<figure><svg class="plot story" height="${height + 22}" role="img" aria-label="${descriptionOf(scene)}"><rect class="tint" x="${x(faultFrom)}" width="${width(faultFrom, faultTo)}" y="0" height="${height}"/><rect class="hatch" x="${x(faultFrom)}" width="${width(faultFrom, faultTo)}" y="0" height="5"/><text x="8" y="23" class="strong">${scene.fault}</text>
${accepted.map((one) => html`<rect class="wrong" x="0" width="100%" y="${headPx + rowPx * (deliveries.indexOf(one) + 2)}" height="${rowPx}"/>`)}${deliveries.map((_, row) => html`<line class="rail" x1="0" x2="100%" y1="${headPx + rowPx * (row + 1) - 0.5}" y2="${headPx + rowPx * (row + 1) - 0.5}"/>`)}
<line class="send old" x1="${x(firstAt)}" x2="${x(firstAt)}" y1="${track(0)}" y2="${track(deliveries.length + 1)}"/>
${name(0, facts.oldLeader, `old leader, token ${facts.oldToken}`)}<line class="leads" x1="0" x2="${x(pausedAt)}" y1="${track(0)}" y2="${track(0)}"/><rect class="paper" x="${x(pausedAt)}" width="${width(pausedAt, resumedAt)}" y="${track(0) - 8}" height="16"/><rect class="hatch outline" x="${x(pausedAt)}" width="${width(pausedAt, resumedAt)}" y="${track(0) - 8}" height="16"/><text class="halo" text-anchor="middle" x="${x((pausedAt + resumedAt) / 2)}" y="${track(0) + 4}">paused for ${formatDuration((resumedAt - pausedAt) * 1000)}</text><circle class="hit" cx="${x(firstAt)}" cy="${track(0)}" r="4"/>${words(x(firstAt), track(0), 'its write from before the pause arrives', 'old write')}
${name(1, facts.newLeader, `new leader, token ${facts.newToken}`)}<line class="leads" x1="${x(successorAt)}" x2="100%" y1="${track(1)}" y2="${track(1)}"/><circle class="hit" cx="${x(successorAt)}" cy="${track(1)}" r="4"/>
${deliveries.map((delivery, row) => replicaRow(delivery, row + 2, track(row + 2), x, facts.newLeader))}
${ticks(frame).map((at) => html`<text class="q" text-anchor="middle" x="${x(at)}" y="${height + 17}">${timeText(at)}</text>`)}</svg></figure>
`;
}

function name(row: number, node: string, role: string, tone = ''): Markup {
  return html`<text x="8" y="${headPx + rowPx * row + 16}" class="strong ${tone}">${node}<tspan class="q role" dx="6">${role}</tspan></text>`;
}

/** The second text is for narrow screens. */
function words(x: string, y: number, long: string, short: string, tone = ''): Markup {
  return html`<text class="wide ${tone}" x="${x}" dx="12" y="${y + 4}">${long}</text><text class="narrow ${tone}" x="${x}" dx="12" y="${y + 4}">${short}</text>`;
}

function replicaRow(
  { replica, at, isAccepted, learntAt, holdsIt }: Delivery,
  row: number,
  y: number,
  x: (at: number) => string,
  newLeader: string,
): Markup {
  const tone = isAccepted ? 'bad' : '';
  const sign = isAccepted
    ? html`<circle class="wrong" r="9"/><path class="cross" d="M-5-5L5 5M5-5L-5 5"/>`
    : html`<circle class="shade" r="8"/><path class="tickmark" d="M-5 0L-1.5 4L5-4"/>`;
  const hasSpace = learntAt !== undefined && Number.parseFloat(x(at)) - Number.parseFloat(x(learntAt)) > 20;
  const learnt =
    learntAt === undefined || learntAt > at
      ? undefined
      : html`<circle class="hit" cx="${x(learntAt)}" cy="${y}" r="4"/><text class="wide" text-anchor="${hasSpace ? 'start' : 'end'}" x="${x(learntAt)}" dx="${hasSpace ? 10 : -10}" y="${y + 4}">learns that ${newLeader} leads</text>`;
  return html`${name(row, replica, holdsIt ? 'still holds the write at the end' : '', tone)}${learnt}<svg x="${x(at)}" y="${y}" overflow="visible" width="1" height="1">${sign}</svg>${words(x(at), y, isAccepted ? 'accepts it' : 'refuses it', isAccepted ? 'accepts' : 'refuses', tone)}
`;
}

function descriptionOf({ facts, deliveries }: Scene): string {
  const outcome = deliveries
    .map(({ replica, isAccepted }) => `${replica} ${isAccepted ? 'accepted' : 'refused'} it`)
    .join(', ');
  return `${facts.newLeader} replaced ${facts.oldLeader} as leader. Then an old write of ${facts.oldLeader} reached the replicas: ${outcome}.`;
}

function ticks({ from, to }: Frame): readonly number[] {
  const step = [0.1, 0.2, 0.5, 1, 2, 5, 10, 30, 60].find((size) => (to - from) / size <= 6) ?? 120;
  const first = Math.ceil((from + (to - from) * 0.03) / step) * step;
  return Array.from({ length: 8 }, (_, position) => first + position * step).filter(
    (at) => at < to - (to - from) * 0.03,
  );
}

function sceneOf(write: TrafficRecord, run: RunEvidence): Scene | undefined {
  const pause = run.faults.flatMap((fault) => pauseOf(fault, write))[0];
  if (pause === undefined) return undefined;
  const { fault, facts } = pause;
  const { pausedAt, successorAt, resumedAt, newToken } = facts;
  if (pausedAt === undefined || successorAt === undefined || resumedAt === undefined) return undefined;
  const cells = partOf(run, fencingPart).ledger?.cells ?? [];
  const requests = run.traffic.filter(
    ({ fenceScope, fencingToken }) => fencingToken !== undefined && fenceScope === write.fenceScope,
  );
  const deliveries = run.replicas.flatMap((replica): readonly Delivery[] => {
    const own = requests.filter(({ to }) => to === replica);
    const delivery = own.find(
      (one) =>
        one.from === write.from &&
        one.key === write.key &&
        one.fencingToken === write.fencingToken &&
        one.requestDigest === write.requestDigest &&
        (one.forwardedAt ?? 0) > successorAt,
    );
    if (delivery?.forwardedAt === undefined || delivery.status === undefined) return [];
    const learntAt = own.find(
      ({ fencingToken = 0, respondedAt }) => fencingToken >= newToken && respondedAt !== undefined,
    )?.respondedAt;
    const isAccepted = delivery.status >= 200 && delivery.status < 300;
    const cell = cells.find((one) => one.replica === replica && one.key === write.key);
    return [
      {
        replica,
        at: delivery.forwardedAt / 1e9,
        isAccepted,
        learntAt: learntAt === undefined ? undefined : learntAt / 1e9,
        holdsIt: isAccepted && cell?.version?.[0] === write.fencingToken,
      },
    ];
  });
  if (deliveries.length === 0) return undefined;
  return {
    fault: `${fault.nemesis} on ${fault.targets.join(', ')}`,
    facts,
    pausedAt: pausedAt / 1e9,
    successorAt: successorSince(facts, run) / 1e9,
    resumedAt: resumedAt / 1e9,
    faultFrom: fault.startedAt / 1e9,
    faultTo: (fault.healedAt ?? resumedAt) / 1e9,
    deliveries: deliveries.sort(
      (a, b) => Number(a.isAccepted) - Number(b.isAccepted) || (a.replica < b.replica ? -1 : 1),
    ),
  };
}

function pauseOf(
  fault: FaultRecord,
  write: TrafficRecord,
): readonly { readonly fault: FaultRecord; readonly facts: PauseFacts }[] {
  const facts = factsOf(fault, pauseLeader);
  if (facts?.newLeader === undefined || facts.newToken === undefined) return [];
  if (facts.oldToken !== write.fencingToken || facts.oldLeader !== write.from) return [];
  return [{ fault, facts: { ...facts, newLeader: facts.newLeader, newToken: facts.newToken } }];
}
