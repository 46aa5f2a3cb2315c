/**
 * Takes signals from the proxies' traffic, and records them like the metrics of nodes. A sample knows only the requests
 * that have ended before it, as a real dashboard would. Each request is only queued; the work is done twice a second.
 */
import { copyLabel, type TrafficRecord } from '../../../../../core/evidence/index.ts';
import { usualSecondsOf } from '../../../../../core/evidence/link-load.ts';
import { proxySignals } from '../../../../../core/evidence/signals.ts';
import type { Run } from '../../../../runs/index.ts';
import type { LinkMeter } from '../link-meter.ts';
import { BackgroundSampler } from './background.ts';
import { linkSamples, storeSamples } from './links.ts';
import { QueueSampler } from './queues.ts';
import { RepeatSampler } from './repeats.ts';

const intervalMs = 500;

/** Goes on after the load, because a backlog has its longest lag when it drains. */
export function sampleProxies(run: Run, meter: LinkMeter): void {
  const { config, target, clock, links, windows, evidence, signals, secrets, seen } = run;
  const isLimited = config.thresholds.some((text) => Object.values(proxySignals).some((name) => text.includes(name)));
  if (target.metricsPath !== undefined && !isLimited) return;

  const firstSecond = Math.ceil(clock.now() / 1e9);
  const background = new BackgroundSampler(meter, seen);
  const repeats = new RepeatSampler(meter.roleOf);
  const queues = new QueueSampler(meter.roleOf, seen);
  const queue: TrafficRecord[] = [];
  const sample = (): void => {
    const time = clock.now();
    const ended = queue.splice(0).filter(({ faults }) => !faults.includes(copyLabel));
    const clean = usualSecondsOf(windows.all);
    const usual = clean ?? { from: firstSecond, to: Math.floor(time / 1e9) };
    const samples = [
      ...linkSamples(ended, time, meter, usual),
      ...storeSamples(ended, time, meter),
      ...repeats.next(ended, time),
      ...queues.next(ended, time),
      ...background.next(ended, time, clean === undefined),
    ];
    for (const one of samples) evidence.keep(() => signals.append(secrets.storedValues(one)));
  };
  const stopListening = links.onTraffic((record) => void queue.push(record));
  const timer = setInterval(sample, intervalMs);
  run.atEnd(() => {
    clearInterval(timer);
    stopListening();
    sample();
  });
}
