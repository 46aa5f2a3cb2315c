/** What a run knows of the other parts of its plan while it is under way, and what it tells them. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Rulings } from '../../../../checkers/effects/index.ts';
import type { Exploration } from '../../../../core/evidence/exploration.ts';
import type { RunEvidence } from '../../../../core/evidence/index.ts';
import { judgedIn, withJudged } from '../../../../core/evidence/run.ts';
import { defined } from '../../../../core/util/defined.ts';
import { messageOf } from '../../../../core/util/message-of.ts';
import { msOf } from '../../../../core/util/nanoseconds.ts';
import { commandNameOf, quoted } from '../../../config/index.ts';
import type { JourneySource } from '../../../customers/index.ts';
import { type FoundLines, type Handling, handlingOf } from '../../../learn/index.ts';
import type { ExploreOptions } from '../../../plan/index.ts';
import { knownFileOf, readKnown, readRulings, usualAcceptFile } from '../../../rulings/index.ts';
import type { Judgement, PreparedRun, Run, RunIo } from '../../../runs/index.ts';
import {
  addToJournal,
  changeSince,
  claim,
  currentCommit,
  digestOfCode,
  type Fact,
  folderOfLane,
  isTaken,
  type LaneMessage,
  type Log,
  lessonStoreOf,
  type OtherLanes,
  readEarlier,
  reportsDue,
  restFileIn,
  soakClaim,
  tellerOf,
  type Wiring,
  withDumpedSites,
} from '../../../trials/index.ts';
import { budgetIsUsedUp, deadlineMsOf } from '../budget/index.ts';
import { endJournal, publishSoFar, withFindings } from '../findings/index.ts';
import { invariantsOf } from './invariants.ts';
import { joinLanes, logSoFar } from './lanes.ts';
import { removeLedJobs, sharedLedJobs } from './led-jobs.ts';
import { type Part, readLane } from './part.ts';
import { Phases } from './phases.ts';
import { type Resumed, readResumed, runsToLearnFrom } from './resumed.ts';
import { awaitStormLanes, postStormLanes, type Rehearsed, removeStormLanes } from './storm-lanes.ts';

/** What only the command knows. */
export interface Wishes extends Pick<ExploreOptions, 'lane' | 'claims'> {
  /** From then on the budget counts, in milliseconds since 1970. */
  readonly beganAt?: number | undefined;
  readonly lanes?: OtherLanes | undefined;
  /** The directory of the run that this one continues. */
  readonly resumed?: string | undefined;
  /** It gets the plan as text, and the run ends there. */
  readonly onPlanned?: ((plan: string) => void) | undefined;
  /** It gets what was learned as text, once the system has stopped. Only then is all known that isn't compared. */
  readonly onLearned?: ((text: string) => void) | undefined;
}

type Known = Pick<Wiring['options'], 'change' | 'earlier' | 'rechecking'> &
  Pick<Wiring, 'commit' | 'code' | 'invariants'> & { readonly resumed?: Resumed };

/** The first lane needs the verdicts of the others before its own time is up. */
const headStartMs = 5000;
/** So long after that time, it kills a lane that hangs. The rest of the budget is for the reports. */
const graceMs = 4000;

export class Share {
  readonly wishes: Wishes;
  readonly known: Known;
  readonly rulings: Rulings;
  readonly options: ExploreOptions;
  readonly ports: { readonly areLeftOut: boolean; readonly used: Set<number> };
  readonly handling: Handling;
  /** Once it has begun. */
  run!: Run;
  phases!: Phases;
  others: OtherLanes | undefined;
  tell: (message: LaneMessage) => void = () => undefined;
  /** Absent: it has had no customers, or looks for no lines. */
  findLines?: (judged: Exploration, signal: AbortSignal, leftMs: number) => Promise<readonly FoundLines[]>;
  readonly #io: RunIo;
  readonly #stopping: AbortController;
  #claims: string | undefined;
  /** The shard whose trials it makes, if the shards don't share out whole tests. */
  #shard: ExploreOptions['shard'];
  #state: 'learning' | 'planned' | 'over' = 'learning';
  #isDone = false;

