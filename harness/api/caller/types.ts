/** A started system, as tests see it. See docs/guides/journeys.md. */

import type { Mail } from '../../../core/evidence/mails.ts';
import type { ofLoad, UserConfig } from '../../config/index.ts';
import type {
  Duration,
  Journey,
  JourneyOutcome,
  ServiceAddress,
  StandInEffect,
  StoreReads,
} from '../../workloads/index.ts';

/** Only for the compiler: the names that a target states. */
export interface Naming<Role extends string, Outside extends string> {
  readonly '~names'?: { readonly role: Role; readonly standIn: Outside };
}

type Named<Target> = Target extends Naming<infer Role, infer Outside> ? [Role, Outside] : [string, string];
/** Any string, but with completions for the other members of a union. */
type Open<Name> = string extends Name ? string & {} : Name;

/** A role, or one of its nodes. */
export type RoleOf<Target> = Open<Named<Target>[0]> | `${Named<Target>[0]}-${number}`;
export type StandInOf<Target> = Open<Named<Target>[1]>;

/** Settings that only the command has. */
export const ofCommand = ['repeat', 'keepGoing', 'json'] as const;

/** The options of `run` and `explore` that are no settings. Each is a flag of the same name. */
export const ofSystem = [
  'command',
  'start',
  'prepare',
  'stripeWebhook',
  'test',
  'acceptFile',
  'without',
  'mountAsIs',
  'mayReach',
  'budget',
  'only',
  'skip',
  'ageing',
  'compareLibraries',
  'invariants',
  'readBack',
  'lanes',
  'since',
  'changed',
  'shard',
  'lines',
  'allowWrites',
  'reset',
  'killStores',
  'crashPoints',
] as const satisfies readonly (keyof CommandOptions)[];

/** For `run` and `explore`: a command as the journey, how its system starts, and which trials it gets. */
export interface CommandOptions {
  /** A program and its arguments, as the journey. */
  readonly command?: readonly string[];
  /** For a command without a target: the shell commands that start the application. */
  readonly start?: string | readonly string[];
  /** For a command without a target: runs once for fresh stores, before that application starts. */
  readonly prepare?: string;
  /** For a command without a target: the path at which the application takes Stripe's events. */
  readonly stripeWebhook?: string;
  /** Makes one journey of the command for each of these names, which it gets as `{test}` or `$SEAMPROOF_TEST`. */
  readonly test?: string | readonly string[];
  /** The file of accepted endings. Default: `explore.accepted.yaml`. */
  readonly acceptFile?: string;
  /** For a command without a target: services of the compose file to leave out. */
  readonly without?: readonly string[];
  /** For a command without a target: sources of bind mounts that services get as they are, and may change. */
  readonly mountAsIs?: readonly string[];
  /** For a command without a target, and without network namespaces: what of yours the commands may change. */
  readonly mayReach?: readonly string[];
  /**
   * How long a plan of faults may go on beyond `time`. An exploration fills it with further trials. Default: ten
   * minutes, or no limit without `time`.
   */
  readonly budget?: Duration;
  /** Only trials with this in their name; `*` stands for any text. */
  readonly only?: string | readonly string[];
  /** Skip trials with this in their name. */
  readonly skip?: string | readonly string[];
  /** Ends leases early, and sets timestamps back so that recovery jobs come sooner. Default: on. */
  readonly ageing?: boolean;
  /** Compares all data of well-known job queues and web frameworks. */
  readonly compareLibraries?: boolean;
  /** A file of queries that must return no row. Default: `invariants.sql` beside the compose file. */
  readonly invariants?: string;
  /** For a command: further paths to GET after each trial, with spaces between them. They may have `$SEAMPROOF_ID`. */
  readonly readBack?: string;
  /** Whole copies of the system that run side by side. Default: as many as fill the cores. */
  readonly lanes?: number;
  /** The directory of an earlier run. What is new or has changed since is tried first. */
  readonly since?: string;
  /** A revision of git. It tries what has changed since, and the verdict is only of that. */
  readonly changed?: string;
  /** One part of the trials, such as `'2/4'`. */
  readonly shard?: `${number}/${number}`;
  /** Finds the line of code that sends each request. Default: on. */
  readonly lines?: boolean;
  /** Sets timestamps back also in databases that the run didn't start, as with `attach`. */
  readonly allowWrites?: boolean;
  /** With `attach`: a shell command that gives the system fresh data, after a trial has corrupted its data. */
  readonly reset?: string;
  /** Also kills stores and brokers that the run didn't start, which may lose their data. */
  readonly killStores?: boolean;
  /** On Kubernetes: also kills pods in trials other than those of `kill`. */
  readonly crashPoints?: boolean;
}

/** The settings of `run`, as in `harness.config.ts`, and a command. */
export type RunOptions = Omit<UserConfig, 'target' | (typeof ofCommand)[number]> &
  CommandOptions & { readonly target?: string | URL };
/** The same for `explore`, which only has another default for `nemesis`. */
export type ExploreOptions = RunOptions;
/** The settings of `start`: those of a run, without load and scheduled faults. */
export type StartOptions = Omit<RunOptions, 'target' | keyof CommandOptions | (typeof ofLoad)[number]>;

/** A fault that a test has armed. */
export interface Fault {
  /** Resolves once it has hit a request. Rejects if none comes within the horizon. */
  reached(): Promise<void>;
  /** Rejects if it hit nothing. */
  heal(): Promise<void>;
}

