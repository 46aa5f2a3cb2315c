/**
 * Brings the customers of one kill or pause to their points at the same moment. Times alone miss that: a script's polls
 * and a busy machine shift them, and a worker that takes its jobs in rounds stands still once the first is held.
 *
 * So each customer waits before the step that causes its request. The one with the longest way goes first, and each
 * other follows once that one has only as far to go as itself.
 */
import { maxOf } from '../../../../../core/util/extremes.ts';
import { msOf } from '../../../../../core/util/nanoseconds.ts';
import { clients } from '../../../../../nemesis/index.ts';
import type { Learned } from '../../../../learn/index.ts';
import type { SeenSeam } from '../../../../plan/index.ts';
import type { Crowd } from './crowd.ts';

/** Customers who start further apart than this keep their order. */
const apartMs = 20;
/** A step is kept back for at most so long, which is within a client's time-out. */
const keptMsMax = 2000;
/** A step needs about so long to store its work. */
const stepMs = 100;
const lookMs = 10;

interface Way {
  /** Its customer comes as this one, from 0. */
  readonly position: number;
  readonly seam: SeenSeam;
  /** Absent: there is no write before which it could wait, so the customer itself comes late. */
  readonly step: SeenSeam | undefined;
  /** Since a worker has taken the step's work up. The wait before that differs by chance, and is the same for all. */
  readonly ms: number;
  readonly go: PromiseWithResolvers<void>;
}

function wayTo(seam: SeenSeam, position: number, { seams }: Learned): Way {
  const writes = seams.filter(({ view }) => view?.mayWrite === true);
  const step = writes.findLast(({ from, atMs }) => from === clients && atMs < seam.atMs);
  const answeredAt = (step ?? seams[0])?.record?.endedAt ?? 0;
  const takenUp = writes.find(({ view }) => (view?.receivedAt ?? 0) > answeredAt) ?? seam;
  return { position, seam, step, ms: Math.max(0, seam.atMs - takenUp.atMs), go: Promise.withResolvers() };
}

/** `seams`: the latest first. `count`: how many customers come, with bystanders. Resolves when all have ended. */
export async function lineUp(crowd: Crowd, learned: Learned, seams: readonly SeenSeam[], count: number): Promise<void> {
  const { owners } = crowd;
  const { plane, clock, signal } = crowd.instance.system;
  const ways = seams.map((seam, position) => wayTo(seam, position, learned));
  const waitingSince = new Map<Way, number>();
  const removeRule = plane.addRule({
    id: 'line-up',
    decide(request) {
      const way = ways.find(({ step, position }) => step && owners.isAt(request, step, learned, position));
      if (way === undefined) return undefined;
      waitingSince.set(way, clock.now());
      return { label: 'lined-up', does: 'hold', until: Promise.race([way.go.promise, clock.sleep(keptMsMax)]) };
    },
  });
  const visits: Promise<unknown>[] = [];
  let hasAnyEnded = false;
  const arrive = (): Promise<void> => {
    const visit = crowd.arrive(learned);
    visits.push(visit);
    // Its error is thrown below.
    void visit.catch(() => undefined).then(() => (hasAnyEnded = true));
    return clock.sleep(apartMs, signal);
  };
  const until = async (isDue: () => boolean): Promise<void> => {
    while (!isDue() && !hasAnyEnded) await clock.sleep(lookMs, signal);
  };
  const untilWaiting = (some: readonly Way[], patienceMs: number): Promise<void> =>
    until(
      () =>
        some.every((way) => waitingSince.has(way)) ||
        waitingSince.values().some((at) => msOf(clock.now() - at) > patienceMs),
    );

  try {
    const kept = ways.filter(({ step }) => step !== undefined);
    const ofLaterSteps = kept.filter(({ step }) => step !== learned.seams[0]);
    const stepsMs = ofLaterSteps.map(({ step }) => step?.atMs ?? 0);
    for (const [at, ms] of stepsMs.entries()) await clock.sleep((stepsMs[at - 1] ?? ms) - ms, signal).then(arrive);
    await untilWaiting(ofLaterSteps, keptMsMax / 3);
    while (visits.length < kept.length) await arrive();
    await untilWaiting(kept, keptMsMax / 2);

    const [first, ...others] = ways.toSorted((a, b) => b.ms - a.ms) as [Way, ...Way[]];
    const hasSent = (seam: SeenSeam): boolean => owners.hasSent(seam, learned, first.position);
    const ahead = learned.seams.filter((seam) => seam.view?.mayWrite === true && !hasSent(seam));
    const setOff = async ({ step, go }: Way): Promise<void> => (step ? go.resolve() : arrive());
    const untilMs = msOf(clock.now()) + keptMsMax;
    await setOff(first);
    for (const way of others) {
      const cues = cuesFor(way, first, ahead);
      await until(() => cues.length === 0 || cues.some(hasSent) || msOf(clock.now()) > untilMs);
      await setOff(way);
    }
    while (visits.length < count) await arrive();
    await Promise.all(visits);
  } finally {
    removeRule();
    for (const { go } of ways) go.resolve();
  }
}

/**
 * The requests of `first` that show it to be only a step ahead. They are several, since some name no customer. Empty:
 * it is that from the start.
 */
function cuesFor({ ms }: Way, first: Way, ahead: readonly SeenSeam[]): readonly SeenSeam[] {
  if (ms + stepMs >= first.ms) return [];
  const lastMs = maxOf(ahead.flatMap(({ atMs }) => (atMs <= first.seam.atMs - ms - stepMs ? atMs : [])));
  return ahead.filter(({ atMs }) => atMs >= lastMs - stepMs);
}