  /** Throws a `UsageError` before anything starts. */
  static async open(prepared: PreparedRun, wishes: Wishes, io: RunIo, stopping: AbortController): Promise<Share> {
    const { config, secrets } = prepared;
    const { acceptFile = usualAcceptFile, runsDirectory, changed, since, recheck } = config;
    const handling = handlingOf(prepared);
    // A mistake in the known file would otherwise show only after the whole load.
    readKnown(knownFileOf(acceptFile));
    const rulings = readRulings(acceptFile, secrets);
    const { invariants, digest } = invariantsOf(prepared);
    const ofFiles = wishes.lane ? undefined : await digestOfCode([acceptFile, knownFileOf(acceptFile)]);
    // A trial that has passed says nothing of a query that was added since, whether git tracks it or not.
    const code = digest === undefined ? ofFiles : `${ofFiles} ${digest}`;
    const resumed = wishes.resumed
      ? await readResumed(wishes.resumed, prepared, { rulings, acceptFile, code })
      : undefined;
    const known = defined({
      change: changed === undefined ? undefined : await changeSince(changed, runsDirectory),
      earlier: since === undefined ? undefined : await readEarlier(since),
      rechecking: recheck && { earlier: await readEarlier(recheck.run), ids: recheck.ids },
      resumed,
      code,
      invariants,
      commit: await currentCommit(),
    });
    const { allowWrites, crashPoints, killStores, compareLibraries } = config;
    // A load has narrowed its plan before the scheduler gets it.
    const { only = [], skip = [], shard }: Partial<typeof config> = config.isExploration ? config : {};
    const options = {
      ...{ only, skip, shard, changed, acceptFile, ages: handling.ages },
      ...{ allowWrites, crashPoints, killStores, compareLibraries, lane: wishes.lane, claims: wishes.claims },
    };
    return new Share({ wishes, known, rulings, options, handling }, io, stopping);
  }

  private constructor(
    own: Pick<Share, 'wishes' | 'known' | 'rulings' | 'options' | 'handling'>,
    io: RunIo,
    stopping: AbortController,
  ) {
    this.wishes = own.wishes;
    this.known = own.known;
    this.rulings = own.rulings;
    this.options = own.options;
    this.handling = own.handling;
    this.ports = { areLeftOut: own.wishes.lane !== undefined, used: new Set() };
    this.others = own.wishes.lanes;
    this.#claims = own.wishes.claims;
    this.#io = io;
    this.#stopping = stopping;
  }

  get folderOfLane(): string | undefined {
    return folderOfLane(this.options);
  }

  /** A clause for what is left when the run ends early. */
  get howToGoOn(): string {
    const { claims, changed, lane } = this.options;
    const whole = lane && claims ? path.dirname(claims) : this.run.directory;
    return changed
      ? ''
      : `; continue with: npx harness ${commandNameOf(this.run.config)} --resume ${quoted(path.relative('.', whole))}`;
  }

  stop(why: string): void {
    this.#stopping.abort(new Error(why));
  }

