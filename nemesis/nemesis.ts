import type { Arrivals } from '../core/contracts/arrivals.ts';
import type { Driver, MachinePart } from '../core/contracts/driver.ts';
import type { Ability } from '../core/contracts/found.ts';
import type { FaultAction, FaultPlane } from '../core/contracts/links.ts';
import type { FaultRecord, RunEvidence } from '../core/evidence/index.ts';
import type { LinkLoad, Seconds } from '../core/evidence/link-load.ts';
import type { NodeFaultSwitch } from './node-fault-switch.ts';
import type { BackgroundWork } from './takeover/background-work.ts';

/** What a nemesis can find out about the target, and ask of it. */
export interface TargetProbe {
  /** The target has no leader, or cannot say which node it is. */
  readonly leaderless?: true;
  /** The target has no `classify`. */
  readonly unclassified?: true;
  /** The node that leads now, according to the target, and its fencing token. `undefined` while there is no leader. */
  leader(signal: AbortSignal): Promise<{ readonly node: string; readonly token: number } | undefined>;
  /** Resolves when every node is ready. */
  healthy(signal: AbortSignal): Promise<void>;
  readonly replicas: readonly string[];
  /** All nodes, by name. */
  readonly nodes: readonly string[];
  nodesOfRole(role: string): readonly string[];
  /** The roles that are not known as databases or brokers. */
  readonly services?: readonly string[];
  /** Outside names. Links begin and end there, but they are no nodes. */
  readonly standIns?: readonly string[];
  /**
   * The target definition. Nemeses for one domain read the properties of that domain, see `core/contracts/fencing.ts`.
   */
  readonly definition: object;
  /** Addresses of the nodes themselves, by node. Requests to them bypass the proxies. */
  readonly addresses: ReadonlyMap<string, string>;
  /**
   * What a node's own clock shows, in milliseconds since 1970. It can be a second behind. `undefined` if the node
   * doesn't tell.
   */
  clockOf(node: string, signal: AbortSignal): Promise<number | undefined>;
  /** Names of the versions that nodes can run, oldest first. Empty if there is only one. */
  readonly versions: readonly string[];
  /** Numbers of the ports that the target names, by name. Several roles can have a port with the same name. */
  readonly ports: ReadonlyMap<string, readonly number[]>;
  /**
   * Stops a node and starts it as another version. Resolves with whether that needed another command. Rejects if the
   * harness didn't start the node.
   */
  runVersion(node: string, version: string): Promise<boolean>;
  /**
   * Lets nodes leave the system and join it again. Absent if the target doesn't say how, or if the harness didn't start
   * the nodes.
   */
  readonly membership?: ChangingMembers;
  /** Longest time the leader's lease can last, in milliseconds. */
  readonly leaseMs: number;
  /** Breaks clocks and disks inside nodes. Absent if the target's nodes cannot do that. */
  readonly nodeFaults?: NodeFaultSwitch;
  /** Capacity that was measured before the load began. Present only if a nemesis of the run needs it. */
  readonly calibration?: Calibration;
  /** What the baseline has shown. Present only if a nemesis of the run needs it. */
  readonly backgroundWork?: BackgroundWork;
  /** What the links have carried so far, and when that was as usual. Present under load. */
  readonly traffic?: {
    load(): LinkLoad;
    usual(): Seconds | undefined;
    roleOf(node: string): string;
    /** Lets further customers come until then. A storm of the usual length has enough of them after `leastMs`. */
    readonly surge?: { readonly leastMs: number; begin(until: Promise<void>): void };
  };
}

/** The functions reject if the system doesn't allow the change in time. */
export interface ChangingMembers {
  /** Names of the nodes that belong to the system, as those say that are not away. */
  members(signal: AbortSignal): Promise<readonly string[]>;
  /** Resolves once the node has left and is stopped. The rest of the run then doesn't count on it. */
  leave(node: string, signal: AbortSignal): Promise<void>;
  /** Resolves once the node is ready, with an empty disk. If it had not left after all, it only runs again. */
  join(node: string, signal: AbortSignal): Promise<void>;
}

