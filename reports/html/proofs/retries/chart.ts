/**
 * The graphs of a retry storm: the load and the callee's capacity, the retries and their budget, the amplification, and
 * the same storm without a budget.
 */
import { maxOf } from '../../../../core/util/extremes.ts';
import { formatCount, formatRate } from '../../../text/format.ts';
import { type Frame, timeRow } from '../../lanes/frame.ts';
import { drawLane, type Lane } from '../../lanes/lane.ts';
import type { Mark, MarkLayer } from '../../lanes/marks.ts';
import { html, type Markup } from '../../markup.ts';
import type { ReportModel } from '../../model.ts';
import { frameOf } from '../../model.ts';
import type { StormColumn, StormOverTime } from './storm.ts';

export async function stormGraphs({ input }: ReportModel, storm: StormOverTime, position: number): Promise<Markup> {
  const { fromNs, toNs } = storm.axis;
  const frame: Frame = frameOf(input, fromNs / 1e9, toNs / 1e9);
  const id = (name: string): string => `chart-storm-${position}-${name}`;
  const lanes = [
    { id: id('load'), ...loadLane(storm) },
    { id: id('budget'), ...budgetLane(storm) },
    { id: id('amplification'), ...amplificationLane(storm) },
    ...(storm.controlBug === undefined ? [] : [{ id: id('contrast'), ...contrastLane(storm, storm.controlBug) }]),
  ];
  return html`<div class="lanes still">${await Promise.all(lanes.map((lane) => drawLane(lane, frame)))}${timeRow(frame)}</div>`;
}

const columnOf = ({ table }: StormOverTime, name: StormColumn): readonly (number | null)[] =>
  table[name].map((value) => (typeof value === 'number' ? value : null));

function highest(...columns: readonly (readonly (number | null)[])[]): number {
  return maxOf([1, ...columns.flatMap((column) => column.map((value) => value ?? 0))]);
}

function bars(storm: StormOverTime, low: (bin: number) => number, high: (bin: number) => number): readonly Mark[] {
  const to = columnOf(storm, 'to');
  return columnOf(storm, 'from').flatMap((at, bin) =>
    at !== null && high(bin) > low(bin) ? [{ at, to: to[bin] ?? at, low: low(bin), high: high(bin) }] : [],
  );
}

function line(storm: StormOverTime, name: string, column: readonly (number | null)[]): MarkLayer {
  const middle = storm.axis.binSeconds / 2;
  return {
    name,
    shape: 'line',
    rows: columnOf(storm, 'from').map((at, bin) => ({ at: (at ?? 0) + middle, value: column[bin] ?? null })),
  };
}

function callsOf(storm: StormOverTime): readonly number[] {
  const retries = columnOf(storm, 'retries');
  return columnOf(storm, 'first').map((first, bin) => (first ?? 0) + (retries[bin] ?? 0));
}

function loadLane(storm: StormOverTime): Lane {
  const { edge, capacityPerSecond } = storm.facts;
  const [first, calls] = [columnOf(storm, 'first'), callsOf(storm)];
  const top = 1.1 * Math.max(highest(calls), capacityPerSecond ?? 0);
  return {
    title: `Requests from ${edge.fromRole} to ${edge.toRole}`,
    note: 'a second: first attempts, and retries above them',
    description: `First attempts, retries and successful responses of ${edge.toRole} over time, with its capacity.`,
    heightPx: 130,
    domain: [0, top],
    layers: [
      {
        name: 'first',
        shape: 'bars',
        rows: bars(
          storm,
          () => 0,
          (bin) => first[bin] ?? 0,
        ),
      },
      {
        name: 'again',
        shape: 'bars',
        rows: bars(
          storm,
          (bin) => first[bin] ?? 0,
          (bin) => calls[bin] ?? 0,
        ),
      },
      line(storm, 'curve', columnOf(storm, 'goodput')),
    ],
    levels:
      capacityPerSecond === undefined
        ? [{ value: highest(calls), text: `${formatCount(highest(calls))}/s` }]
        : [{ value: capacityPerSecond, isLimit: true, text: formatRate(capacityPerSecond) }],
    lines: { curve: 'successful responses', ...(capacityPerSecond !== undefined && { limit: 'capacity' }) },
  };
}

function budgetLane(storm: StormOverTime): Lane {
  const [retries, allowed] = [columnOf(storm, 'windowRetries'), columnOf(storm, 'windowAllowed')];
  const seconds = storm.facts.budgetWindowMs / 1000;
  const top = highest(retries, allowed);
  return {
    title: 'Retries and their budget',
    note: `in the last ${seconds} s`,
    description: `Retries in the last ${seconds} seconds, and how many the budget allows.`,
    heightPx: 76,
    domain: [0, top],
    layers: [
      {
        name: 'again',
        shape: 'bars',
        rows: bars(
          storm,
          () => 0,
          (bin) => retries[bin] ?? 0,
        ),
      },
      line(storm, 'allowed', allowed),
    ],
    levels: [{ value: top, text: formatCount(top) }],
    lines: { allowed: 'allowed' },
  };
}

function amplificationLane(storm: StormOverTime): Lane {
  const [own, control] = [columnOf(storm, 'amplification'), columnOf(storm, 'controlAmplification')];
  const top = Math.max(2, highest(own, control));
  return {
    title: 'Requests for each first attempt',
    description: `How many requests were sent for each first attempt. It would be ${storm.facts.attemptsMax} if each used all its attempts.`,
    heightPx: 76,
    domain: [1, top],
    layers: [
      {
        name: 'again',
        shape: 'bars',
        rows: bars(
          storm,
          () => 1,
          (bin) => own[bin] ?? 1,
        ),
      },
      ...(storm.controlBug === undefined ? [] : [line(storm, 'other', control)]),
    ],
    levels: [{ value: top, text: `${top.toFixed(1)}×` }],
    ...(storm.controlBug === undefined ? {} : { lines: { other: 'without a budget' } }),
  };
}

/** Logarithmic, because the storm without a budget can be hundreds of times larger. */
function contrastLane(storm: StormOverTime, bug: string): Lane {
  const [own, other] = [callsOf(storm), columnOf(storm, 'controlCalls')];
  const top = 10 ** Math.ceil(Math.log10(highest(own, other)));
  const atLeastOne = (column: readonly (number | null)[]) =>
    column.map((value) => (value === null ? null : Math.max(1, value)));
  return {
    title: 'The same storm without a budget',
    note: `requests a second, with ${bug}`,
    description: `Requests of this run, and of the same load and stall with the seeded bug ${bug}. The axis is logarithmic.`,
    heightPx: 110,
    domain: [1, top],
    kind: 'log',
    layers: [
      line(storm, 'curve', atLeastOne(own)),
      line(storm, 'other', atLeastOne(other)),
      line(storm, 'fewer', atLeastOne(columnOf(storm, 'controlGoodput'))),
    ],
    levels: Array.from({ length: Math.round(Math.log10(top)) }, (_, power) => ({
      value: 10 ** (power + 1),
      text: `${formatCount(10 ** (power + 1))}/s`,
    })).slice(-3),
    lines: { curve: 'with the budget', other: 'without it', fewer: 'successful without it' },
  };
}
