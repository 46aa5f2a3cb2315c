/**
 * Calculates the positions in the picture of a violation. The time axis is compressed: events keep their order, but the
 * distance between two of them is only as large as labels and linearization points need, plus a little after a long
 * wait. All x positions follow from rules of the form "a is at least n pixels to the right of b". `Positions` finds the
 * leftmost positions that obey all of them.
 */
import { maxOf } from '../../core/util/extremes.ts';
import type { Story, StoryCall } from './story.ts';
import { type TurnOf, turnsIn } from './turns.ts';
import { shortReason } from './words.ts';

export interface Bar {
  readonly call: StoryCall;
  readonly x: number;
  readonly y: number;
  readonly width: number;
  /** The operation has no known end, so its bar reaches the right side of the picture. */
  readonly open: boolean;
  /** The label, shortened if it is long. The tooltip and the table have all of it. */
  readonly text: string;
}

export interface Point {
  readonly id: number;
  readonly number: number;
  readonly x: number;
  readonly y: number;
}

export interface OrderLine {
  readonly points: readonly Point[];
  readonly earlier: number;
  readonly state: string;
  /** Where the impossible operation would have to take effect in this order. */
  readonly impossiblePoint: { readonly x: number; readonly y: number };
}

export interface Layout {
  readonly width: number;
  readonly height: number;
  /** Where the text to the right of the crosses begins. */
  readonly reasonX: number;
  readonly lanes: readonly {
    readonly process: number;
    readonly name: number;
    readonly y: number;
    readonly height: number;
  }[];
  readonly bars: readonly Bar[];
  readonly orders: readonly OrderLine[];
  /** The times at which an operation begins or ends. `labelled`: there is enough room for a caption. */
  readonly instants: readonly { readonly x: number; readonly timeNs: number; readonly labelled: boolean }[];
  readonly omissions: readonly { readonly x: number; readonly count: number }[];
}

export const metrics = {
  barHeight: 28,
  laneHeight: 60,
  /** The space above the first lane, for the captions of the times. */
  headHeight: 38,
  pointRadius: 9,
  /** Points are drawn below their bars, so that they don't hide the labels. */
  pointDrop: 6,
  reasonCharacterWidth: 7.5,
  characterWidth: 7.9,
  maxCharacters: 30,
} as const;

const marginPx = 18;
const labelPadding = 21;
const minGapPx = 11;
const pointStep = 26;
const omissionGapPx = 46;
const captionWidthPx = 76;

/** A position on the time axis at which operations begin or end. */
interface Slot {
  readonly timeNs: number;
  readonly turn: number;
}

export function layOut(story: Story): Layout {
  const turnOf = turnsIn(story);
  const slots = slotsOf(story, turnOf);
  const slotAt = (timeNs: number, turn: number): number =>
    slots.findIndex((slot) => slot.timeNs === timeNs && slot.turn === turn);
  const graph = new Positions(slots.length);
  const begin = (call: StoryCall): number => slotAt(call.fromNs, turnOf(call, false));
  const end = (call: StoryCall): number | undefined =>
    call.toNs === undefined ? undefined : slotAt(call.toNs, turnOf(call, true));
  const calls = new Map(story.calls.map((call) => [call.id, call]));

  for (const [slot, { timeNs }] of slots.entries()) {
    const next = slots[slot + 1];
    if (next !== undefined) graph.keepDistance(slot, slot + 1, gapAfter(timeNs, next.timeNs, story));
  }
  for (const call of story.calls) {
    const last = end(call);
    const room = textOf(call).length * metrics.characterWidth + labelPadding;
    if (last !== undefined) graph.keepDistance(begin(call), last, room);
    else graph.keepDistance(begin(call), graph.rightEdge, room + 24);
  }
  const impossible = calls.get(story.impossible);
  const orders = story.orders.map((order) => {
    let previous: number | undefined;
    const place = (call: StoryCall): number => {
      const point = graph.add();
      graph.keepDistance(begin(call), point, metrics.pointRadius + 2);
      graph.keepDistance(point, end(call) ?? graph.rightEdge, metrics.pointRadius + 2);
      if (previous !== undefined) graph.keepDistance(previous, point, pointStep);
      previous = point;
      return point;
    };
    const points = order.calls.flatMap((id) => {
      const call = calls.get(id);
      return call === undefined || call === impossible ? [] : [{ id, point: place(call) }];
    });
    return { ...order, points, impossiblePoint: impossible === undefined ? undefined : place(impossible) };
  });
  const x = graph.solve();
  const at = (node: number): number => (x[node] as number) + marginPx;

  const lanes = lanesOf(story.calls);
  const laneOf = (call: StoryCall): number => lanes.find(({ process }) => process === call.process)?.y ?? 0;
  const crosses =
    impossible === undefined
      ? []
      : orders.flatMap(({ impossiblePoint }) => (impossiblePoint === undefined ? [] : [at(impossiblePoint)]));
  const reasonX = maxOf([...crosses, impossible === undefined ? 0 : at(begin(impossible))]) + metrics.pointRadius + 7;
  const width = Math.ceil(
    Math.max(at(graph.rightEdge) + marginPx, reasonX + shortReason(story).length * metrics.reasonCharacterWidth + 8),
  );
  const barY = (call: StoryCall): number => laneOf(call) + 6;
  const pointY = (call: StoryCall): number => barY(call) + metrics.barHeight + metrics.pointDrop;
  const bars = story.calls.map((call): Bar => {
    const last = end(call);
    return {
      call,
      x: at(begin(call)),
      y: barY(call),
      width: (last === undefined ? width : at(last)) - at(begin(call)),
      open: last === undefined,
      text: textOf(call),
    };
  });
  return {
    width,
    reasonX,
    height: metrics.headHeight + lanes.length * metrics.laneHeight,
    lanes,
    bars,
    orders: orders.flatMap(({ points, earlier, state, impossiblePoint }) =>
      impossiblePoint === undefined || impossible === undefined
        ? []
        : [
            {
              earlier,
              state,
              points: points.map(({ id, point }, position) => ({
                id,
                number: position + 1,
                x: at(point),
                y: pointY(calls.get(id) as StoryCall),
              })),
              impossiblePoint: { x: at(impossiblePoint), y: pointY(impossible) },
            },
          ],
    ),
    instants: captioned(slots.map(({ timeNs }, slot) => ({ x: at(slot), timeNs }))),
    omissions: story.omissions.flatMap(({ afterNs, count }) => {
      const from = slots.findLastIndex(({ timeNs }) => timeNs === afterNs);
      return from === -1 || from + 1 >= slots.length ? [] : [{ x: (at(from) + at(from + 1)) / 2, count }];
    }),
  };
}