/** The capacity of one role, and the load it is given. */
export interface Calibration {
  readonly role: string;
  /** μ: requests with an effect that all nodes of the role together carried out per second. */
  readonly capacityPerSecond: number;
  /**
   * λ: such requests that the load sends per second. Absent if the workload doesn't say how many requests an operation
   * sends.
   */
  readonly offeredPerSecond?: number;
}

export interface NemesisContext {
  readonly driver: Driver;
  readonly plane: FaultPlane;
  readonly target: TargetProbe;
  /** Nanoseconds since the run began. */
  now(): number;
  sleep(ms: number, signal?: AbortSignal): Promise<void>;
  /** Uniform in [0, 1), from this nemesis's own seeded stream. */
  random(): number;
  /** Reports progress to the user. */
  note(message: string): void;
}

/** A planned fault, as written to `schedule.json`. `atMs` counts from the beginning of the fault window. */
export interface PlannedFault {
  readonly id: string;
  readonly nemesis: string;
  readonly atMs: number;
  readonly options: Readonly<Record<string, string | number | boolean>>;
  /** Its name in the plan of faults. It waits for a customer at that seam, from `atMs` on. */
  readonly trial?: string;
  /** From the seed. At the end of the first clean window it decides the `pick`, if there is none yet. */
  readonly number?: number;
  /** A failure and a request between two roles, as `harness explore` names them. */
  readonly pick?: {
    readonly failure: string;
    readonly from: string;
    readonly to: string;
    readonly request: string;
    /** The idle system sends the request too. It is work only with this effect, or as a `delivery`. */
    readonly poll?: string;
  };
}

export interface PlanWindow {
  /** Length of the fault window. Faults should be healed when it ends. */
  readonly faultsMs: number;
  /** Mean time from the end of one fault to the beginning of the next. */
  readonly intervalMs: number;
  readonly target: Pick<TargetProbe, 'leaseMs'> & {
    /** A store is a database or a broker. */
    readonly roles?: readonly { readonly role: string; readonly isStore: boolean }[];
    /** The properties that its definition has. */
    readonly defined?: readonly string[];
  };
  /** Uniform in [0, 1), from the schedule's own stream. */
  random(): number;
}

/** Run settings that a nemesis needs. They apply where the user chose none. */
export interface NemesisNeeds {
  /** Length of the load. */
  readonly timeMs?: number;
  /** It aims at background work, which the run must learn before the load. */
  readonly backgroundWork?: true;
  /** It compares the load of a few seconds with the usual one, so customers come evenly, and CPU time is watched. */
  readonly steadyLoad?: true;
  /** How long a fault may wait for the target, beyond its typical duration. The load goes on meanwhile. */
  readonly patienceMs?: number;
  /** How operations arrive, unless the workload has a default of its own. */
  readonly arrivals?: Arrivals;
  /** The role whose capacity is measured before the load, and the share of that capacity that the load uses. */
  calibration?(target: object): { readonly role: string; readonly offeredShare: number } | undefined;
  /** The checker that judges its faults, and what that lacks in a run, each as a clause. Such a run is refused. */
  readonly judgedBy?: { readonly checker: string; lacks(run: PlannedRun): readonly string[] };
}

export interface PlannedRun {
  readonly target: { readonly work?: Readonly<Record<string, unknown>> };
  readonly roles: readonly string[];
  readonly workload: { readonly name: string; readonly callsPerOperation?: Readonly<Record<string, number>> };
}

/** What a nemesis does in a run of journeys whose target has no description for it: it goes by the traffic. */
export interface ObservedVariant {
  /** The property of a target that has the description. */
  readonly unless: string;
  /** The options that have no effect in this variant. */
  readonly ignores: readonly string[];
  /** Those that have an effect only here. */
  readonly adds?: readonly string[];
  /** The default length of the load, for a system with so many possible callees. */
  timeMs?(callees: number, options: PlannedFault['options']): number;
  /** The members that replace those of the nemesis. */
  create(times: {
    readonly horizonMs: number;
    readonly recoverWithinMs: number;
  }): Partial<Omit<Nemesis, 'name' | 'options' | 'observed'>>;
}

