/**
 * The one loop of a run. `next` reads from the log what is due, and the task for that asks for attempts and
 * resets, one at a time. Only `perform` makes them, so no attempt ever begins inside another. Runs that learn a
 * baseline or a race are no attempts: nothing judges them.
 */
import assert from 'node:assert';
import { describeUnread } from '../../../learn/index.ts';
import { lastLookAfterMs } from '../../../runs/index.ts';
import { next } from '../../verdict/index.ts';
import {
  type Action,
  type CrowdOutcome,
  type Instances,
  makeAttempt,
  makeCrowd,
  type Outcome,
  seePeriod,
  type Task,
} from '../attempt/index.ts';
import { learnAndPlan } from './begin.ts';
import { makeCheck } from './checks.ts';
import { recordUnrepeated, rehearseAndPlan } from './crowds/index.ts';
import type { ExplorerOptions, Lane, Repeat } from './lane.ts';
import { limitsOf } from './limits.ts';
import type { Load } from './load.ts';
import { PeriodicJobs } from './periodic.ts';
import { Planner } from './planner.ts';
import { Races } from './races.ts';
import { shareWait } from './repairs.ts';
import { recordRepeats } from './repeats.ts';
import { onFittingCopy } from './second-node.ts';
import { Tries } from './tries.ts';
import { Unserved } from './unserved.ts';

/** Closes the system in the end, whatever has happened. */
export async function exploreLane(
  instances: Instances,
  options: ExplorerOptions,
  repeat: Repeat,
  load?: Load,
): Promise<void> {
  const { recorder, source, rulings } = instances.options;
  const planner = new Planner(recorder, source.isOfShard ? { ...options, shard: undefined } : options, rulings);
  const lane: Lane = {
    options,
    instances,
    recorder,
    planner,
    load,
    experiments: new Set(),
    unserved: new Unserved(),
    repeat,
    suspects: [],
    startMs: 0,
  };
  try {
    await learnAndPlan(lane);
    await runTask(lane, recordRepeats(lane));
    if (load !== undefined) await runTask(lane, rehearseAndPlan(lane, load));
    await doWhatIsDue(lane);
    options.onDone?.();
  } finally {
    recordUnrepeated(lane);
    await instances.close().finally(() => {
      const { remarks, questions } = describeUnread(instances.unread, instances.journeys);
      recorder.remark(remarks);
      recorder.ask(questions);
    });
  }
}

async function doWhatIsDue(lane: Lane): Promise<void> {
  const { options, instances, recorder } = lane;
  const races = new Races(lane);
  const jobs = new PeriodicJobs(lane);
  const tries = new Tries(lane, races, jobs, (await instances.open()).instance.nodesOf);
  const policy = { ...options, budgetMs: limitsOf(options).budgetMs, lastLookMs: lastLookAfterMs };
  let lanes = 1;
  for (;;) {
    // Also once the others have ended, since a change of the order would cost a horizon.
    lanes = Math.max(lanes, options.others?.count ?? 1);
    await jobs.look();
    const place = {
      lane: options.lane?.index ?? 1,
      hasCompany: lanes > 1,
      hasThird: lanes > 2,
      pace: { lanes: Math.max(lanes, options.lane?.of ?? 1), startMs: lane.startMs },
      isScreened: (trial: string) => options.isTaken?.(trial) === true,
      isOwn: (trial: string) => tries.isOwn(trial),
    };
    if (lane.load !== undefined) tries.leaveOutTaken();
    tries.leaveRestToOthers(place);
    const due = next(recorder.log, {
      ...policy,
      jobDueInMs: jobs.dueInMs,
      isInvalidElsewhere: options.others?.haveFound === true,
      place,
    });
    if (await runTask(lane, jobs.before(due))) continue;
    if (due === undefined) return;
    if (!(await runTask(lane, onFittingCopy(lane, due)))) continue;
    const entries = recorder.log.length;
    // The time between two tasks belongs to neither.
    recorder.timesheet.take();
    if (due.is === 'end of trials') tries.end(due);
    else if (due.is === 'shared wait') await runTask(lane, shareWait(lane));
    else if (due.is === 'group') await runTask(lane, tries.screen(due));
    else await runTask(lane, due.is === 'try' ? tries.make(due) : makeCheck(lane, races, due));
    const isRecorded = recorder.log.slice(entries).some(({ is }) => is !== 'attempted');
    assert(isRecorded, `${JSON.stringify(due)} has left no entry, and would be due for ever`);
    if (instances.isOpen) seePeriod(await instances.open());
    await options.onPause?.();
  }
}

/** Performs each action that the task asks for, and hands it the outcome or the error. */
async function runTask<Result>(lane: Lane, task: Task<Result>): Promise<Result> {
  let asked = await task.next();
  while (!asked.done)
    asked = await perform(lane, asked.value).then(
      (outcome) => task.next(outcome),
      (error: unknown) => task.throw(error),
    );
  return asked.value;
}

async function perform(lane: Lane, action: Action): Promise<Outcome | CrowdOutcome | undefined> {
  const { instances, recorder } = lane;
  if (action !== 'reset' && 'play' in action)
    return recorder.timesheet.during('other', () => makeCrowd(instances, action), action.purpose);
  if (action !== 'reset')
    return recorder.timesheet.during(
      action.trial ? 'other' : 'control',
      () => makeAttempt(instances, action),
      action.purpose,
    );
  lane.suspects = [];
  await lane.unserved.beforeReset(lane);
  recorder.add({ is: 'timers ended', endedMs: recorder.nowMs, isReset: true });
  await instances.close();
  return undefined;
}