function textOf({ label }: StoryCall): string {
  const { maxCharacters } = metrics;
  return label.length <= maxCharacters ? label : `${label.slice(0, maxCharacters - 1)}…`;
}

function slotsOf({ calls }: Story, turnOf: TurnOf): readonly Slot[] {
  const slots = calls.flatMap((call) => [
    { timeNs: call.fromNs, turn: turnOf(call, false) },
    ...(call.toNs === undefined ? [] : [{ timeNs: call.toNs, turn: turnOf(call, true) }]),
  ]);
  slots.sort((a, b) => a.timeNs - b.timeNs || a.turn - b.turn);
  return slots.filter(
    ({ timeNs, turn }, at) => at === 0 || slots[at - 1]?.timeNs !== timeNs || slots[at - 1]?.turn !== turn,
  );
}

function gapAfter(fromNs: number, toNs: number, { omissions, timed }: Story): number {
  if (omissions.some(({ afterNs }) => afterNs === fromNs)) return omissionGapPx;
  // The gap grows only with the logarithm of the time: the picture shows the order of events, and the captions show the
  // times.
  return timed ? minGapPx + 2 * Math.log10(1 + Math.max(0, toNs - fromNs) / 1e3) : minGapPx;
}

/** One lane for each process, in the order in which the processes first appear. */
function lanesOf(calls: readonly StoryCall[]): Layout['lanes'] {
  const processes = [...new Set(calls.map(({ process }) => process))];
  return processes.map((process, position) => ({
    process,
    name: calls.find((call) => call.process === process)?.client ?? process,
    y: metrics.headHeight + position * metrics.laneHeight,
    height: metrics.laneHeight,
  }));
}

/** Gives a time a caption only if it doesn't overlap the caption before. Every time has a thin vertical line. */
function captioned(instants: readonly { readonly x: number; readonly timeNs: number }[]): Layout['instants'] {
  let freeFromX = Number.NEGATIVE_INFINITY;
  return instants.map(({ x, timeNs }) => {
    const labelled = x >= freeFromX;
    if (labelled) freeFromX = x + captionWidthPx;
    return { x, timeNs, labelled };
  });
}

/**
 * Points on a horizontal line with minimum distances between them. It starts with the points 0 to `count` - 1, and the
 * right edge, which no other point can pass.
 */
class Positions {
  readonly rightEdge: number;
  #points: number;
  readonly #constraints: { readonly left: number; readonly right: number; readonly distance: number }[] = [];

  constructor(count: number) {
    this.#points = count + 1;
    this.rightEdge = count;
    for (let point = 0; point < count; point++) this.keepDistance(point, this.rightEdge, 0);
  }

  add(): number {
    return this.#points++;
  }

  /** Keeps `right` at least `distance` pixels to the right of `left`. */
  keepDistance(left: number, right: number, distance: number): void {
    this.#constraints.push({ left, right, distance });
  }

  /**
   * Moves points to the right until all distances are kept. That would never end if the distances contradicted each
   * other, so the number of rounds is limited.
   */
  solve(): readonly number[] {
    const x = new Array<number>(this.#points).fill(0);
    for (let round = 0, moved = true; moved && round <= this.#points; round++) {
      moved = false;
      for (const { left, right, distance } of this.#constraints) {
        const minX = (x[left] as number) + distance;
        if ((x[right] as number) >= minX) continue;
        x[right] = minX;
        moved = true;
      }
    }
    return x;
  }
}
