/**
 * A fence keeps the data right while two nodes lead. But the old leader may keep its successor's lease alive, so that
 * nothing takes over if the successor dies. So after a refused stale write or an election, more customers come, and
 * show whether the old leader goes on.
 */
import type { TrafficRecord } from '../../../../core/evidence/index.ts';
import { hasFailed } from '../../../../core/evidence/storm.ts';
import { type TakeoverFacts, wasStopped } from '../../../../core/evidence/takeover.ts';
import { isRefusal } from '../../../../core/evidence/traffic.ts';
import { msOf } from '../../../../core/util/nanoseconds.ts';
import { isClaimed, isLike, type Job } from '../../../../nemesis/takeover/index.ts';
import type { Instance, Learned } from '../../../learn/index.ts';
import { isTableOf, objectsOf } from '../../../plan/index.ts';
import { type Attempt, type Crowd, type Outcome, outcomeOfCrowd, type Task } from '../attempt/index.ts';
import type { Lane } from './lane.ts';

/** A sound leader notices at its next renewal, which comes several times in each lease. */
const noticeMs = 10_000;
const least = { refusals: 3, renewals: 3 };
/** The successor may be quicker for a whole round. */
const quietRounds = 2;
/** The customers of a round may have ended before their work has. */
const workMs = 1500;

/** Resolves with the outcome as a finding, if the old leader of its pause doesn't step down. */
export async function* watchFormerLeader(lane: Lane, attempt: Attempt, outcome: Outcome): Task<Outcome | undefined> {
  const { load, rehearsed, experiments } = lane;
  const { facts } = outcome.takeover ?? {};
  const point = load?.pauseOf(attempt.trial?.name ?? '')?.point;
  if (!load || !rehearsed || !point || facts?.successor?.how !== 'took over' || !facts.hadClaim) return undefined;
  const { job } = point;
  const isFencedOut = wasStopped(facts.staleWrite.fate);
  const hasFixtures = rehearsed.obstacle?.hasFixtures === true;
  const mayShowRefusals =
    isFencedOut && job.requests.some(({ does, isShared, isClaim }) => does === 'write' && !isShared && !isClaim);
  const ask = (why: string): undefined => {
    const name = `${job.role} steps down`;
    const text = `whether an old leader of ${job.role} steps down is untested, because ${why}`;
    if (!lane.instances.options.rulings.isIgnored(name)) lane.recorder.ask([{ name, text }]);
  };
  if (hasFixtures || !(mayShowRefusals || facts.hadLed)) {
    // Workers that compete for each job have no leader.
    const mayHaveLed = facts.hadLed || (isFencedOut && !isClaimed(point));
    const why = hasFixtures ? 'customers with fixtures come one at a time' : 'its job writes nothing but its claim';
    return mayHaveLed ? ask(why) : undefined;
  }
  const subject = `stepping down ${facts.job} ${mayShowRefusals}`;
  if (attempt.purpose === 'trial' && experiments.has(subject)) return undefined;
  experiments.add(subject).add(`stepping down ${facts.job} false`);
  const { instance, oracle } = await lane.instances.open();
  const former = new FormerLeader(instance, attempt.learned, job, facts);
  const play = (crowd: Crowd): Promise<[]> =>
    former.watch(() => crowd.together(rehearsed.size, [attempt.learned]), load.recoverWithinMs).then(() => []);
  yield* outcomeOfCrowd({ purpose: 'control', hasFaults: false, play });
  if (!former.goesOn)
    return former.isBesideSuccessor
      ? ask('it still works beside its successor, but no refusal shows that it could know better')
      : undefined;
  const seen = { ...outcome.seen, formerLeader: former.inWords };
  const { isEarly: _, ...final } = outcome;
  return { ...final, seen, finding: oracle.assess(seen).finding };
}

const isInVain = (record: TrafficRecord): boolean => isRefusal(record) || record.effect === 'none';

