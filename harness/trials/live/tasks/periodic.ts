/**
 * Plans a trial for each periodic job as soon as the run has seen it. The trial of a slow job begins just before the
 * job is due, and ends after its failure. Whether the job comes again shows beside the next trials.
 */
import { wouldBeInvalid } from '../../../../core/evidence/exploration.ts';
import { defaults } from '../../../config/index.ts';
import {
  gating,
  isNamed,
  jobError,
  namesJobTrial,
  onlyFramesTransaction,
  type PlannedTrial,
  promptJobMs,
  trialOfJob,
  withPartsOfNames,
} from '../../../plan/index.ts';
import { requestName } from '../../../workloads/index.ts';
import { type Due, entriesOf, standingIn, timersMsIn } from '../../verdict/index.ts';
import { type AttemptContext, type Outcome, type Task, type TrialAttempt, waitUntil } from '../attempt/index.ts';
import type { Lane } from './lane.ts';
import { makeAndProbe } from './suspects.ts';

const signaturesOfCustomers = ({ instance, journeys }: AttemptContext): ReadonlySet<string> =>
  new Set(
    journeys
      .flatMap(({ seams }) => seams)
      .flatMap(({ record, isPoll }) =>
        record && !isPoll ? instance.system.settler.activity.background.signatureOf(record) : [],
      ),
  );

/** Of those that this copy has shown so far. */
export function jobTrialsOf(context: AttemptContext, withDoubted = false): readonly PlannedTrial[] {
  const { instance, journeys } = context;
  const { state } = instance.system;
  const journey = journeys.find(({ race, ofDecline }) => (race ?? ofDecline) === undefined);
  const ofCustomers = signaturesOfCustomers(context);
  const trials = instance.periods.jobs(withDoubted).flatMap(({ record, ...job }) => {
    const [from, to, request] = [instance.roleOf(record.from), instance.roleOf(record.to), requestName(record)];
    const isOfService = instance.nodesOf(from) > 0 && !state.stores.includes(from);
    if (!journey || !isOfService || ofCustomers.has(job.signature) || onlyFramesTransaction(request)) return [];
    return trialOfJob(journey.name, { from, to, request, ...(record.shape && { shape: record.shape }) }, job);
  });
  return [...new Map(trials.map((trial) => [trial.name, trial])).values()];
}

/** Such a run may end before a further round settles a period in doubt, so it takes that for a job's. */
const mayNotWait = ({ change, only, budgetMs }: Pick<Lane['options'], 'change' | 'only' | 'budgetMs'>): boolean =>
  (change ?? budgetMs) !== undefined || only.length > 0;

/** Shards don't see the same jobs, so the first has them all. */
export const ownJobTrials = ({ options }: Lane, context: AttemptContext): readonly PlannedTrial[] =>
  (options.shard?.index ?? 1) === 1 ? jobTrialsOf(context, mayNotWait(options)) : [];

/** A run that repeats one such trial is too short to have seen a slow job. */
export async function awaitNamedJobs({ options, load, recorder }: Lane, context: AttemptContext): Promise<void> {
  const only = (load?.namedTrials ?? options.only).filter(namesJobTrial);
  const areSeen = (): boolean => {
    const trials = jobTrialsOf(context);
    return withPartsOfNames({ only, skip: [] }, trials).only.every((text) => trials.some((one) => isNamed(one, text)));
  };
  if (only.length === 0 || areSeen()) return;
  const text = `waiting for the periodic job of ${only.join(', ')} to come twice`;
  recorder.announce({ name: text, text });
  await waitUntil(context.instance, areSeen, 2 * defaults.timersMs);
}

/** Then the run fails, whatever the jobs do. */
const hasFinding = ({ options, recorder }: Lane): boolean =>
  options.others?.haveFound ||
  standingIn(recorder.log).some(({ ending, trial }) => wouldBeInvalid(ending) && !options.isKnown?.(ending, trial));

const isOutOfTime = ({ recorder }: Lane): boolean => entriesOf(recorder.log, 'end of trials').at(-1)?.why !== undefined;

interface Failed {
  readonly attempt: TrialAttempt;
  readonly context: AttemptContext;
  readonly stateOf: NonNullable<Outcome['jobState']>;
}

export class PeriodicJobs {
  readonly #lane: Lane;
  /** The slow jobs that have not come again since their failure. */
  #failed: Failed[] = [];
  /** The trials whose job has not come. An earlier fault may have stopped it, so they get a fresh copy in the end. */
  readonly #missed: TrialAttempt[] = [];
  #context: AttemptContext | undefined;

  constructor(lane: Lane) {
    this.#lane = lane;
  }

