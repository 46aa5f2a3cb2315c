/**
 * Guesses the period of a job that has run too seldom for `Periods`, as a sweeper of a minute has in a short run. Such
 * a job shows as a read without a customer that finds nothing. A guess is given up once the job is overdue.
 */
import { maxOf, minOf } from '../../../core/util/extremes.ts';
import { msOf } from '../../../core/util/nanoseconds.ts';
import { clients } from '../../../nemesis/index.ts';
import type { RunningSystem } from './running-system.ts';

interface Poll {
  readonly node: string;
  readonly signature: string;
  /** When its runs began, in nanoseconds. */
  readonly runs: number[];
  wasEmpty: boolean;
}

/** Requests that follow each other more closely belong to one run of a job. */
const roundMs = 1000;
/** A job that has run more often is left to `Periods`. */
const runsMax = 20;
/** The first run of a job also waits for its process to start. */
const lateness = 1.5;
/** These return nothing either, and a single fault can cause a ROLLBACK. */
const onlyFrames = /^(?:BEGIN|START|COMMIT|ROLLBACK|SAVEPOINT|RELEASE|SET)\b/;

export class RarePolls {
  readonly #system: RunningSystem;
  readonly #polls = new Map<string, Poll>();

  constructor(system: RunningSystem) {
    this.#system = system;
    system.plane.onTraffic((record) => {
      const { from: node, name = '', journeys, purpose, receivedAt, isEmpty = false } = record;
      if (journeys !== undefined || node === clients || purpose !== 'work' || onlyFrames.test(name)) return;
      const signature = system.settler.activity.background.signatureOf(record);
      const poll = this.#polls.get(`${node} ${signature}`) ?? { node, signature, runs: [], wasEmpty: false };
      this.#polls.set(`${node} ${signature}`, poll);
      const isNewRun = poll.runs.length === 0 || msOf(receivedAt - (poll.runs.at(-1) ?? 0)) >= roundMs;
      if (isNewRun && poll.runs.length <= runsMax) poll.runs.push(receivedAt);
      poll.wasEmpty ||= isEmpty;
    });
  }

  /** `ofCustomers`: see `Periods`. Longer guesses than `maxMs` don't count. */
  longestMs(ofCustomers: ReadonlySet<string>, maxMs: number): number {
    const polls = [...this.#polls.values()].filter(
      ({ signature, runs, wasEmpty }) => wasEmpty && runs.length <= runsMax && !ofCustomers.has(signature),
    );
    return maxOf([0, ...polls.map((poll) => this.#periodMsOf(poll)).filter((ms) => ms <= maxMs)]);
  }

  /** The time between its runs, or else from the start of its node to its only run. 0: no timer fits. */
  #periodMsOf({ node, runs }: Poll): number {
    const { startedAt, ends, clock } = this.#system;
    const restarts = ends.flatMap((end) => (end.node === node ? end.at : []));
    const times = [startedAt, ...restarts, ...runs, clock.now()].sort((a, b) => a - b);
    const silences = times.slice(1).map((to, at) => ({ from: times[at] ?? to, to, ms: msOf(to - (times[at] ?? to)) }));
    const beforeRuns = silences.filter(({ to }) => runs.includes(to));
    const gaps = beforeRuns.flatMap(({ from, ms }) => (runs.includes(from) ? ms : []));
    const periodMs = gaps.length > 0 ? minOf(gaps) : maxOf(beforeRuns.map(({ ms }) => ms));
    return silences.every(({ ms }) => ms <= lateness * periodMs) ? periodMs : 0;
  }
}
