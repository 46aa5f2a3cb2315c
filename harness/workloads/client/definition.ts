/** What people write so that clients of their own perform the operations of a workload. */
import type { ClientOperation, Endpoint } from './types.ts';

/** Where a client connects to: one of the nodes that clients may call, through its proxy. */
export interface ClientPlace extends Endpoint {
  readonly host: string;
  readonly port: number;
  /** All nodes, for clients that are told by one node which other to call. */
  readonly nodes: readonly NodePlace[];
}

/** Where clients reach a node: through a proxy if the target says that they call it. */
export interface NodePlace {
  readonly node: string;
  readonly role: string;
  readonly host: string;
  readonly port: number;
  /** The node's own address, as its peers may know it: `198.18.7.10:6379`. */
  readonly address: string;
}

/** What a client's `connect` and each operation get from the run. */
export interface CallContext {
  /** The name of the workload. Several have an operation `read`. */
  readonly workload: string;
  /** The target's own `options`, as `--target-option` set them or else with their defaults. */
  readonly options: Readonly<Record<string, string | number | boolean>>;
  /** Aborts at the deadline of the operation, and when the run stops. */
  readonly signal: AbortSignal;
  /** Imports one of the client's `libraries`, wherever the user installed it. */
  library(name: string): Promise<unknown>;
}

/** Whatever the workload says it is, so that `({ value: { from, to } }) => …` compiles without the workload's types. */
export type Argument = ReturnType<typeof JSON.parse>;

/** An operation as a target's own functions see it. */
export interface OwnOperation extends Omit<ClientOperation, 'value'> {
  readonly value: Argument;
}

/**
 * How one operation is performed. What it returns is the result. It throws `refused(…)` if the system certainly didn't
 * do it; after any other error, the operation may have happened.
 */
export type PerformOperation<Session> = (operation: OwnOperation, session: Session, context: CallContext) => unknown;

/** How the system performs each operation of a workload, by its name. */
export type OwnOperations<Session> = Readonly<Record<string, PerformOperation<Session>>>;

/** What a workload expects to be there before its first operation. */
export interface InitialState {
  readonly workload: string;
  /** See the description of the workload. `undefined`: it expects nothing. */
  readonly initial: Argument;
}

/** How clients open and close a connection, their `Session`, with any library. */
export interface OwnClient<Session = unknown> {
  /**
   * Opens what one logical client works with, such as a connection. It is thrown away after an operation with an
   * unknown outcome.
   */
  connect(place: ClientPlace, context: CallContext): Session | Promise<Session>;
  close?(session: Session): unknown;
  /**
   * Is the connection still there? If not, the next operation gets a new session. Absent: it is, until the outcome of
   * an operation is unknown.
   */
  isOpen?(session: Session): boolean;
  /**
   * What the functions of one operation get instead of the session itself, for a client that must know what this
   * operation has done so far.
   */
  forOperation?(session: Session): Session;
  /**
   * Does this error prove that nothing of the operation happened? Absent: only `refused(…)` does. `session`: what the
   * functions got.
   */
  isRefusal?(error: unknown, session: Session): boolean;
  /**
   * Does this refusal say that the system can't serve at all, as a demoted primary does? Absent: every refusal is an
   * answer, and shows that the system has recovered.
   */
  isOutage?(error: unknown): boolean;
  /** Packages that people install themselves, for `context.library`. A run without them is refused. */
  readonly libraries?: readonly string[];
  /**
   * The isolation level that it asks of a database, as `harness check --isolation` names it. What is promised, if the
   * target doesn't say.
   */
  readonly isolation?: string;
  /** How it performs whole workloads, for those that the target doesn't perform itself. */
  readonly workloads?: Readonly<Record<string, WorkloadCalls<Session>>>;
}

/** The operations and the setup that a client brings for one workload. */
export interface WorkloadCalls<Session> {
  readonly operations: OwnOperations<Session>;
  setup?(session: Session, state: InitialState): unknown;
}

/** Properties of a target whose operations are functions. */
export interface ClientProperties<Session = unknown> {
  /** What the functions in `operations` work with. Absent: they get the address of a node. */
  readonly client?: OwnClient<Session>;
  /** How the system does each operation of a workload, by its name. */
  readonly operations?: OwnOperations<Session>;
  /** Runs once before the load, for example to create tables. */
  setup?(session: Session, state: InitialState): unknown;
  /** Runs once after the load. Only a system that outlives the run needs it. */
  teardown?(session: Session, state: InitialState): unknown;
}

/**
 * The functions for one workload: those of the target, or if they are not enough for it, those that its client brings.
 */
export function callsFor<Session>(
  { client, operations = {}, setup }: ClientProperties<Session>,
  workload: { readonly name: string; readonly functions: Readonly<Record<string, { readonly dispensable?: true }>> },
): WorkloadCalls<Session> | undefined {
  const own = { operations, ...(setup === undefined ? {} : { setup }) };
  const isMissing = ([name, { dispensable }]: [string, { readonly dispensable?: true }]): boolean =>
    dispensable !== true && !Object.hasOwn(operations, name);
  const functions = Object.entries(workload.functions);
  if (!functions.some(isMissing)) return own;
  const brought = client?.workloads;
  const calls = brought !== undefined && Object.hasOwn(brought, workload.name) ? brought[workload.name] : undefined;
  // The caller says which of its operations are missing.
  if (calls === undefined && functions.some(([name]) => Object.hasOwn(operations, name))) return own;
  return calls === undefined || setup === undefined
    ? calls
    : { ...calls, setup: (session, state) => setup(session, state) };
}
