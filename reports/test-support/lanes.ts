/** A run of `--nemesis all` in two lanes, and the figures that its report repeats. */
import { availability } from '../../checkers/availability.ts';
import { efficacy } from '../../checkers/efficacy.ts';
import { latency } from '../../checkers/latency.ts';
import { logPattern } from '../../checkers/log-pattern/index.ts';
import { signals } from '../../checkers/signals/index.ts';
import { stats } from '../../checkers/stats.ts';
import { linkOf, stormOver } from '../../checkers/test-support/link-storm.ts';
import type { Coverage } from '../../core/evidence/coverage.ts';
import type { FaultRecord, RunEvidence } from '../../core/evidence/index.ts';
import { historyOf, operation } from './small.ts';

export const checkersOfLane = [efficacy, logPattern, signals, availability, latency, stats];

const second = 1e9;

function faultAt(nemesis: string, at: number, seconds: number): FaultRecord {
  const [startedAt, healedAt] = [at * second, (at + seconds) * second];
  const request = { name: `POST /step-${at}`, to: 'rates', at: startedAt };
  const pause = {
    ...{ node: 'worker-1', role: 'worker', held: request, point: 'call', place: request.name, places: [] },
    ...{ customers: [], hadClaim: true, pausedAt: startedAt, resumedAt: healedAt, work: [] },
    successor: { node: 'worker-2', at: startedAt + second, how: 'took over', request },
    staleWrite: { fate: 'refused' },
  };
  return {
    ...{ id: `${nemesis}-${at}`, nemesis, targets: [`api->store-${nemesis.length}`], startedAt, healedAt },
    proofs: [{ claim: 'it hit', holds: true }],
    facts: nemesis === 'pause-leader' ? pause : {},
  };
}

/** Twenty signals rise a second after the storm has begun, but the last of them at once. The kill has its own. */
function signalsAt(at: number): RunEvidence['signals'] {
  const sample = (link: string, isHigh: boolean) => ({
    ...{ time: at * second, node: 'proxies', name: 'link_error_ratio' },
    ...{ labels: { link }, value: Number(isHigh) },
  });
  return [
    ...Array.from({ length: 20 }, (_, n) => sample(`api->store-${n}`, at >= (n === 19 ? 10 : 11) && at < 18)),
    { time: at * second, node: 'proxies', name: 'takeovers_total', labels: { role: 'worker' }, value: Number(at > 40) },
  ];
}

/** An operation begins every 50 ms. The one that begins at 25 s fails, since its response is lost. */
function laneOf(faults: readonly FaultRecord[], operations: number, own: Partial<RunEvidence> = {}): RunEvidence {
  const calls = Array.from({ length: operations }, (_, n) =>
    operation(n, n * 5e7, n * 5e7 + 2e7 + (n % 7) * 1e6, n === 500 ? 'info' : 'ok', { key: `order-${n}` }),
  );
  // The first trial has taken two faults.
  const entries: Coverage['entries'] = faults.slice(1).map(({ id, nemesis }) => ({
    ...{ name: `${id} of ${operations}`, nemesis, seam: `POST /${id} (api → rates)` },
    ...{ state: 'hit', faults: [id] },
  }));
  const unfit = { name: 'read', nemesis: 'kill', seam: 'GET /rates (api → rates)', faults: [] };
  return {
    ...stormOver([linkOf('api', 'rates', 3)]),
    ...{ workload: 'command', nemeses: [], faults, history: historyOf(...calls) },
    windows: [
      { name: 'clean-before', from: 0, to: 10 * second },
      { name: 'faults', from: 10 * second, to: 60 * second },
    ],
    output: [{ node: 'api', lines: operations / 10, counts: {}, complaints: [] }],
    coverage: { isAll: true, scope: [], entries: [...entries, { ...unfit, state: 'does not apply', why: 'it reads' }] },
    ...own,
  };
}

/** In all, they have 1,900 operations, 190 lines of logs, and 15 faults, of which 7 are pauses and 3 are kills. */
export const firstLane = (): RunEvidence =>
  laneOf(
    [
      ...[22, 25.005, 28].map((at) => faultAt('lost-response', at, 0.002)),
      ...stormOver([]).faults,
      faultAt('pause-leader', 30, 4),
      faultAt('kill', 40, 2),
      faultAt('double-click', 50.035, 0.002),
    ],
    1200,
    { signals: Array.from({ length: 120 }, (_, at) => signalsAt(at / 2)).flat() },
  );

/** Another node takes over a second after each pause has begun. */
const takeoversAt = (at: number): RunEvidence['signals'][number] => ({
  ...{ time: at * second, node: 'proxies', name: 'takeovers_total', labels: { role: 'worker' } },
  value: pausesOfSecondLane.filter((began) => at >= began + 1).length,
});

const pausesOfSecondLane = [15, 18, 21, 24, 27, 33];

export const secondLane = (): RunEvidence =>
  laneOf(
    [faultAt('kill', 11, 1), faultAt('kill', 13, 1), ...pausesOfSecondLane.map((at) => faultAt('pause-leader', at, 2))],
    700,
    { signals: Array.from({ length: 70 }, (_, at) => takeoversAt(at / 2)) },
  );

/** Each number that a report gives for the same thing. A consistent one has one for each. */
export function repeatedFigures(page: string): Readonly<Record<string, readonly number[]>> {
  const text = page
    .replace(/<(script|style|svg)\b.*?<\/\1>/gs, '')
    .replace(/<\/?span[^>]*>/g, '')
    .replace(/<[^>]*>/g, ' ')
    // A fault's own figures, and those of an outage.
    .replace(/\d+ operations? (?:was|were) due/g, '')
    .replace(/Doesn&#39;t apply \([^)]*\)/g, '');
  const all = (...patterns: readonly RegExp[]): readonly number[] => [
    ...new Set(patterns.flatMap((one) => [...text.matchAll(one)].map(([, n = '']) => Number(n.replaceAll(',', ''))))),
  ];
  return {
    faults: all(/(\d+(?:,\d{3})*) faults/g, /[:,] faults (\d+(?:,\d{3})*)/g),
    pauses: all(/(\d+) pauses/g, /(\d+) × pause-leader/g),
    kills: all(/(\d+) × kill/g),
    operations: all(/(\d+(?:,\d{3})*) operations/g, /Examined: (?:operations|invoked) (\d+(?:,\d{3})*)/g),
    lines: all(/printed (\d+) lines/g, /Examined: lines (\d+(?:,\d{3})*)/g),
  };
}