  /** Call it before the system starts. */
  async begin(run: Run): Promise<void> {
    const { config, directory, clock, observer, remarks, secrets } = run;
    const { others, options } = this;
    [this.run, this.phases] = [run, new Phases(run)];
    this.tell = tellerOf(options.lane !== undefined, this.#io, secrets, observer.note);
    if (this.known.resumed?.isOfOtherCode)
      observer.note('the code has changed since the run that this one continues, so all its trials are made again');
    await others?.begin({
      prepared: run,
      directory,
      beganAt: (this.wishes.beganAt ?? Date.now()) - headStartMs,
      usedPorts: this.ports.used,
      shareAt: (claims) => {
        this.#claims = claims;
        for (const what of [soakClaim, ...(this.known.resumed?.done ?? []).map(({ name }) => name)]) this.#claim(what);
      },
      nowMs: () => msOf(clock.now()),
      note: observer.note,
      notice: (text) => remarks.add({ text, preventsValid: false, ...(!others.areAskedFor && { isAside: true }) }),
    });
    // An exploration ends after its present trial, but a storm takes minutes.
    if (!config.isExploration && (config.failFast || options.changed))
      void others?.found.then(() => this.stop('another lane has a finding'));
  }

  /** `shaping`: what learning depends on. */
  wiring(
    shaping: unknown,
    source: JourneySource,
    logOf: () => Log,
  ): Pick<Wiring, 'lessons' | 'done' | 'proofs' | 'commit' | 'code' | 'invariants'> & {
    readonly options: Partial<Wiring['options']>;
  } {
    const { directory, signal, config } = this.run;
    const { options, others } = this;
    this.#shard = source.isOfShard ? undefined : options.shard;
    const { resumed, commit, code, invariants, ...ofChange } = this.known;
    // The first runs show how many trials an exploration would have, which is a fair guess only for a whole plan.
    const isWhole = config.isAll && !config.only && !config.skip && !config.shard && !options.changed && !resumed;
    const lessons = lessonStoreOf({
      options,
      directory,
      shaping,
      signal,
      earlier: () => runsToLearnFrom(directory, options, this.wishes.resumed),
    });
    const isReportDue = reportsDue();
    return {
      ...defined({ commit, code, invariants, done: resumed?.done, proofs: resumed?.proofs }),
      lessons: {
        ...lessons,
        // The first lane chooses the rate by its rehearsal, which so many other lanes would slow down.
        find: async () => {
          if (!config.isExploration && (options.lane?.index ?? 1) > 2) await this.rehearsed(signal);
          return lessons.find();
        },
      },
      options: {
        ...ofChange,
        others,
        offersGuess: config.isExploration ?? Boolean(isWhole),
        claim: (what) => this.#claim(what),
        isTaken: (what) => this.#claims !== undefined && isTaken(this.#claims, options.lane?.index ?? 1, what),
        onDone: () => {
          this.#isDone = true;
        },
        onPause: async () => {
          await this.#rest(signal);
          if (!config.isExploration || options.lane || !isReportDue(logOf(), others?.findings.length ?? 0)) return;
          await publishSoFar(this.run, await logSoFar(logOf(), others?.all ?? [], this.#choice), this.#io);
        },
      },
    };
  }

  /** Resolves with the lanes that have made trials, once all have ended. The run has none afterwards. */
  async end(run: Run, isBroken = false): Promise<readonly Part[]> {
    const { others } = this;
    this.others = undefined;
    if (others === undefined) return [];
    if (others.all.length > 0) this.phases.enter('other lanes');
    // Each lane keeps the budget by itself. If this one has ended without a plan, they have none either.
    const isStopped = run.signal.aborted && messageOf(run.signal.reason) !== budgetIsUsedUp;
    const isOver = this.#state !== 'planned';
    const deadlineMs = deadlineMsOf(run);
    const claims = this.#claims;
    const killAt = deadlineMs && (this.wishes.beganAt ?? Date.parse(run.clock.startedAtIso)) + deadlineMs + graceMs;
    const lanes = await others.join(isBroken || isStopped || isOver, killAt);
    if (claims !== undefined) for (const remove of [removeStormLanes, removeLedJobs]) remove(claims);
    run.seen.leftovers = [...run.seen.leftovers, ...others.leftovers];
    const parts = await Promise.all(lanes.map((lane) => readLane(lane, run.directory)));
    for (const lane of lanes.filter((_, at) => parts[at]?.verdict === undefined))
      run.doubt(`lane ${lane.index} ended without a verdict: ${lane.lastLine()}`);
    this.#claims = undefined;
    return parts;
  }

  /** See `storm-lanes.ts`. It does nothing in a further lane. */
  postStormLanes(decided: Rehearsed): void {
    if (this.#claims !== undefined && this.options.lane === undefined) postStormLanes(this.#claims, decided);
  }

  ledJobs(): ReturnType<typeof sharedLedJobs> {
    return sharedLedJobs(this.#claims, this.options.lane === undefined);
  }

  /** In a further lane: waits until the first has rehearsed. */
  async rehearsed(signal: AbortSignal): Promise<Rehearsed | undefined> {
    return this.#claims === undefined ? undefined : awaitStormLanes(this.#claims, signal);
  }

  markPlanned(): void {
    this.#state = 'planned';
    this.tell({ is: 'planned' });
  }

  /** This lane has ended its trials at a finding, so the others may stop too. */
  markOver(): void {
    this.#state = 'over';
    this.tell({ is: 'over' });
  }

  /** Call it after `end`. */
  async endExploration(): Promise<RunEvidence> {
    const { only, skip, shard, changed } = this.options;
    const isWhole = this.#isDone && only.length + skip.length === 0 && (shard ?? changed) === undefined;
    const ended = { ...(isWhole && { unused: this.rulings.unused() }), phasesMs: this.phases.end() };
    const stopped = { isByUser: this.#io.signal.aborted, howToGoOn: this.howToGoOn };
    const evidence = await endJournal(this.run, ended, this.run.signal.aborted && !this.#isDone ? stopped : undefined);
    const isIdle = !evidence.exploration?.trials.some(
      ({ status, leftOutBy }) => status === 'made' || leftOutBy === 'shard',
    );
    if (isIdle && this.run.config.allowUnknown)
      this.#io.stderr(
        'warning: no trial was run, so nothing was checked; the exit code is 0 only because of --allow-unknown\n',
      );
    return evidence;
  }

  /** With its other parts, and with what the team knows of its findings. */
  async judge(
    run: Run,
    evidence: RunEvidence,
    judgement: Judgement,
    lanes: readonly Part[],
  ): ReturnType<typeof withFindings> {
    const joined = await joinLanes(run, evidence, judgement, lanes, this.#choice);
    const verdict = joined?.verdict ?? judgement.verdict;
    return withFindings(
      run,
      joined?.evidence ?? evidence,
      { ...judgement, verdict },
      this.known.rechecking,
      joined?.violations,
    );
  }

  /** Call it after `judge`. Only the user or the budget stops it, and not what has ended the trials. */
  async withDumpedLines(run: Run, evidence: RunEvidence): Promise<RunEvidence> {
    const judged = judgedIn(evidence);
    const spentMs = Date.now() - (this.wishes.beganAt ?? Date.parse(run.clock.startedAtIso));
    const leftMs = (deadlineMsOf(run) ?? Number.POSITIVE_INFINITY) - spentMs;
    const found = (judged && (await this.findLines?.(judged, this.#io.signal, leftMs))) ?? [];
    if (judged === undefined || found.length === 0) return evidence;
    const entries = found.map((one) => ({ ...one, is: 'dumped' as const, atMs: msOf(run.clock.now()) }));
    addToJournal(run, entries);
    return withJudged(evidence, { ...judged, journeys: withDumpedSites(judged.journeys, entries) });
  }

  get #choice(): Fact<'joined'>['choice'] {
    return { only: this.options.only, skip: this.options.skip, shard: this.#shard };
  }

  #claim(what: string): boolean {
    return this.#claims === undefined || claim(this.#claims, this.options.lane?.index ?? 1, what);
  }

  async #rest(signal: AbortSignal): Promise<void> {
    const { claims } = this.options;
    if (claims === undefined || !existsSync(restFileIn(claims))) return;
    this.tell({ is: 'resting' });
    while (existsSync(restFileIn(claims))) await sleep(200, undefined, { signal });
  }
}