/** A request or response that the proxy holds back, so that a test can force a race. */
export interface HeldRequest extends Fault {
  /** Waits until the request is held, lets it go on, and resolves once it has its response, or after 2 s. */
  release(): Promise<void>;
}

export interface LossOptions {
  /** What the caller gets instead. Default: `reset`. */
  readonly how?: 'reset' | 'close' | 'silence';
}

export interface CrashOptions {
  /** Default: a killed or deployed node starts again at once, and a paused one goes on after 2 s. */
  readonly for?: Duration;
  /** All nodes of its role; in a deploy, one after the other. */
  readonly wholeRole?: boolean;
}

/** What can happen to the request that `Link.on` has chosen. Each resolves once the fault is armed. */
export interface RequestFailures {
  /** The callee never gets the request. */
  loseRequest(options?: LossOptions): Promise<Fault>;
  /** The request takes effect, but the caller never gets the response. */
  loseResponse(options?: LossOptions): Promise<Fault>;
  /** HTTP: 503, or `status`; only 502 and 504 come after the effect. Elsewhere the protocol's own transient error. */
  answerWithError(status?: number): Promise<Fault>;
  /** PostgreSQL and MySQL: the server's error for a deadlock, at a write or a locking read. */
  deadlock(): Promise<Fault>;
  /** HTTP, gRPC, or the acknowledgement of a broker's delivery. */
  deliverTwice(): Promise<Fault>;
  /** Keeps the request, or its response, at the proxy. */
  hold(options?: {
    readonly what?: 'request' | 'response';
    readonly until?: 'released' | 'caller-gives-up';
  }): Promise<HeldRequest>;
  /** After the effect of the request, and before its response. */
  thenKill(node: 'caller' | 'callee', options?: CrashOptions): Promise<Fault>;
  thenPause(node: 'caller' | 'callee', options?: CrashOptions): Promise<Fault>;
  /**
   * The node gets its stop signal, and the response if it then idles for 300 ms. Once it has ended, it starts again.
   */
  thenDeploy(node: 'caller' | 'callee', options?: CrashOptions): Promise<Fault>;
  /** Before the request arrives. */
  killBefore(node: 'caller' | 'callee', options?: CrashOptions): Promise<Fault>;
  pauseBefore(node: 'caller' | 'callee', options?: CrashOptions): Promise<Fault>;
  deployBefore(node: 'caller' | 'callee', options?: CrashOptions): Promise<Fault>;
}

/** The path from a caller to a callee, on which a test arms faults. */
export interface Link {
  /** `name`: how the request's name begins, with `*` for any text. Default: the first that comes, once. */
  on(name: string | RegExp, which?: { readonly nth?: number; readonly times?: number | 'all' }): RequestFailures;
  /** Every attempt fails until it is healed. */
  down(): Promise<Fault>;
  /** Closes its idle connections now, as a load balancer does at a time-out. Rejects if there is none. */
  closeIdle(): Promise<void>;
}

/** The options of `system.race`. */
export interface RaceOptions extends Pick<ExploreOptions, 'acceptFile'> {
  /** One schedule, such as `ann after api>db SELECT bookings`. */
  readonly only?: string;
  /** For so long, schedules with two preemptions are tried too. */
  readonly budget?: Duration;
}

/** A started system, as one test sees it. */
export interface SystemUnderTest<Target = unknown> extends StoreReads {
  readonly runDirectory: string;
  /** A URL on loopback that leads through the proxies. Default: the role that clients call. */
  url(role?: RoleOf<Target>): string;
  address(role: RoleOf<Target>): ServiceAddress;
  /** Chooses where the next fault happens: `system.link('api', 'db').on('COMMIT').loseResponse()`. */
  link(from: RoleOf<Target> | StandInOf<Target> | 'client', to: RoleOf<Target> | StandInOf<Target>): Link;
  /** Stops the nodes of a role gracefully and starts them again, one after the other. Resolves once all are ready. */
  restart(role: RoleOf<Target>): Promise<void>;
  /** Runs the journey, then does what `settled` does, then asks its `check`. Rejects unless all is valid. */
  perform<Result>(journey: Journey<Result>): Promise<JourneyOutcome<Result>>;
  /**
   * Plays the schedules of the journey's `t.race`, or else its double clicks, as `harness explore` does. Rejects unless
   * each ends like a serial order. Resolves with the names of the schedules.
   */
  race(journey: Journey, options?: RaceOptions): Promise<readonly string[]>;
  /** Lets the faults hit, heals them, and waits until the system is quiet. Rejects if a fault hit nothing. */
  settled(): Promise<void>;
  /** All since the test began. */
  effects(standIn: StandInOf<Target>, request?: string): Promise<StandInEffect[]>;
  /** All since the test began. */
  mails(): Promise<Mail[]>;
}

/** What `start` resolves with. The caller must stop it. */
export interface System<Target = unknown> extends SystemUnderTest<Target>, AsyncDisposable {
  /** For `afterEach`: ends the journeys and faults of a test. Rejects if a fault hit nothing. */
  endTest(): Promise<void>;
  /** Asks the checks once more and each `checkAll`, and stops all nodes. Rejects for what no test has reported. */
  stop(): Promise<void>;
}
