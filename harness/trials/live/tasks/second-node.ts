/**
 * A role with one node needs a second one for its pauses. Only those trials get it, on a copy of their own, because the
 * user deploys one node. And a control comes first: a role that goes wrong with two nodes and no fault is a singleton.
 */
import { isOpen } from '../../../../checkers/effects/index.ts';
import { InfrastructureError } from '../../../../core/util/infrastructure-error.ts';
import { holdForPoll } from '../../../../nemesis/takeover/index.ts';
import { Halt, type Learned } from '../../../learn/index.ts';
import { questionOnSecondNode } from '../../../plan/index.ts';
import { type Due, entriesOf, waitingIn } from '../../verdict/index.ts';
import { type Attempt, type Outcome, outcomeOf, outcomeOfCrowd, pausePointsOf, type Task } from '../attempt/index.ts';
import { claimOf } from '../record/index.ts';
import { differsOnlyIn, leaveOut, nodeNamesIn } from './bookkeeping.ts';
import { checkAsBefore } from './crowds/index.ts';
import { awaitHorizon } from './horizon.ts';
import type { Lane } from './lane.ts';
import { isServed } from './suspects.ts';

/** Sees to it that the next attempt meets the copy that `due` needs. Returns `false` if there can be none. */
export async function* onFittingCopy(lane: Lane, due: Due): Task<boolean> {
  const { instances, recorder, planner, options, load, experiments } = lane;
  const trial = planner.planned.get(trialOf(lane, due) ?? '');
  const role = trial?.secondNode;
  if (trial === undefined || role === instances.secondNode?.role) return true;
  const isTry = due.is === 'try' || due.is === 'group';
  if (isTry && (options.claim?.(claimOf(trial)) === false || load?.whyNot(trial.name))) return true;

  // What the faults so far have left in this copy would be gone with it.
  if (instances.isOpen && entriesOf(recorder.log, 'tried').length > 0) {
    yield* checkAsBefore(lane, { is: 'as before', isLast: false, isInterim: true });
    yield* awaitHorizon(lane);
  }
  yield 'reset';
  if (role !== undefined && !experiments.has(`second node ${role}`)) {
    experiments.add(`second node ${role}`);
    const why = yield* whyNoSecondNode(lane, role);
    if (why !== undefined) {
      for (const name of waitingIn(recorder.log).filter((one) => planner.planned.get(one)?.secondNode === role))
        recorder.add({ is: 'untried', trial: name, as: { status: 'skipped', isRequired: false, why } });
      return false;
    }
  }
  instances.secondNode = role === undefined ? undefined : { role };
  return true;
}

function trialOf({ recorder }: Lane, due: Due): string | undefined {
  if (due.is === 'try') return due.trial;
  if (due.is === 'group') return due.trials[0];
  if (due.is === 'crowd repeat') return entriesOf(recorder.log, 'crowded')[due.crowd]?.trials[0];
  return 'of' in due ? due.of.trial : undefined;
}

/** Nothing that happens in the control's copy is evidence of the run, so it has a journal of its own. */
async function* whyNoSecondNode(lane: Lane, role: string): Task<string | undefined> {
  const { instances, recorder } = lane;
  recorder.announce({
    name: `second ${role}`,
    text: `${role} claims its work, so it gets a second node for the pauses`,
  });
  const control = { recorder: recorder.aside(), hasRefused: false };
  instances.secondNode = { role, control };
  let [difference, failure]: (string | undefined)[] = [];
  try {
    difference = yield* differenceOfTwo(lane, role);
  } catch (error) {
    if (!(error instanceof InfrastructureError || error instanceof Halt)) throw error;
    // Anything else may be an accident, and must not pass for the sign of a singleton.
    if (control.hasRefused) difference = error.message;
    else failure = error.message;
  }
  yield 'reset';
  instances.secondNode = undefined;
  const [crash] = entriesOf(control.recorder.log, 'crashed');
  const ended = crash && `${crash.node} ends by itself (${crash.crash.exit})`;
  if (crash?.crash.role === role) [difference, failure] = [difference ?? ended, undefined];
  else failure ??= ended ?? (difference ? undefined : entriesOf(control.recorder.log, 'doubt')[0]?.text);
  if (failure !== undefined) {
    const why = `the system did not work with a second one: ${failure}`;
    recorder.ask([questionOnSecondNode(role, why)]);
    return `${role} has one node, and ${why}`;
  }
  return difference && `${role} is a singleton: with two nodes and no fault, ${difference}`;
}

async function* differenceOfTwo(lane: Lane, role: string): Task<string | undefined> {
  const { instances, rehearsed } = lane;
  const { instance } = await instances.open();
  for (const learned of instances.journeys) {
    // A broker hands its messages to the nodes in turn.
    const plain = (yield* differenceIn(lane, learned)) ?? (yield* differenceIn(lane, learned));
    if (plain !== undefined) return plain;
    // A poll that only reads may hand one job to both nodes. By chance, that could stay hidden until a pause.
    const points = pausePointsOf(instance, learned).filter(({ job }) => job.role === role && job.pollMs !== undefined);
    for (const point of points.filter(({ kind }) => kind !== 'commit')) {
      const { plane, clock, nodes, signal } = instance.system;
      const isDue = (request: object): boolean | undefined => instance.seams.isAt(point.seam, request);
      instance.polls.suspend();
      const stop = await holdForPoll({ points: [point], nodes }, isDue, { ...clock, plane }, signal);
      if (stop === undefined) break;
      const slow = yield* differenceIn(lane, learned);
      stop();
      if (slow !== undefined) return slow;
    }
  }
  if (rehearsed === undefined || rehearsed.obstacle !== undefined) return undefined;
  const { judge } = yield* outcomeOfCrowd({
    purpose: 'control',
    hasFaults: false,
    play: (crowd) => crowd.together(rehearsed.size, instances.journeys).then(() => []),
  });
  const { customers, ofAll } = judge();
  const complaint = customers.find(({ customer }) => customer.complaint)?.customer.complaint?.text;
  return complaint ?? [...customers, ...ofAll].find(({ finding }) => isOpen(finding))?.finding?.summary;
}

/** Of one customer. A row may say which node has done its work, and that is no difference. */
async function* differenceIn(lane: Lane, learned: Learned): Task<string | undefined> {
  const context = await lane.instances.open();
  const hasOnlyNames: NonNullable<Attempt['endsEarly']> = (look) =>
    differsOnlyIn(context, look, nodeNamesIn(context, learned, look));
  const endsEarly: Attempt['endsEarly'] = (look) => look.finding?.isFinal === true || hasOnlyNames(look);
  const outcome: Outcome = yield* outcomeOf({ purpose: 'control', learned, retries: false, endsEarly });
  if (isServed(outcome)) return undefined;
  if (outcome.compared.told !== 'success' || !hasOnlyNames(outcome))
    return outcome.finding?.summary ?? `${learned.name} is not served`;
  leaveOut(lane, context, nodeNamesIn(context, learned, outcome), 'it names the node that has done the work');
  return undefined;
}
