/** A started system, as tests see it. See docs/guides/vitest.md. */
import type { UserConfig } from '../config/index.ts';
import type {
  Duration,
  Journey,
  JourneyOutcome,
  ServiceAddress,
  StandInEffect,
  StoreReads,
} from '../journeys/definition.ts';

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

/** Settings that only a load has. */
export const ofLoad = [
  'workload',
  'nemesis',
  'nemesisTargets',
  'nemesisInterval',
  'schedule',
  'time',
  'rate',
  'concurrency',
  'arrivals',
  'recoverWithin',
  'failFast',
  'control',
  'thresholds',
  'allowUnknown',
  'checkers',
] as const;
/** Settings that only the command has. */
export const ofCommand = ['repeat', 'keepGoing', 'json'] as const;

/** Settings that mean nothing to an exploration. */
export const notForExplore = [
  ...ofLoad.filter((key) => key !== 'failFast' && key !== 'allowUnknown'),
  'seed',
  'repeat',
  'keepGoing',
] as const;

/** The flags of `harness explore`. */
export interface ExploreOptions extends Omit<RunOptions, (typeof notForExplore)[number]> {
  /** A program and its arguments, as the journey. */
  readonly command?: readonly string[];
  readonly budget?: Duration;
  readonly only?: string | readonly string[];
  readonly skip?: string | readonly string[];
  readonly lanes?: number;
  readonly shard?: `${number}/${number}`;
  readonly ageing?: boolean;
  readonly allowWrites?: boolean;
  readonly reset?: string;
  readonly crashPoints?: boolean;
  readonly acceptFile?: string;
}

export type RunOptions = Omit<UserConfig, 'target' | (typeof ofCommand)[number]> & { readonly target?: string | URL };
export type StartOptions = Omit<RunOptions, 'target' | (typeof ofLoad)[number]>;

export interface Fault {
  /** Resolves once it has hit a request. Rejects if none comes within the horizon. */
  reached(): Promise<void>;
  /** Rejects if it hit nothing. */
  heal(): Promise<void>;
}

export interface HeldRequest extends Fault {
  /** Waits until the request is held, lets it go on, and resolves once it has its response, or after 2 s. */
  release(): Promise<void>;
}

export interface LossOptions {
  /** What the caller gets instead. Default: `reset`. */
  readonly how?: 'reset' | 'close' | 'silence';
}

export interface CrashOptions {
  /** Default: a killed node starts again at once, and a paused one goes on after 2 s. */
  readonly for?: Duration;
  /** All nodes of its role. */
  readonly wholeRole?: boolean;
}

type CrashPoint = (node: 'caller' | 'callee', options?: CrashOptions) => Promise<Fault>;

/** Each resolves once the fault is armed. */
export interface RequestFailures {
  loseRequest(options?: LossOptions): Promise<Fault>;
  loseResponse(options?: LossOptions): Promise<Fault>;
  /** HTTP: 503, or `status`; only 502 and 504 come after the effect. Elsewhere the protocol's own transient error. */
  answerWithError(status?: number): Promise<Fault>;
  /** HTTP, or the acknowledgement of a broker's delivery. */
  deliverTwice(): Promise<Fault>;
  hold(options?: {
    readonly what?: 'request' | 'response';
    readonly until?: 'released' | 'caller-gives-up';
  }): Promise<HeldRequest>;
  /** After the effect of the request, and before its response. */
  thenKill: CrashPoint;
  thenPause: CrashPoint;
  /** Before the request arrives. */
  killBefore: CrashPoint;
  pauseBefore: CrashPoint;
}

export interface Link {
  /** `name`: how the request's name begins, with `*` for any text. Default: the first that comes, once. */
  on(name: string | RegExp, which?: { readonly nth?: number; readonly times?: number | 'all' }): RequestFailures;
  /** Every attempt fails until it is healed. */
  down(): Promise<Fault>;
}

export interface SystemUnderTest<Target = unknown> extends StoreReads {
  readonly runDirectory: string;
  /** A URL on loopback that leads through the proxies. Default: the role that clients call. */
  url(role?: RoleOf<Target>): string;
  address(role: RoleOf<Target>): ServiceAddress;
  link(from: RoleOf<Target> | StandInOf<Target> | 'client', to: RoleOf<Target> | StandInOf<Target>): Link;
  /** Runs the journey, then does what `settled` does, then asks its `check`. Rejects unless all is valid. */
  perform<Result>(journey: Journey<Result>): Promise<JourneyOutcome<Result>>;
  /** Lets the faults hit, heals them, and waits until the system is quiet. Rejects if a fault hit nothing. */
  settled(): Promise<void>;
  /** All since the test began. */
  effects(standIn: StandInOf<Target>, request?: string): Promise<StandInEffect[]>;
}

export interface System<Target = unknown> extends SystemUnderTest<Target>, AsyncDisposable {
  /** For `afterEach`: ends the journeys and faults of a test. Rejects if a fault hit nothing. */
  endTest(): Promise<void>;
  /** Asks the checks once more and each `checkAll`, and stops all nodes. Rejects for what no test has reported. */
  stop(): Promise<void>;
}
