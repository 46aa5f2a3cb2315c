/**
 * Signals: which of the target's own metrics, or else of the proxies', would have detected each fault, how fast, and
 * how long before a customer noticed.
 *
 * This judges the metrics, not the target, so it is never `invalid`. A signal that also raised an alarm without a fault
 * is not trusted: an operator would have silenced it.
 *
 * Only the first lane is sure to have a time without faults, so its thresholds hold for the other lanes too.
 */

import { faultsOfWhole } from '../../core/evidence/coverage.ts';
import type { FaultRecord, RunEvidence, SignalSample } from '../../core/evidence/index.ts';
import type { PartHistory } from '../../core/evidence/run.ts';
import { isFromProxies } from '../../core/evidence/signals.ts';
import { type Timeline, timelinesOf } from '../../core/evidence/timelines.ts';
import type { CheckResult, Evidence } from '../../core/history/index.ts';
import { counted } from '../../core/util/counted.ts';
import { defined } from '../../core/util/defined.ts';
import { minOf } from '../../core/util/extremes.ts';
import { doubtOfBaseline } from '../baseline.ts';
import type { Checker } from '../checker.ts';
import { alarmsIn, type Baseline, cleanAlarms, cleanWindows, normalOf, thresholdOf } from './alarm.ts';
import { longestIn, noticedAt } from './customers.ts';
import { readSignals, type Signal } from './readings.ts';

const question = 'Which signal would have caught each failure first, and how long before a customer noticed?';

export const signals: Checker = { name: 'signals', question, subject: 'run', applies: canTell, check: checkSignals };

function canTell(evidence: RunEvidence): boolean {
  const { signals: samples, windows } = evidence;
  // A run that was resumed has no signals of the faults before.
  const hasSampledFault = timelinesOf(evidence).some((one) => one.faults.length > 0 && (!one.part || one.alarms));
  if (!hasSampledFault || doubtOfBaseline(evidence) !== undefined) return false;
  // Nobody has asked for the proxies' signals, so too few of them must not make a run unknown.
  if (samples.every(isFromProxies))
    return readSignals(samples).signals.some((signal) => normalOf(signal, windows) !== undefined);
  const clean = cleanWindows(windows);
  return samples.some((one) => !isFromProxies(one) && clean.some(({ from, to }) => one.time >= from && one.time < to));
}

interface JudgedSignal {
  readonly signal: Signal;
  readonly baseline: Baseline;
  readonly falseAlarms: number;
}

type Alarms = NonNullable<PartHistory['alarms']>;

function judgedSignalsOf({ signals: samples, windows, faults }: RunEvidence): readonly JudgedSignal[] {
  return readSignals(samples).signals.flatMap((signal) => {
    const baseline = normalOf(signal, windows);
    return baseline ? { signal, baseline, falseAlarms: cleanAlarms(signal, windows, baseline, faults) } : [];
  });
}

/** `samples`: those of `first`, or of a further part of its plan. */
export function alarmsAmong(samples: readonly SignalSample[], first: RunEvidence): Alarms {
  const readings = new Map(readSignals(samples).signals.map((one) => [one.name, one.readings]));
  return Object.fromEntries(
    judgedSignalsOf(first).map(({ signal, baseline }) => [
      signal.name,
      alarmsIn(signal, readings.get(signal.name) ?? [], baseline),
    ]),
  );
}

export function checkSignals(evidence: RunEvidence): CheckResult {
  const { interval, tie } = readSignals(evidence.signals);
  const judged = judgedSignalsOf(evidence);
  const longest = longestIn(evidence.history, evidence.windows);
  const stories = timelinesOf(evidence).flatMap((timeline) => {
    const { part, history, faults } = timeline;
    const alarms = part === undefined ? alarmsAmong(evidence.signals, evidence) : timeline.alarms;
    if (alarms === undefined) return [];
    const seen = { part, judged, alarms, noticed: noticedAt(history, longest), tie };
    return faults.map((fault) => storyOf(fault, horizonOf(fault, timeline, interval), seen));
  });
  const caught = stories.filter(({ first }) => first.length > 0).length;
  const all = faultsOfWhole(evidence).length;
  const examined = {
    samples: evidence.signals.length,
    signals: judged.length,
    faults: all,
    ...(all > stories.length && { sampled: stories.length }),
    caught,
    missed: stories.length - caught,
    trustedSignals: judged.filter(({ falseAlarms }) => falseAlarms === 0).length,
  };
  const result = (verdict: CheckResult['verdict'], summary: string): CheckResult => ({
    verdict,
    question,
    summary,
    examined,
    evidence: judged.length === 0 ? [] : [...stories.map(({ evidence: told }) => told), tableOf(judged, stories)],
  });
  if (evidence.signals.length === 0) return result('unknown', 'No signal was sampled.');
  if (judged.length === 0)
    return result(
      'unknown',
      'No signal was sampled often enough in a clean window, so there is no baseline to compare with.',
    );
  if (stories.length === 0) return result('unknown', 'There was no fault to catch.');
  if (all > stories.length)
    return result(
      'valid',
      counted`Signals were compared during ${stories.length} of ${all} faults, and ${caught} of those [was|were] caught by one that raised no false alarm.`,
    );
  return result(
    'valid',
    `${stories.length === 1 ? (caught === 1 ? 'The fault was' : 'The fault was not') : `${caught} of ${stories.length} faults were`} caught by a signal that raised no false alarm. ${stories[0]?.evidence.summary ?? ''}`.trim(),
  );
}

