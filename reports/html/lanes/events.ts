/** The lanes of faults and of violations. */
import { second } from '../../aggregate/axis.ts';
import type { ViolationGroup } from '../../story/index.ts';
import { formatCount, plural } from '../../text/format.ts';
import { html, type Markup } from '../markup.ts';
import { type FaultSpan, type Frame, percent, place, shades } from './frame.ts';
import { laneRow } from './lane.ts';
import { crossAt } from './signs.ts';

const heightPx = 30;
const maxRows = 6;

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
    : kinds.length <= maxRows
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

function rowOf(frame: Frame, title: string, own: readonly FaultSpan[], name: (fault: FaultSpan) => string): Markup {
  return laneRow(
    {
      title,
      heightPx,
      description: `${plural(own.length, 'fault')}: ${own
        .slice(0, 20)
        .map((fault) => fault.name)
        .join(', ')}`,
    },
    html`${own.map((fault) => html`<rect class="hatch" ${place(frame, fault.from, fault.to)} y="0" height="${heightPx}"/>`)}${labels(frame, own, name)}`,
  );
}

const kindOf = ({ nemesis, label }: FaultSpan): string => label ?? nemesis;
const targetsOf = ({ targets }: FaultSpan): string => targets.slice(0, 2).join(', ');

/**
 * A label needs this much of the width for each of its characters. Without the space, it is left out: the list of
 * faults has it too.
 */
const shareOfCharacter = { wide: 0.0085, phone: 0.024 };
/** With more faults in a row, labels would cover them, unless they are numbers. */
const labelledFaults = 8;

function labels(frame: Frame, faults: readonly FaultSpan[], name: (fault: FaultSpan) => string): readonly Markup[] {
  if (faults.length > labelledFaults && faults.some((fault) => name(fault).length > 2)) return [];
  const middleOf = (fault: FaultSpan): number => (Math.max(fault.from, frame.from) + Math.min(fault.to, frame.to)) / 2;
  const withRoom = (among: readonly FaultSpan[], share: number): readonly FaultSpan[] => {
    let occupied = frame.from;
    return among.filter((fault) => {
      const half = (name(fault).length * share * (frame.to - frame.from)) / 2;
      if (half === 0 || middleOf(fault) - half < occupied || middleOf(fault) + half > frame.to) return false;
      occupied = middleOf(fault) + half;
      return true;
    });
  };
  const shown = withRoom(faults, shareOfCharacter.wide);
  const onPhone = withRoom(shown, shareOfCharacter.phone);
  return shown.map(
    (fault) =>
      html`<text class="halo strong${onPhone.includes(fault) ? '' : ' needs-room'}" data-a="${fault.from.toFixed(2)}" data-b="${fault.to.toFixed(2)}" x="${percent(frame, middleOf(fault))}" text-anchor="middle" y="19">${name(fault)}</text>`,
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
  return laneRow(
    { title: 'Violations', heightPx, description: `${plural(times.length, 'violation')} over time` },
    html`${shades(frame, heightPx)}${clusters.map(({ first, last, count }) => {
      const at = (first + last) / 2;
      return html`${crossAt(frame, at, heightPx / 2)}${
        count === 1
          ? undefined
          : html`<svg ${place(frame, at)} overflow="visible" width="1" height="1"><text class="bad halo" x="9" y="19">${formatCount(count)}</text></svg>`
      }`;
    })}`,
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