export interface Nemesis {
  readonly name: string;
  /** What the nemesis does, in one sentence, for `harness list nemeses`. */
  readonly description: string;
  /** What proves the effect of its faults, in one phrase. */
  readonly provenBy: string;
  /** Options with their defaults, for `--nemesis name:key=value`. */
  readonly options: Readonly<
    Record<
      string,
      {
        readonly default: string | number | boolean;
        readonly description: string;
        /** If it has only these, any other is rejected before the run. */
        readonly values?: readonly string[];
      }
    >
  >;
  /** The nemesis breaks clocks or disks inside nodes, so the target's nodes must be able to do that. */
  readonly needsNodeFaults?: true;
  /**
   * The part of a node's machine that the nemesis breaks from outside. With `needsNodeFaults`, only if the target has
   * no `nodeFaults`. Absent: none.
   */
  readonly breaks?: MachinePart;
  /**
   * With these options, does the nemesis change or watch requests between nodes? Then they must pass through the
   * proxies. Absent: never.
   */
  actsOnCalls?(options: PlannedFault['options']): boolean;
  /** The protocol of a link must allow one of these actions on single requests. Absent: any link will do. */
  readonly needsOneOf?: readonly FaultAction['does'][];
  /** What else it asks of the driver, so that a run is refused where that is forbidden. Absent: nothing. */
  uses?(options: PlannedFault['options']): Ability;
  /**
   * Properties that the target must have so that the fault is possible, with these options, and can be judged. Absent:
   * none. `hasCommands`: links of the target speak a protocol that names the kind of each request, such as `COMMIT`. A
   * run that lacks a property is refused at once, because with a made-up default it would end as `unknown` minutes
   * later.
   */
  requires?(options: PlannedFault['options'], hasCommands?: boolean): readonly string[];
  /** What it does that is possible only with nodes that the harness starts itself, such as `loses packets`. */
  readonly needsOwnNodes?: string;
  /** It starts nodes with empty disks, so the driver must be able to empty them. */
  readonly renewsDisks?: true;
  /** It has no faults but the trials of a plan, so it needs a command or journeys without a check. */
  readonly isOnlyPlanned?: true;
  /** A run has at most one of its faults, because the effect stays. */
  readonly once?: true;
  /** CSS colour of its faults in charts. */
  readonly colour: string;
  readonly needs?: NemesisNeeds;
  readonly observed?: ObservedVariant;
  /**
   * For `--control`: runs the same fault against the same target with a seeded bug, to compare the two. Absent: no
   * comparison.
   */
  readonly control?: {
    /** The seeded bug to turn on. `undefined` if the target names none. */
    bugOf(target: object): string | undefined;
    /** Returns the record of the fault with the result of the comparison. */
    compare(fault: FaultRecord, control: RunEvidence): FaultRecord;
  };
  /**
   * Only for a nemesis that combines others: plans faults of those. Pure except for `random`. Times are milliseconds
   * after the beginning of the fault window; ids begin with the name of this nemesis.
   */
  plan?(window: PlanWindow, options: PlannedFault['options']): readonly PlannedFault[];
  /** Only for a nemesis that draws others: the same, if it may also draw these observed variants. */
  drawing?(observed: readonly Nemesis[]): Nemesis;
  /** Makes several faults of a planned one, by what the load has shown until the window of faults. */
  expand?(fault: PlannedFault, context: NemesisContext, faultsMs: number): readonly PlannedFault[];
  /** Would further faults of this nemesis show nothing after this one? */
  isLast?(record: FaultRecord): boolean;
  /**
   * Roughly how long one fault takes until it is healed, in milliseconds. The schedule leaves that much time for it.
   */
  typicalDurationMs(target: Pick<TargetProbe, 'leaseMs'>, options: PlannedFault['options']): number;
  /**
   * Injects, proves and heals one fault. Heals in `finally`. If `signal` aborts, it heals at once and returns what it
   * has recorded.
   */
  inject(fault: PlannedFault, context: NemesisContext, signal: AbortSignal): Promise<FaultRecord>;
}

export function abilitiesOf(nemesis: Nemesis, options: PlannedFault['options']): readonly Ability[] {
  return [nemesis.uses?.(options), nemesis.actsOnCalls?.(options) && ('calls' as const)].flatMap((one) => one || []);
}