  /** Call it between two tasks. */
  async look(): Promise<void> {
    const lane = this.#lane;
    const { instances, planner, recorder, load } = lane;
    this.#context = instances.isOpen ? await instances.open() : undefined;
    this.#failed = this.#failed.filter((one) => this.#stateOf(one) !== 'back');
    // What only a second node sends is no job of the user's system.
    if (this.#context === undefined || instances.secondNode !== undefined || isOutOfTime(lane)) return;
    const seen = ownJobTrials(lane, this.#context).filter(({ name }) => !planner.planned.has(name));
    if (seen.length === 0) return;
    const trials = load === undefined ? seen : (load.planJobs?.(this.#context, mayNotWait(lane.options)) ?? []);
    planner.add(entriesOf(recorder.log, 'learned')[0]?.change ? gating(trials, () => undefined) : trials);
  }

  /** See `Policy`. */
  readonly dueInMs = (trial: string): number | undefined => {
    const { job } = this.#lane.planner.planned.get(trial) ?? {};
    if (job === undefined || job.everyMs <= promptJobMs) return undefined;
    return this.#context?.instance.periods.dueInMs(job) ?? job.everyMs;
  };

  async note(attempt: TrialAttempt, { jobState: stateOf, isNoJob }: Outcome): Promise<void> {
    const { instances } = this.#lane;
    if (isNoJob && attempt.purpose === 'trial' && instances.options.canReset) this.#missed.push(attempt);
    if (stateOf && instances.isOpen) this.#failed.push({ attempt, stateOf, context: await instances.open() });
  }

  #stateOf({ context, stateOf }: Failed): ReturnType<Failed['stateOf']> {
    return context.instance === this.#context?.instance ? stateOf() : 'cut off';
  }

  /** Returns whether it has made an attempt or waited, after which something else may be due. */
  async *before(due: Due | undefined): Task<boolean> {
    const { recorder } = this.#lane;
    if (entriesOf(recorder.log, 'end of trials').at(-1)?.isLast) return false;
    if (due === undefined && this.#lane.options.failFast && hasFinding(this.#lane)) return false;
    // If a sweeper has stopped, the losses of other trials would last, and be confirmed as theirs.
    const isFinal = due === undefined || ['shared wait', 'repair', 'confirmation'].includes(due.is);
    const isStopped = (one: Failed): boolean => this.#stateOf(one) === 'stopped';
    if (isFinal && this.#context !== undefined) {
      const isClear = (): boolean => this.#failed.every((one) => this.#stateOf(one) !== 'awaited');
      const { instance } = this.#context;
      await recorder.timesheet.during('horizon', () => waitUntil(instance, isClear), 'waiting for a periodic job');
    }
    // After the last trial, no kill is to come.
    const isOver = due === undefined || (due.is === 'end of trials' && due.why === undefined);
    const failed =
      this.#failed.find(isStopped) ?? this.#failed.find((one) => isOver && this.#stateOf(one) === 'cut off');
    if (failed === undefined)
      return (
        due === undefined &&
        !isOutOfTime(this.#lane) &&
        ((await this.#awaitSecondRounds()) || (yield* this.#tryMissed()))
      );
    this.#failed = this.#failed.filter((one) => one !== failed);
    yield* this.#repeat(failed.attempt, isStopped(failed));
    return true;
  }

  /** Once, at the end of a whole plan that has found nothing. Resolves with whether it has waited. */
  async #awaitSecondRounds(): Promise<boolean> {
    const { options, load, recorder, experiments } = this.#lane;
    const [context, { log }] = [this.#context, recorder];
    const isChosen = load?.isChosen(jobError, jobError.name) ?? options.only.length === 0;
    const isWhole = isChosen && (options.lane ?? options.change) === undefined;
    if (context === undefined || !isWhole || hasFinding(this.#lane) || experiments.has('second rounds')) return false;
    experiments.add('second rounds');
    const { instance } = context;
    const [ofCustomers, everyMsMax] = [signaturesOfCustomers(context), timersMsIn(log)];
    const isClear = (): boolean => instance.periods.unsureForMs(ofCustomers, everyMsMax) === 0;
    const wait = (): Promise<void> => waitUntil(instance, isClear, Math.min(2 * everyMsMax, context.timeLeftMs() / 2));
    await recorder.timesheet.during('horizon', wait, 'waiting for a periodic job');
    return true;
  }

  async *#tryMissed(): Task<boolean> {
    const first = this.#missed.shift();
    if (first === undefined) return false;
    yield 'reset';
    const { missed } = yield* makeAndProbe(this.#lane, { ...first, mode: 'watched' });
    // This replaces the entry by which it was left out.
    if (missed === undefined)
      this.#lane.recorder.add({ is: 'untried', trial: first.trial.name, as: { status: 'made' } });
    return true;
  }

  /** `hasStopped`: another trial may have stopped it, so this one must do that alone. */
  async *#repeat(first: TrialAttempt, hasStopped: boolean): Task {
    const lane = this.#lane;
    const { name } = first.trial;
    if (hasStopped && lane.instances.options.canReset) yield 'reset';
    const isWatched = hasStopped || first.purpose === 'repetition';
    const attempt: TrialAttempt = { ...first, purpose: 'repetition', ...(isWatched && { mode: 'watched' }) };
    const outcome = yield* makeAndProbe(lane, attempt);
    await this.note(attempt, outcome);
    if (hasStopped && outcome.finding === undefined)
      lane.recorder.doubt(`the job of ${name} did not come again, but its failure alone has not stopped it`, [name]);
    else if (outcome.missed !== undefined)
      lane.recorder.doubt(`a node ended soon after ${name}, and its repetition has missed: ${outcome.missed}`, [name]);
  }
}
