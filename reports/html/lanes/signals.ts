/**
 * The signals of the target: what the `signals` checker found about each, and its readings over time. The readings are
 * computed by the checker's own code, so that a graph crosses its threshold exactly where the checker saw an alarm.
 */

import { z } from 'zod';
import { readSignals, type Signal } from '../../../checkers/signals/readings.ts';
import { counted } from '../../../core/util/counted.ts';
import { maxOf, minOf } from '../../../core/util/extremes.ts';
import { second } from '../../aggregate/axis.ts';
import { signalWords } from '../../text/signals.ts';
import type { ReportInput } from '../../types.ts';
import { html } from '../markup.ts';
import type { Frame } from './frame.ts';
import type { Lane } from './lane.ts';
import { triangleAt } from './signs.ts';

/** Graphs show only the first lane. */
const detection = z.object({
  part: z.undefined().optional(),
  injectedAt: z.number(),
  detectedMs: z.record(z.string(), z.number().nullable()),
});
const table = z.object({
  signals: z.array(
    z.object({
      signal: z.string(),
      threshold: z.number(),
      cleanAlarms: z.number(),
      detected: z.number(),
      first: z.number(),
    }),
  ),
});

type Detection = z.infer<typeof detection>;

interface JudgedSignal {
  readonly name: string;
  readonly threshold: number;
  /** Alarms while nothing was wrong. With one, nobody trusts the signal. */
  readonly falseAlarms: number;
  readonly readings: Signal['readings'];
  /** How many faults it detected, and how many of them before all others. */
  readonly detected: number;
  readonly first: number;
}

export interface JudgedSignals {
  readonly signals: readonly JudgedSignal[];
  readonly detections: readonly Detection[];
}

/** The signals that were first most often come first. `undefined` if the checker compared none. */
export function judgedSignals({ verdict, evidence }: ReportInput): JudgedSignals | undefined {
  const found = verdict.checkers['signals']?.evidence ?? [];
  const rows = found.flatMap(({ data }) => table.safeParse(data).data?.signals ?? []);
  const detections = found.flatMap(({ data }) => detection.safeParse(data).data ?? []);
  if (rows.length === 0) return undefined;
  const readings = new Map(readSignals(evidence.signals).signals.map((signal) => [signal.name, signal.readings]));
  const signals = rows
    .map(({ signal, threshold, cleanAlarms, detected, first }) => ({
      name: signal,
      threshold,
      falseAlarms: cleanAlarms,
      readings: readings.get(signal) ?? [],
      detected,
      first,
    }))
    .filter(({ name }) => detections.some(({ detectedMs }) => typeof detectedMs[name] === 'number'))
    .sort(
      (a, b) => b.first - a.first || Number(a.falseAlarms > 0) - Number(b.falseAlarms > 0) || b.detected - a.detected,
    );
  return { signals, detections };
}

export interface GraphSize {
  readonly heightPx: number;
  /** More would not be visible in a graph of this width. */
  readonly readings: number;
}

export function signalLane(
  { name, threshold, readings }: JudgedSignal,
  detections: readonly Detection[],
  frame: Frame,
  { heightPx, readings: most }: GraphSize,
): Lane & { readonly note: string } {
  const shown = thinned(
    readings.filter(({ time }) => time >= frame.from * second && time <= frame.to * second),
    most,
  );
  const values = [...shown.map(({ value }) => value), threshold];
  const low = minOf([0, ...values]);
  const high = maxOf(values);
  const alarms = detections.flatMap(({ injectedAt, detectedMs }) => {
    const ms = detectedMs[name];
    return typeof ms === 'number' ? [injectedAt / second + ms / 1000] : [];
  });
  const { title, note } = signalWords(name);
  return {
    title,
    note,
    description: counted`${title} over time. It crossed its threshold after a fault ${alarms.length} time[s].`,
    heightPx,
    domain: [low, high > low ? high : low + 1],
    layers: [{ name: 'curve', shape: 'steps', rows: shown.map(({ time, value }) => ({ at: time / second, value })) }],
    levels: [{ value: threshold, isLimit: true }],
    points: html`${apart(alarms, (4 * (frame.to - frame.from)) / most).map((at) => triangleAt(frame, at, heightPx - 1))}`,
  };
}

/** Signs that are closer than this would cover each other. A run of an hour has hundreds for each signal. */
function apart(times: readonly number[], seconds: number): readonly number[] {
  const kept: number[] = [];
  for (const at of times.toSorted((a, b) => a - b))
    if (at - (kept.at(-1) ?? Number.NEGATIVE_INFINITY) >= seconds) kept.push(at);
  return kept;
}

/** Of neighbouring readings, the highest is kept: an alarm must stay visible. */
export function thinned(readings: Signal['readings'], most: number): Signal['readings'] {
  const size = Math.ceil(readings.length / most);
  if (size <= 1) return readings;
  return Array.from({ length: Math.ceil(readings.length / size) }, (_, group) =>
    readings
      .slice(group * size, (group + 1) * size)
      .reduce((highest, one) => (one.value > highest.value ? one : highest)),
  );
}
