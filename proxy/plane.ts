/**
 * The proxies of a run: one listener for each port that a caller may connect to. All of them use the same fault rules
 * and write to one list of records.
 */
import type { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { defaultHeaderNames, type HeaderNames } from '../core/contracts/headers.ts';
import type { Callee, Classify, Direction, EdgeName, FaultPlane, RequestView } from '../core/contracts/links.ts';
import type { ConnectionRecord, TrafficRecord } from '../core/evidence/index.ts';
import { httpUrl } from '../core/util/http-url.ts';
import { Breaks, closeIdle } from './breaks.ts';
import { dialTo } from './dial.ts';
import { LinkListener } from './listener.ts';
import type { Candidates } from './opening/choose.ts';
import type { LinkTls } from './opening/index.ts';
import { PartitionSwitch } from './partition-switch.ts';
import { Presence } from './presence.ts';
import type { LinkConnection, LinkProtocol, SharedLink } from './protocol.ts';
import { Route, type ShutDirection } from './route.ts';
import { Rules } from './rules.ts';
import { SessionLocks } from './sql/index.ts';

const closeWithinMs = 1000;

export interface ProxyPlaneOptions {
  /** What is spoken on links that don't say otherwise. */
  readonly protocol: LinkProtocol;
  /** The protocols that are recognised where none is named, in the order in which they are tested. */
  readonly known?: readonly LinkProtocol[];
  /** Nanoseconds since the run began. Monotonic, the same clock as in the history. */
  readonly now: () => number;
  /** Header names that differ from the defaults. */
  readonly headerNames?: Partial<HeaderNames>;
  readonly classify?: Classify;
  readonly actionNameOf?: SharedLink['actionNameOf'];
  /** What the ids of journeys begin with. Requests are searched for it, and records get `journeys` and `published`. */
  readonly idPrefix?: string;
  /** Called with every record, in the order of their ids. */
  readonly onRecord: (record: TrafficRecord) => void;
  /** Called when a connection has ended. */
  readonly onConnection?: (record: ConnectionRecord) => void;
}

export interface Spoken {
  /** What is spoken there. Default: the protocol of the proxies. */
  readonly protocol?: LinkProtocol;
  readonly tls?: LinkTls;
}

export interface ListenOn extends Spoken {
  /** Default: 127.0.0.1. Callers with their own loopback interface, such as containers, need another address. */
  readonly host?: string;
  /** Default: any free port. */
  readonly port?: number;
  /** Is called for each connection. */
  readonly onCaller?: () => unknown;
}

export interface OpenEdge {
  /** `http://host:port`, without a path. The caller uses it instead of the receiver's own address. */
  readonly url: string;
  readonly host: string;
  readonly port: number;
}

export interface OpenLink {
  /** Takes over a caller that has connected elsewhere. Its socket must be half-open. */
  admit(caller: Socket): void;
  /** Opens one more listener that leads into the link. */
  listen(listenOn?: Pick<ListenOn, 'host' | 'port' | 'onCaller'>): Promise<OpenEdge>;
}

export interface ProxyPlane extends FaultPlane {
  /** The route of a caller to one port of a node. The first call makes it, and faults that are under way cover it. */
  link(edge: EdgeName, target: Callee, spoken?: Spoken): OpenLink;
  /** Opens the route of a caller to one port of a node. Each can be opened once. */
  openEdge(edge: EdgeName, target: Callee, listenOn?: ListenOn): Promise<OpenEdge>;
  /**
   * Listens at one address for all callers of a port that have a route there already. `callerOf` tells who has
   * connected; a caller that can't be found has gone by then.
   */
  openFront(to: string, port: number, listenOn: { readonly host: string }, callerOf: CallerOf): Promise<void>;
  /**
   * Connects a caller of this process to an open link, without the operating system. Returns `undefined` while callers
   * are refused.
   */
  connect(url: string): Socket | undefined;
  /**
   * Closes the idle connections of these links in an orderly way, and returns how many. An idle connection has carried
   * bytes, and has no request in flight and no open transaction. One that can't be read has been silent for 100 ms.
   */
  closeIdle(chooses: (edge: EdgeName) => boolean): number;
  /** The requests that have begun and have no record yet. */
  inFlight(): readonly RequestView[];
  /** Does a fault keep this request from its callee? */
  isHeld(request: RequestView): boolean;
  /** Is the caller of the connection with this number still connected? */
  isConnected(connection: number): boolean;
  /** One statement for each connection on which this node has taken a lock that ends with it. */
  sessionLocksOf(node: string): readonly TrafficRecord[];
  /** Has this node connected to another since it last started? */
  hasCalled(node: string): boolean;
  /** The same for connections to it. */
  wasCalled(node: string): boolean;
  /** The nodes, stand-ins and outside hosts that it has called. */
  calleesOf(node: string): readonly string[];
  /** This node's process ended. Callers are refused until it accepts connections again. */
  nodeEnded(node: string): void;
  /** Once this resolves, no link refuses callers whose callee accepts connections. */
  reopen(): Promise<void>;
  /**
   * Closes all listeners and connections. Requests in progress are recorded as `dropped`. A second call does nothing.
   */
  close(): Promise<void>;
}

export type CallerOf = (caller: Socket) => Promise<string | undefined>;

/** A fault that cuts links. It also covers those that are made while it lasts. */
interface Cut {
  readonly directionsOf: (edge: EdgeName) => readonly Direction[];
  readonly shut: ShutDirection[];
}

export function createProxyPlane(options: ProxyPlaneOptions): ProxyPlane {
  const headerNames = { ...defaultHeaderNames, ...options.headerNames };
  const rules = new Rules();
  const breaks = new Breaks();
  const observers = new Set<Parameters<FaultPlane['onTraffic']>[0]>();
  /** By `from->to:port`, with the port of the callee. */
  const routes = new Map<string, Route>();
  const listeners = new Map<string, LinkListener>();
  const cuts = new Set<Cut>();
  const fronts: LinkListener[] = [];
  const callees = new Map<string, Presence>();
  const memories = new Map<string, Candidates['memory']>();
  const connections = new Set<LinkConnection>();
  const states = new Map<() => unknown, unknown>();
  const locks = new SessionLocks();
  let connectionCount = 0;
  let nextRecordId = 0;
  let closed = false;

  const record: SharedLink['record'] = (fields, mail, objects) => {
    const numbered: TrafficRecord = Object.assign(fields, { id: nextRecordId });
    nextRecordId += 1;
    locks.add(numbered);
    options.onRecord(numbered);
    for (const observer of observers) observer(numbered, mail, objects);
  };

  const calleeAt = (target: Callee): Presence => {
    const address = `${target.host}:${target.port}`;
    const callee = callees.get(address) ?? new Presence(dialTo(target));
    callees.set(address, callee);
    return callee;
  };

  const linkTo = (edge: EdgeName, target: Callee, callee: Presence): SharedLink => ({
    edge,
    target,
    dial: dialTo(target),
    headerNames,
    classify: options.classify,
    actionNameOf: options.actionNameOf,
    idPrefix: options.idPrefix,
    now: options.now,
    nextConnection: () => {
      connectionCount += 1;
      return connectionCount;
    },
    shared: <State>(create: () => State): State => {
      if (!states.has(create)) states.set(create, create());
      return states.get(create) as State;
    },
    record,
    refused: () => void callee.doubt(),
    isOpen: () => !closed,
    opened: (connection) => void connections.add(connection),
    closed: (connection) => void connections.delete(connection),
  });

  const cover = ({ directionsOf, shut }: Cut, route: Route): void =>
    void shut.push(...directionsOf(route.edge).map((direction) => route.shut(direction)));

  const idOf = ({ from, to }: EdgeName, port: number): string => `${from}->${to}:${port}`;

  const routeTo = (edge: EdgeName, target: Callee, { protocol = options.protocol, tls = {} }: Spoken): Route => {
    const known = routes.get(idOf(edge, target.port));
    if (known !== undefined) return known;
    const callee = calleeAt(target);
    const calleePort = `${edge.to}:${target.port}`;
    const memory = memories.get(calleePort) ?? {};
    memories.set(calleePort, memory);
    const route = new Route(callee, {
      link: linkTo(edge, target, callee),
      candidates: { declared: protocol, known: options.known ?? [], memory },
      tls,
      rules,
      breaks,
      onClosed: (record) => options.onConnection?.(record),
    });
    routes.set(idOf(edge, target.port), route);
    for (const cut of cuts) cover(cut, route);
    return route;
  };

  const listen = async (route: Route, { host = '127.0.0.1', port, onCaller }: ListenOn): Promise<OpenEdge> => {
    if (closed) throw new Error(`Cannot open link ${route.name}: the proxies are closed.`);
    const listener = route.addListener(host, port, onCaller);
    const listening = await listener.open();
    if (closed) throw new Error(`Cannot open link ${route.name}: the proxies were closed in the meantime.`);
    const url = httpUrl({ host, port: listening });
    listeners.set(url, listener);
    return { url, host, port: listening };
  };

  const isConnected = (connection: number): boolean =>
    [...routes.values()].some(({ recorder }) => recorder.isOpen(connection));

  return {
    addRule: (rule) => rules.add(rule),

    breakConnections: (fault) =>
      breaks.add(
        fault,
        [...routes.values()].flatMap(({ recorder }) => [...recorder.open]),
      ),

    closeIdle: (chooses) =>
      closeIdle([...routes.values()].flatMap(({ edge, recorder }) => (chooses(edge) ? [...recorder.open] : []))),

    cut(directionsOf) {
      const cut: Cut = { directionsOf, shut: [] };
      cuts.add(cut);
      for (const route of routes.values()) cover(cut, route);
      return {
        get links() {
          return [...new Set(cut.shut.map(({ name }) => name))];
        },
        heal: () => {
          cuts.delete(cut);
          const holding = new Set(cut.shut.filter(({ isHolding }) => isHolding()).map(({ name }) => name));
          for (const { open } of cut.shut) open();
          return holding.size;
        },
      };
    },

    onTraffic(listener) {
      const added: typeof listener = (record, mail, objects) => listener(record, mail, objects);
      observers.add(added);
      return () => void observers.delete(added);
    },

    inFlight: () =>
      [...connections].flatMap((connection) => connection.inFlight?.() ?? []).filter((one) => !rules.isDeferred(one)),

    isHeld: (request) => rules.isHeld(request),

    isConnected,

    sessionLocksOf: (node) => locks.of(node, isConnected),

    hasCalled: (node) => [...routes.values()].some(({ edge, wasUsed }) => edge.from === node && wasUsed),

    wasCalled: (node) => [...routes.values()].some(({ edge, wasUsed }) => edge.to === node && wasUsed),

    calleesOf: (node) =>
      [...routes.values()].flatMap(({ edge, wasUsed }) => (edge.from === node && wasUsed ? edge.to : [])),

    watches: ({ from, to }) => [...routes.values()].some(({ name }) => name === `${from}->${to}`),

    link(edge, target, spoken = {}) {
      const route = routeTo(edge, target, spoken);
      return {
        admit: (caller) => (closed ? void caller.destroy() : route.admit(caller)),
        listen: (listenOn = {}) => listen(route, listenOn),
      };
    },

    async openEdge(edge, target, listenOn = {}) {
      const id = idOf(edge, target.port);
      if (!closed && routes.has(id))
        throw new Error(`Link ${edge.from}->${edge.to} is already open; each link has one proxy.`);
      try {
        return await listen(routeTo(edge, target, listenOn), listenOn);
      } catch (error) {
        routes.delete(id);
        throw error;
      }
    },

    async openFront(to, port, { host }, callerOf) {
      const toPort = [...routes]
        .filter(([id, { edge }]) => edge.to === to && id.endsWith(`:${port}`))
        .map(([, route]) => route);
      const [first] = toPort;
      if (first === undefined) throw new Error(`no link leads to port ${port} of ${to}`);
      const accept = async (caller: Socket): Promise<void> => {
        const from = await callerOf(caller);
        const route = toPort.find(({ edge }) => edge.from === from);
        // A caller that has gone already may have left a message. The proxy lets it pass unless a fault cuts off one of
        // the callers.
        if (route !== undefined) route.admit(caller);
        else if (toPort.every(({ isCut }) => !isCut)) first.admit(caller);
        else caller.resetAndDestroy();
      };
      const front = new LinkListener({
        host,
        port,
        requests: new PartitionSwitch(),
        callee: first.callee,
        accept: (caller) => void accept(caller),
      });
      fronts.push(front);
      await front.open();
    },

    connect(url) {
      const listener = listeners.get(url);
      if (listener === undefined) throw new Error(`there is no link at ${url}`);
      return listener.connect();
    },

    nodeEnded(node) {
      for (const route of routes.values()) {
        if (route.edge.to === node) void route.callee.doubt();
        if (route.edge.from === node) route.forgetUse();
      }
    },

    async reopen() {
      await Promise.all([...callees.values()].map((callee) => callee.refresh()));
    },

    async close() {
      closed = true;
      for (const callee of callees.values()) callee.close();
      for (const listening of [...fronts, ...routes.values()]) listening.close();
      for (const connection of [...connections]) connection.abort();
      // Their sockets close a moment later, and are recorded then.
      await Promise.race([
        Promise.all([...routes.values()].map(({ recorder }) => recorder.allClosed())),
        sleep(closeWithinMs, undefined, { ref: false }),
      ]);
    },
  };
}
