/** One pause as a figure: a lane for each node that did background work, and the numbered steps below it. */
import { fateInWords, type TakeoverFacts } from '../../../../core/evidence/takeover.ts';
import { second } from '../../../aggregate/axis.ts';
import { formatDuration } from '../../../text/format.ts';
import { type Frame, percent, place, timeRow } from '../../lanes/frame.ts';
import { laneRow } from '../../lanes/lane.ts';
import { key } from '../../lanes/signs.ts';
import { html, type Markup } from '../../markup.ts';

interface Step {
  readonly node: string;
  readonly atNs: number;
  readonly text: Markup;
  readonly isWrong?: boolean;
}

const heightPx = 46;
const maxLanes = 6;
/** The time that is shown before and after the pause, as a share of its length. */
const margin = 0.2;
/** A job of a millisecond gets this share of the width, or it would be invisible. */
const leastWidth = 0.004;

/** `isBlamed`: a violation names this pause. An applied write alone isn't wrong, because it may be idempotent. */
export function takeoverPicture(facts: TakeoverFacts, isBlamed: boolean): Markup {
  const [pausedAt, resumedAt] = [facts.pausedAt / second, facts.resumedAt / second];
  const around = Math.max(0.05, margin * (resumedAt - pausedAt));
  const frame: Frame = { from: pausedAt - around, to: resumedAt + around, faults: [] };
  const steps = stepsOf(facts, isBlamed);
  const work = facts.work.filter(({ from, to }) => to / second >= frame.from && from / second <= frame.to);
  const nodes = [...new Set([...steps, ...work].map(({ node }) => node))].slice(0, maxLanes);
  const lanes = nodes.map((node) => {
    const isPaused = node === facts.node;
    const note = isPaused ? 'paused' : node === facts.successor?.node ? facts.successor.how : 'other work';
    const bars = work.filter((one) => one.node === node).map((one) => workBar(one, frame));
    const numbers = steps.flatMap((step, at) => (step.node === node ? [stepMark(step, at + 1, frame)] : []));
    return laneRow(
      { title: node, note, heightPx, description: `${node}: ${note}` },
      html`<rect class="${isPaused ? 'hatch' : 'tint'}" ${place(frame, pausedAt, resumedAt)} y="0" height="${heightPx}"/>${bars}${numbers}`,
    );
  });
  return html`<figure class="takeover"><div class="lanes">${lanes}${timeRow(frame)}</div>
${key([
  ['served', 'background work'],
  ['fault', 'paused'],
])}
<figcaption><ol>${steps.map(({ text, isWrong }) => html`<li${isWrong ? html` class="is-invalid"` : undefined}>${text}</li>`)}</ol></figcaption></figure>
`;
}

function workBar({ from, to }: TakeoverFacts['work'][number], frame: Frame): Markup {
  const end = Math.max(to / second, from / second + leastWidth * (frame.to - frame.from));
  return html`<rect class="served" ${place(frame, from / second, end)} y="29" height="12"/>`;
}

function stepMark({ atNs, isWrong }: Step, number: number, frame: Frame): Markup {
  const x = percent(frame, atNs / second);
  return html`<g class="numbered${isWrong ? ' is-invalid' : ''}"><circle cx="${x}" cy="14" r="10"/><text x="${x}" y="18.5" text-anchor="middle">${number}</text></g>`;
}

function stepsOf(facts: TakeoverFacts, isBlamed: boolean): readonly Step[] {
  const { node, held, pausedAt, successor, resumedAt, staleWrite } = facts;
  const after = (atNs: number): string => formatDuration((atNs - pausedAt) / 1e6);
  const paused = {
    node,
    atNs: pausedAt,
    text: html`<b>${node}</b> was paused before <code>${held.name}</code> reached ${held.to}.`,
  };
  const resumed = html`<b>${node}</b> resumed after ${after(resumedAt)}`;
  if (successor === undefined)
    return [paused, { node, atNs: resumedAt, text: html`${resumed}. No takeover was seen.` }];

  const isBlocked = successor.how === 'blocked';
  const request = html`<code>${successor.request.name}</code>`;
  const reaction = isBlocked
    ? html`sent ${request} after ${after(successor.at)}, and waited for ${node}’s lock`
    : html`took over after ${after(successor.at)}, with ${request}`;
  const write = staleWrite.request === undefined ? 'write' : html`<code>${staleWrite.request.name}</code>`;
  return [
    paused,
    { node: successor.node, atNs: successor.at, text: html`<b>${successor.node}</b> ${reaction}.` },
    {
      node,
      atNs: resumedAt,
      text: html`${resumed}, and its ${isBlocked ? 'delayed' : 'stale'} ${write} <b>${fateInWords(staleWrite)}</b>.`,
      isWrong: isBlamed && staleWrite.fate === 'applied',
    },
  ];
}
