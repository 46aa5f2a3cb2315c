/**
 * Variants of the golden storm: fifty captures a second, two seconds without a response, retries within their budget.
 */

import type { RunEvidence, TrafficRecord } from '../../../core/evidence/index.ts';
import type { RetryStormFacts } from '../../../core/evidence/retries.ts';
import { defined } from '../../../core/util/defined.ts';
import type { Clause } from '../../retries/clauses.ts';
import { longestRecoveryMs } from '../../retries/facts.ts';
import { withoutOperations } from '../evidence.ts';
import {
  budgeted,
  loadTo,
  millisecond,
  movedTo,
  outsideStall,
  type StormPlan,
  second,
  spread,
  stallFrom,
  stallTo,
  storm,
  stormFacts,
  stormTraffic,
} from '../storm.ts';
import type { Golden } from './golden.ts';

/** One operation that failed in the stall gets this many attempts. The others are retried as the budget allows. */
const triedOften = (attempts: number) =>
  storm({
    retry: (attempt, operation) =>
      operation === 601 && attempt < attempts ? 100 * millisecond : budgeted(attempt, operation),
  });

/** Traffic without retries. `withRetries` adds some: requests of the stall, sent again at other times. */
const unretried = stormTraffic({ retry: () => undefined });
const stalled = unretried.filter(({ receivedAt }) => !outsideStall(receivedAt));
const withRetries = (retries: readonly TrafficRecord[], facts: Partial<RetryStormFacts> = {}): RunEvidence => ({
  ...storm({}, facts),
  traffic: [...unretried, ...retries.map((record, at) => ({ ...record, id: unretried.length + at, attempt: 2 }))],
});

/**
 * Twenty retries use up the budget, and twenty more follow after `apart` nanoseconds. The budget counts the last ten
 * seconds.
 */
const twoBursts = (apart: number, secondCaller = 'order-1') =>
  withRetries(
    stalled.slice(0, 40).map((record, at) => ({
      ...movedTo(15 * second + (at % 20) * 20 * millisecond + (at < 20 ? 0 : apart), record),
      from: at < 20 ? 'order-1' : secondCaller,
    })),
    { budgetShare: 0, budgetFloorPerSecond: 2 },
  );

/** Most requests claim to be first attempts, although another layer sent the same operation before. */
const nested = (retry: StormPlan['retry']) =>
  storm({ ...defined({ retry }), record: (_, operation) => (operation % 10 === 0 ? {} : { attempt: 1, round: 0 }) });

/** Long after the storm, there are three times as many operations as before, for twenty seconds. */
const burst = (capacityPerSecond: number): RunEvidence => {
  const run = storm({}, { capacityPerSecond });
  const more = run.traffic
    .filter(({ receivedAt }) => receivedAt >= 40 * second && receivedAt < 60 * second)
    .flatMap((record) =>
      [1, 2].map((copy) => ({ ...record, path: record.path.replace('/o', `/o${copy}-`), fencingToken: copy })),
    );
  return { ...run, traffic: [...run.traffic, ...more] };
};

const limitNs = (longestRecoveryMs(stormFacts) ?? 0) * millisecond;
const backAfter = (wait: number) => storm({ answers: (at) => at < stallFrom || at >= stallTo + wait });

/** After the storm, only every other request gets a response. */
const half = (at: number) => outsideStall(at) && (at < stallFrom || Math.floor(at / (second / 50)) % 2 === 0);
/** After thirty seconds, customers request nothing more until the load ends. */
const quiet = (): RunEvidence => {
  const run = storm({ sends: (at) => at < 30 * second });
  return { ...run, history: withoutOperations(run.history, 30 * second, loadTo - second / 10) };
};

/** Requests that failed together are retried after these waits, nanoseconds. */
const comingBack = (wait: (at: number) => number): RunEvidence => {
  const together = ({ receivedAt }: TrafficRecord) => receivedAt >= stallFrom && receivedAt < stallFrom + second / 2;
  const run = withRetries(
    stalled.filter(together).map((record, at) => ({
      ...record,
      receivedAt: stallFrom + second / 2 + wait(at),
      endedAt: stallFrom + 1.5 * second,
    })),
  );
  return {
    ...run,
    traffic: run.traffic.map((record) =>
      record.attempt === 1 && together(record) ? { ...record, endedAt: stallFrom + second / 2 } : record,
    ),
  };
};

/** The callers sent no requests between the failure and the retries. */
const standingStill = (run: RunEvidence): RunEvidence => ({
  ...run,
  traffic: run.traffic.filter(
    ({ receivedAt }) => receivedAt <= stallFrom + second / 2 || receivedAt >= stallFrom + second / 2 + 50 * millisecond,
  ),
});

export const boundedRetriesGolden: Golden<Clause> = {
  clauses: {
    'D1-attempts': { broken: triedOften(4), legal: { 'as many attempts as are allowed': triedOften(3) } },
    'D2-budget': {
      broken: twoBursts(8 * second),
      legal: {
        'a second burst when the first is no longer counted': twoBursts(10 * second + millisecond),
        'a second burst from another process, which has its own budget': twoBursts(8 * second, 'order-2'),
      },
    },
    'D3-end-to-end': {
      broken: nested((attempt, operation) =>
        attempt < 9 && operation % 10 !== 0 ? spread(operation) : budgeted(attempt, operation),
      ),
      legal: { 'layers that together retry no more than one budget allows': nested(budgeted) },
    },
    'D4-capacity': { broken: burst(100), legal: { 'as many requests as the callee can carry out': burst(149) } },
    'D5-recovery': {
      broken: storm({ sends: (at) => at < stallTo }),
      legal: { 'a recovery that takes as long as the backlog of the pause requires': backAfter(0.9 * limitNs) },
    },
    'D6-metastable': {
      broken: storm({ answers: half, retry: budgeted }),
      follows: ['D5-recovery'],
      legal: { 'goodput that is low because customers request little': quiet() },
    },
    'D7-jitter': {
      broken: comingBack((at) => (50 + (at % 5)) * millisecond),
      legal: {
        'a new random wait for each request': comingBack((at) => (1 + ((at * 7919) % 50)) * millisecond),
        'long waits that differ by a tenth': comingBack((at) => (900 + ((at * 7919) % 200)) * millisecond),
        'a caller that stood still, and then sent everything at once': standingStill(
          comingBack((at) => (50 + (at % 5)) * millisecond),
        ),
      },
    },
  },
  vacuous: {
    'No retry storm was made': { ...storm(), faults: [] },
    'nobody retried': storm({ retry: () => undefined }),
    'goodput did not fall': storm({ answers: () => true }),
    'no clean window': { ...storm(), windows: [] },
    'without a budget it does no harm either': storm(
      {},
      { control: { amplification: 1.5, recovered: true, recoveryMs: 100 } },
    ),
  },
};