interface Horizon {
  readonly from: number;
  readonly to: number;
  /** Did another fault begin earlier? */
  readonly followsFault: boolean;
}

/**
 * The clean window may begin the moment the last fault heals, which is when stale writes are refused. An alarm for that
 * takes two more readings, and the time to scrape them.
 */
const intervalsToAlarm = 3;

/** A fault can be detected until the next fault begins, or until the clean window after all faults. */
function horizonOf(
  { startedAt, healedAt = startedAt }: FaultRecord,
  { faults, windows }: Timeline,
  interval: number,
): Horizon {
  const next = faults.map((fault) => fault.startedAt).filter((at) => at > startedAt && at >= healedAt);
  const clean = windows
    .filter(({ name, from }) => name === 'clean-after' && from > startedAt)
    .map(({ from }) => Math.max(from, healedAt + intervalsToAlarm * interval));
  return {
    from: startedAt,
    to: minOf([...next, ...clean]),
    followsFault: faults.some((fault) => fault.startedAt < startedAt),
  };
}

interface Story {
  /** The trusted signals that detected it first. There are several if they are less than a sampling interval apart. */
  readonly first: readonly string[];
  /** Milliseconds from the injection to the alarm, for each signal that raised one. */
  readonly detectedMs: ReadonlyMap<string, number>;
  readonly evidence: Evidence;
}

/** What one lane or shard has shown. */
interface Seen {
  readonly part: string | undefined;
  readonly judged: readonly JudgedSignal[];
  readonly alarms: Alarms;
  readonly noticed: readonly number[];
  readonly tie: number;
}

function storyOf(fault: FaultRecord, { from, to, followsFault }: Horizon, seen: Seen): Story {
  const { part, judged, alarms, noticed, tie } = seen;
  const detectedMs = new Map<string, number>();
  const trusted = new Map<string, number>();
  for (const { signal, falseAlarms } of judged) {
    // An alarm that began before the fault was not caused by it, nor is one of a signal that has not settled since an
    // earlier fault.
    const alarm = alarms[signal.name]?.find(
      ({ unsettledAt, beganAt, raisedAt }) => (followsFault ? unsettledAt : beganAt) >= from && raisedAt < to,
    );
    if (alarm === undefined) continue;
    detectedMs.set(signal.name, (alarm.raisedAt - from) / 1e6);
    if (falseAlarms === 0) trusted.set(signal.name, (alarm.raisedAt - from) / 1e6);
  }
  const soonestMs = minOf(trusted.values());
  const first = [...trusted].filter(([, ms]) => ms - soonestMs < tie / 1e6).map(([name]) => name);
  const customer = noticed.find((at) => at >= from && at < to);
  const customerMs = customer === undefined ? undefined : (customer - from) / 1e6;
  return {
    first,
    detectedMs,
    evidence: {
      kind: 'context',
      summary: sentenceOf(fault.id, first, soonestMs, customerMs),
      data: {
        fault: fault.id,
        nemesis: fault.nemesis,
        ...defined({ part }),
        injectedAt: from,
        first,
        firstMs: first.length === 0 ? null : soonestMs,
        customerMs: customerMs ?? null,
        leadMs: first.length === 0 || customerMs === undefined ? null : customerMs - soonestMs,
        detectedMs: Object.fromEntries(judged.map(({ signal }) => [signal.name, detectedMs.get(signal.name) ?? null])),
      },
    },
  };
}

function sentenceOf(
  faultId: string,
  first: readonly string[],
  soonestMs: number,
  customerMs: number | undefined,
): string {
  const seconds = (ms: number): string => `${(ms / 1000).toFixed(2)} s`;
  const customers =
    customerMs === undefined ? 'no customer noticed' : `a customer would have noticed after ${seconds(customerMs)}`;
  if (first.length === 0) return `${faultId} was caught by no signal that is free of false alarms; ${customers}.`;
  const who = first.map((name) => (name === 'up' ? 'up (a node did not answer)' : name)).join(' and ');
  const lead =
    customerMs === undefined
      ? ''
      : customerMs >= soonestMs
        ? `, ${seconds(customerMs - soonestMs)} later`
        : `, ${seconds(soonestMs - customerMs)} earlier`;
  return `${faultId} would have been caught first by ${who}, ${seconds(soonestMs)} after it began${first.length > 1 ? ' (a tie)' : ''}; ${customers}${lead}.`;
}

function tableOf(judged: readonly JudgedSignal[], stories: readonly Story[]): Evidence {
  const rows = judged.map(({ signal, baseline, falseAlarms }) => {
    const detected = stories.filter(({ detectedMs }) => detectedMs.has(signal.name)).length;
    return {
      signal: signal.name,
      mean: baseline.mean,
      deviation: baseline.deviation,
      threshold: thresholdOf(signal, baseline),
      cleanReadings: baseline.readings,
      cleanAlarms: falseAlarms,
      detected,
      missed: stories.length - detected,
      first: stories.filter(({ first }) => first.includes(signal.name)).length,
    };
  });
  const noisy = rows.filter(({ cleanAlarms: alarms }) => alarms > 0).map(({ signal }) => signal);
  return {
    kind: 'context',
    summary: counted`Of ${rows.length} signal[s] ${noisy.length === 0 ? 'none raised an alarm' : `${noisy.length} raised alarms (${noisy.join(', ')})`} while nothing was wrong.`,
    data: { signals: rows },
  };
}
