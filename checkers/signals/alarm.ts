/**
 * When a signal would have raised an alarm: after two readings in a row that differ from the clean mean by more than
 * four standard deviations. A counter that never rose in the clean window raises it at its first increment, and a node
 * that does not answer raises it at once.
 */

import type { FaultRecord, RunWindow } from '../../core/evidence/index.ts';
import type { Alarm } from '../../core/evidence/signals.ts';
import { maxOf } from '../../core/util/extremes.ts';
import type { Reading, Signal } from './readings.ts';

const deviations = 4;
/** With fewer readings there is no baseline. */
const baselineMin = 5;
/** A signal has settled after so many normal readings in a row. Counters rise in bursts, with pauses between. */
const settledReadings = 4;

export interface Baseline {
  readonly mean: number;
  readonly deviation: number;
  readonly readings: number;
}

export function cleanWindows(windows: readonly RunWindow[]): readonly RunWindow[] {
  return windows.filter(({ name }) => name === 'clean-before' || name === 'clean-after');
}

function readingsIn({ readings }: Signal, windows: readonly RunWindow[]): readonly Reading[] {
  return readings.filter(({ time }) => windows.some(({ from, to }) => time >= from && time < to));
}

/**
 * The baseline of a signal, from the clean window before the first fault. If that window is too short, the clean window
 * after the faults is used too, although the effects of faults may reach into it.
 */
export function normalOf(signal: Signal, windows: readonly RunWindow[]): Baseline | undefined {
  const clean = cleanWindows(windows);
  return (
    baselineOf(
      readingsIn(
        signal,
        clean.filter(({ name }) => name === 'clean-before'),
      ),
    ) ?? baselineOf(readingsIn(signal, clean))
  );
}

function baselineOf(readings: readonly Reading[]): Baseline | undefined {
  if (readings.length < baselineMin) return undefined;
  const mean = readings.reduce((sum, { value }) => sum + value, 0) / readings.length;
  const deviation = Math.sqrt(readings.reduce((sum, { value }) => sum + (value - mean) ** 2, 0) / readings.length);
  return { mean, deviation, readings: readings.length };
}

/** Readings beyond this value raise an alarm. */
export function thresholdOf({ kind, leastRise = 0 }: Signal, { mean, deviation }: Baseline): number {
  if (kind === 'gap') return 0;
  return kind === 'low' ? mean - deviations * deviation : mean + Math.max(leastRise, deviations * deviation);
}

/** Alarms among the readings. Each counts once, however long it lasts. */
export function alarmsIn(signal: Signal, readings: readonly Reading[], baseline: Baseline): readonly Alarm[] {
  const threshold = thresholdOf(signal, baseline);
  // The mean of equal numbers may differ from them by a rounding error.
  const slack = 1e-9 * Math.abs(threshold);
  const isBeyond = ({ value }: Reading): boolean =>
    signal.kind === 'low' ? value < threshold - slack : value > threshold + slack;
  const atOnce = signal.kind === 'gap' || (signal.kind === 'counter' && baseline.mean === 0);
  const alarms: Mutable<Alarm>[] = [];
  let running = 0;
  let beganAt = 0;
  let normal = settledReadings;
  let unsettledAt = 0;
  for (const reading of readings) {
    running = isBeyond(reading) ? running + 1 : 0;
    if (running === 1) beganAt = reading.time;
    if (running === 1 && normal >= settledReadings) unsettledAt = reading.time;
    normal = running === 0 ? normal + 1 : 0;
    const enough = atOnce ? 1 : 2;
    if (running === enough) alarms.push({ unsettledAt, beganAt, raisedAt: reading.time, endedAt: reading.time });
    else if (running > enough) (alarms.at(-1) as Mutable<Alarm>).endedAt = reading.time;
  }
  return alarms;
}

type Mutable<T> = { -readonly [Key in keyof T]: T[Key] };

/**
 * An alarm this soon after a fault, or after another alarm that the fault caused, is an after-effect: retry budgets and
 * circuit breakers remember.
 */
const echoNs = 10e9;

/** Counts false alarms: those raised without an active fault that are not the after-effect of one. */
export function cleanAlarms(
  signal: Signal,
  windows: readonly RunWindow[],
  baseline: Baseline,
  faults: readonly FaultRecord[],
): number {
  return cleanWindows(windows).reduce((sum, window) => {
    const healedAt = faults.flatMap(({ startedAt, healedAt = startedAt }) =>
      startedAt < window.from ? [healedAt] : [],
    );
    let echoUntil = maxOf(healedAt) + echoNs;
    const unexplained = alarmsIn(signal, readingsIn(signal, [window]), baseline).filter(({ beganAt, endedAt }) => {
      if (beganAt >= echoUntil) return true;
      echoUntil = endedAt + echoNs;
      return false;
    });
    return sum + unexplained.length;
  }, 0);
}