class FormerLeader {
  readonly #instance: Instance;
  readonly #job: Job;
  readonly #facts: TakeoverFacts;
  /** The names of the requests that are in vain without faults too. */
  readonly #usuallyInVain: readonly string[];
  /** Workers without a leader lose claims all the time, so those only show that it still tries. */
  #lostClaims = 0;
  #refusals = 0;
  #refusedAfterMs = 0;
  #renewals = 0;
  /** A worker whose job was taken over gets others. And a leader may be elected again. */
  #isAccepted = false;
  /** The nodes that have sent a request of the job in the latest round. */
  readonly #atWork = new Set<string>();

  constructor(instance: Instance, { seams }: Learned, job: Job, facts: TakeoverFacts) {
    this.#instance = instance;
    this.#job = job;
    this.#facts = facts;
    this.#usuallyInVain = seams.flatMap(({ record }) => (record && isInVain(record) ? (record.name ?? []) : []));
  }

  get goesOn(): boolean {
    const { pausedAt, resumedAt, lease } = this.#facts;
    // If the harness has cut the lease short, the node may rightly believe in it until it asks again.
    const couldKnow = lease?.endedBy === undefined || this.#renewals >= least.renewals;
    const isLong = this.#refusedAfterMs > Math.max(noticeMs, msOf(resumedAt - pausedAt));
    return couldKnow && isLong && this.#refusals >= least.refusals && !this.#isAccepted;
  }

  /** Before the pause, only one node did this work at a time. */
  get isBesideSuccessor(): boolean {
    return this.#facts.hadLed === true && this.#atWork.has(this.#facts.node) && this.#atWork.size > 1;
  }

  get inWords(): string {
    const seconds = Math.floor(this.#refusedAfterMs / 1000);
    return `the old leader of ${this.#job.role} doesn't step down: ${seconds} s after it has woken, its writes are still refused (${this.#refusals} times)`;
  }

  /** Sends one round of customers after another, for as long as it keeps trying in vain, or beside its successor. */
  async watch(round: () => Promise<unknown>, limitMs: number): Promise<void> {
    const { plane, clock, settler, signal } = this.#instance.system;
    const stop = plane.onTraffic((record) => this.#note(record));
    const beganAt = clock.now();
    try {
      for (let spareRounds = quietRounds; spareRounds > 0 && !this.goesOn; spareRounds -= 1) {
        const before = this.#refusals + this.#lostClaims;
        this.#atWork.clear();
        await round();
        await settler.activity.untilQuiet(workMs, signal);
        if (signal.aborted || msOf(clock.now() - beganAt) > limitMs) return;
        if (this.#isAccepted && !this.isBesideSuccessor) return;
        if (this.#refusals + this.#lostClaims > before || this.isBesideSuccessor) spareRounds = quietRounds + 1;
      }
    } finally {
      stop();
    }
  }

  #note(record: TrafficRecord): void {
    const { node, resumedAt, lease } = this.#facts;
    const { from, to, name = '', receivedAt } = record;
    if (this.#instance.roleOf(from) !== this.#job.role || hasFailed(record)) return;
    const like = this.#job.requests.filter((one) => isLike(one, this.#instance.roleOf(to), record));
    if (like.some(({ does, isShared }) => does !== 'commit' && !isShared)) this.#atWork.add(from);
    if (from !== node) return;
    const namesLease = (object: string): boolean =>
      lease?.names.some((one) => [one, one.replace(/\.\w+$/, '')].some((table) => isTableOf(object, table))) === true;
    if (like.length === 0 && objectsOf({ name }).some(namesLease)) this.#renewals += 1;
    if (!like.some(({ does, isShared }) => does === 'write' && !isShared) || this.#usuallyInVain.includes(name)) return;
    if (like.some(({ isClaim }) => isClaim)) this.#lostClaims += Number(isInVain(record));
    else if (!isInVain(record)) this.#isAccepted = true;
    else {
      this.#refusals += 1;
      this.#refusedAfterMs = msOf(receivedAt - resumedAt);
    }
  }
}
