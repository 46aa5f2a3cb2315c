/** The lanes of faults and of violations. */
import { second } from '../../aggregate/axis.ts';
import type { ViolationGroup } from '../../story/index.ts';
import { formatCount, plural } from '../../text/format.ts';
import { html, type Markup } from '../markup.ts';
import { type FaultSpan, type Frame, percent, place, shades } from './frame.ts';
import { laneRow } from './lane.ts';
import { crossAt } from './signs.ts';

const heightPx = 32;
/** Labels stand above this line, and marks below it. */
const marksFromPx = 16;
const maxRows = 6;
/** Enough for those of `--nemesis all`. */
const maxKinds = 10;

/** One row for each node that was hit, or for each kind of fault if there are more nodes. */
export function faultRows(frame: Frame): readonly Markup[] {
  const { faults } = frame;
  if (faults.length === 0) return [];
  const targets = [...new Set(faults.flatMap((fault) => fault.targets))].sort((a, b) =>
    a.localeCompare(b, 'en', { numeric: true }),
  );
  const kinds = [...new Set(faults.map(({ nemesis }) => nemesis))];
  const byNode = targets.length > 0 && targets.length <= maxRows && faults.every((fault) => fault.targets.length > 0);
  const rows = byNode
    ? targets.map((target) => ({
        title: target,
        own: faults.filter((fault) => fault.targets.includes(target)),
        name: kindOf,
      }))
    : kinds.length <= maxKinds
      ? kinds.map((kind) => ({ title: kind, own: faults.filter(({ nemesis }) => nemesis === kind), name: targetsOf }))
      : [{ title: 'Faults', own: faults, name: kindOf }];
  return rows.map(({ title, own, name }) => rowOf(frame, title, own, name));
}

/** All faults in one row. Storms follow each other too closely for their names, so they get numbers and a legend. */
export function faultRow(frame: Frame): Markup | undefined {
  const { faults } = frame;
  if (faults.length === 0) return undefined;
  if (faults.every(({ label }) => label === undefined)) return rowOf(frame, 'Faults', faults, kindOf);
  const kinds = [...new Set(faults.map(kindOf))];
  const numberOf = (fault: FaultSpan): string => String(kinds.indexOf(kindOf(fault)) + 1);
  const legend = kinds.map((kind, at) => html`<span class="key"><b>${at + 1}</b> ${kind}</span> `);
  return html`<p class="small keys">${legend}</p>${rowOf(frame, 'Faults', faults, numberOf)}`;
}

export function rowOf(
  frame: Frame,
  title: string,
  own: readonly FaultSpan[],
  name: (fault: FaultSpan) => string,
): Markup {
  const named = own.map((fault) => ({ ...fault, text: name(fault) }));
  const isCrowded = own.length > labelledFaults && named.some(({ text }) => text.length > 2);
  return laneRow(
    {
      title,
      heightPx,
      description: `${plural(own.length, 'fault')}: ${own
        .slice(0, 20)
        .map((fault) => fault.name)
        .join(', ')}`,
    },
    html`${own.map((fault) => faultMark(frame, fault))}${labels(frame, 'strong', isCrowded ? [] : named)}`,
  );
}

/** A fault of a millisecond has no area, so a stroke marks the start of each. */
function faultMark(frame: Frame, fault: FaultSpan): Markup {
  const band = html`y="${marksFromPx}" height="${heightPx - marksFromPx}"`;
  return html`<rect class="hatch" ${place(frame, fault.from, fault.to)} ${band}/><rect class="onset" data-fault="${frame.faults.indexOf(fault)}" ${place(frame, fault.from)} width="2" ${band}/>`;
}

const kindOf = ({ nemesis, label }: FaultSpan): string => label ?? nemesis;
const targetsOf = ({ label, targets }: FaultSpan): string => label ?? targets.slice(0, 2).join(', ');

/**
 * A label needs this much of the width for each of its characters. Without the space, it is left out: the list of
 * faults has it too.
 */
const shareOfCharacter = { wide: 0.0105, phone: 0.026 };
/** With more faults in a row, labels would cover them, unless they are numbers. */
const labelledFaults = 8;

interface Label extends Pick<FaultSpan, 'from' | 'to'> {
  readonly text: string;
}

function labels(frame: Frame, tone: 'strong' | 'bad', all: readonly Label[]): readonly Markup[] {
  const middleOf = ({ from, to }: Label): number => (Math.max(from, frame.from) + Math.min(to, frame.to)) / 2;
  const withRoom = (among: readonly Label[], share: number): readonly Label[] => {
    let occupied = frame.from;
    return among.filter((label) => {
      // With a space, or 1 and 2 would read as 12.
      const half = ((label.text.length + 1) * share * (frame.to - frame.from)) / 2;
      if (label.text === '' || middleOf(label) - half < occupied || middleOf(label) + half > frame.to) return false;
      occupied = middleOf(label) + half;
      return true;
    });
  };
  const shown = withRoom(all, shareOfCharacter.wide);
  const onPhone = withRoom(shown, shareOfCharacter.phone);
  return shown.map(
    (label) =>
      html`<text class="${tone}${onPhone.includes(label) ? '' : ' needs-room'}" data-a="${label.from.toFixed(3)}" data-b="${label.to.toFixed(3)}" x="${percent(frame, middleOf(label))}" text-anchor="middle" y="12">${label.text}</text>`,
  );
}

/** Violations that are closer than this share of the width become one cross with a number. */
const shareOfCross = 0.035;

export function violationRow(frame: Frame, groups: readonly ViolationGroup[]): Markup | undefined {
  const times = groups.flatMap((group) => group.times.map((at) => at / second)).sort((a, b) => a - b);
  if (times.length === 0) return undefined;
  const clusters: { first: number; last: number; count: number }[] = [];
  for (const at of times) {
    const last = clusters.at(-1);
    if (last === undefined || at - last.first > shareOfCross * (frame.to - frame.from))
      clusters.push({ first: at, last: at, count: 1 });
    else {
      last.last = at;
      last.count += 1;
    }
  }
  const crosses = clusters.map(({ first, last, count }) => {
    const at = (first + last) / 2;
    return { from: at, to: at, text: count === 1 ? '' : formatCount(count) };
  });
  return laneRow(
    { title: 'Violations', heightPx, description: `${plural(times.length, 'violation')} over time` },
    html`${shades(frame, heightPx)}${crosses.map(({ from }) => crossAt(frame, from, (marksFromPx + heightPx) / 2))}${labels(frame, 'bad', crosses)}`,
  );
}

/** A thin strip with the violations of one group. */
export function violationStrip(frame: Frame, { times }: ViolationGroup): Markup {
  const width = frame.to - frame.from;
  let last = Number.NEGATIVE_INFINITY;
  const shown = times.flatMap((time) => {
    const at = time / second;
    if (at - last < width * 0.012) return [];
    last = at;
    return [at];
  });
  return html`<svg class="plot strip" height="22" aria-hidden="true">${shades(frame, 22, 0.002)}<line class="grid" x1="0" x2="100%" y1="21.5" y2="21.5"/>${shown.map((at) => crossAt(frame, at, 11))}</svg>`;
}
