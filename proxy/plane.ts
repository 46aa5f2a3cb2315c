/** The proxies of a run: one gate for each port that a caller may connect to. All of them use the same fault rules and write to one list of records. */
import type { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { defaultHeaderNames, type HeaderNames } from '../core/contracts/headers.ts';
import type { Address, Classify, Direction, EdgeName, FaultPlane } from '../core/contracts/links.ts';
import type { ConnectionRecord, TrafficRecord } from '../core/evidence/index.ts';
import { httpUrl } from '../core/util/http-url.ts';
import { Breaks } from './breaks.ts';
import { Gate } from './listener.ts';
import { Presence } from './presence.ts';
import type { Link, LinkConnection, LinkProtocol, UnnumberedRecord } from './protocol.ts';
import { Rules } from './rules.ts';
import { Valve } from './partition-switch.ts';
import { Witness } from './connection-recorder.ts';

const closeWithinMs = 1000;

export interface ProxyPlaneOptions {
  /** What is spoken on links that don't say otherwise. */
  readonly protocol: LinkProtocol;
  /** Nanoseconds since the run began. Monotonic, the same clock as in the history. */
  readonly now: () => number;
  /** Header names that differ from the defaults. */
  readonly headerNames?: Partial<HeaderNames>;
  readonly classify?: Classify;
  /** Called with every record, in the order of their ids. */
  readonly onRecord: (record: TrafficRecord) => void;
  /** Called when a connection has ended. */
  readonly onConnection?: (record: ConnectionRecord) => void;
}

export interface ListenOn {
  /** Default: 127.0.0.1. Callers with their own loopback interface, such as containers, need another address. */
  readonly host?: string;
  /** Default: any free port. */
  readonly port?: number;
  /** What is spoken there. Default: the protocol of the proxies. */
  readonly protocol?: LinkProtocol;
}

export interface OpenEdge {
  /** `http://host:port`, without a path. The caller uses it instead of the receiver's own address. */
  readonly url: string;
  readonly host: string;
  readonly port: number;
}

export interface ProxyPlane extends FaultPlane {
  /** Opens the way of a caller to one port of a node. Each can be opened once. */
  openEdge(edge: EdgeName, target: Address, listenOn?: ListenOn): Promise<OpenEdge>;
  /**
   * Listens at one address for all callers of a port that have a way there already. `callerOf` tells who has connected; a caller that can't be found has
   * gone by then.
   */
  openFront(to: string, port: number, listenOn: { readonly host: string }, callerOf: CallerOf): Promise<void>;
  /** Connects a caller of this process to an open link, without the operating system. Returns `undefined` while callers are refused. */
  connect(url: string): Socket | undefined;
  /** This node's process ended. Callers are refused until it accepts connections again. */
  nodeEnded(node: string): void;
  /** Closes all listeners and connections. Requests in progress are recorded as `dropped`. A second call does nothing. */
  close(): Promise<void>;
}

export type CallerOf = (caller: Socket) => Promise<string | undefined>;

interface Way {
  /** `from->to`. A node with several ports has as many ways with this name. */
  readonly name: string;
  readonly edge: EdgeName;
  readonly valves: Readonly<Record<Direction, Valve>>;
  readonly gate: Gate;
  readonly callee: Presence;
  readonly witness: Witness;
}

export function createProxyPlane(options: ProxyPlaneOptions): ProxyPlane {
  const headerNames = { ...defaultHeaderNames, ...options.headerNames };
  const rules = new Rules();
  const breaks = new Breaks();
  const listeners = new Set<(record: TrafficRecord) => void>();
  /** By `from->to:port`, with the port of the callee. */
  const ways = new Map<string, Way>();
  const gates = new Map<string, Gate>();
  const fronts: Gate[] = [];
  const callees = new Map<string, Presence>();
  const connections = new Set<LinkConnection>();
  let nextRecordId = 0;
  let closed = false;

  const record = (fields: UnnumberedRecord): void => {
    const numbered: TrafficRecord = Object.assign({ id: nextRecordId }, fields);
    nextRecordId += 1;
    options.onRecord(numbered);
    for (const listener of listeners) listener(numbered);
  };

  const calleeAt = (target: Address): Presence => {
    const address = `${target.host}:${target.port}`;
    const callee = callees.get(address) ?? new Presence(target);
    callees.set(address, callee);
    return callee;
  };

  const linkTo = (edge: EdgeName, target: Address, callee: Presence, protocol: LinkProtocol): Omit<Link, 'directions'> => ({
    edge,
    target,
    headerNames,
    classify: options.classify,
    now: options.now,
    decide: (request) => rules.decide(request, protocol),
    decideBytes: (direction, bytes, isUnderstood) => rules.decideBytes(edge, protocol, direction, bytes, isUnderstood),
    record,
    refused: () => void callee.doubt(),
    isOpen: () => !closed,
    opened: (connection) => void connections.add(connection),
    closed: (connection) => void connections.delete(connection),
  });

  return {
    addRule: (rule) => rules.add(rule),

    breakConnections: (fault) =>
      breaks.add(
        fault,
        [...ways.values()].flatMap(({ witness }) => [...witness.open]),
      ),

    cut(directionsOf) {
      const shut = [...ways.values()].flatMap(({ name, edge, valves, witness }) =>
        directionsOf(edge).map((direction) => {
          witness.cut();
          return { name, valve: valves[direction], open: valves[direction].shut() };
        }),
      );
      for (const { gate } of ways.values()) gate.regulate();
      return {
        links: [...new Set(shut.map(({ name }) => name))],
        heal: () => {
          const holding = new Set(shut.filter(({ valve }) => valve.isHolding).map(({ name }) => name));
          for (const { open } of shut) open();
          for (const { gate } of ways.values()) gate.regulate();
          return holding.size;
        },
      };
    },

    onTraffic(listener) {
      const added = (record: TrafficRecord): void => listener(record);
      listeners.add(added);
      return () => void listeners.delete(added);
    },

    watches: ({ from, to }) => [...ways.values()].some(({ name }) => name === `${from}->${to}`),

    async openEdge(edge, target, { host = '127.0.0.1', port, protocol = options.protocol } = {}) {
      const name = `${edge.from}->${edge.to}`;
      const id = `${name}:${target.port}`;
      if (closed) throw new Error(`Cannot open link ${name}: the proxies are closed.`);
      if (ways.has(id)) throw new Error(`Link ${name} is already open; each link has one proxy.`);
      const valves = { request: new Valve(), response: new Valve() };
      const callee = calleeAt(target);
      const witness = new Witness({
        link: linkTo(edge, target, callee, protocol),
        valves,
        protocol,
        breaks,
        onClosed: (record) => options.onConnection?.(record),
      });
      const gate = new Gate({ host, port, requests: valves.request, callee, accept: (caller) => witness.accept(caller) });
      ways.set(id, { name, edge, valves, gate, callee, witness });
      try {
        const listening = await gate.open();
        if (closed) throw new Error(`Cannot open link ${name}: the proxies were closed in the meantime.`);
        const url = httpUrl({ host, port: listening });
        gates.set(url, gate);
        return { url, host, port: listening };
      } catch (error) {
        ways.delete(id);
        throw error;
      }
    },

    async openFront(to, port, { host }, callerOf) {
      const toPort = [...ways].filter(([id, { edge }]) => edge.to === to && id.endsWith(`:${port}`)).map(([, way]) => way);
      const [first] = toPort;
      if (first === undefined) throw new Error(`no link leads to port ${port} of ${to}`);
      const accept = async (caller: Socket): Promise<void> => {
        const from = await callerOf(caller);
        const way = toPort.find(({ edge }) => edge.from === from);
        // A caller that has gone already may have left a message. The proxy lets it pass unless a fault cuts off one of the callers.
        if (way !== undefined) way.gate.admit(caller);
        else if (toPort.every(({ valves }) => !valves.request.isShut)) first.gate.admit(caller);
        else caller.resetAndDestroy();
      };
      const front = new Gate({ host, port, requests: new Valve(), callee: first.callee, accept: (caller) => void accept(caller) });
      fronts.push(front);
      await front.open();
    },

    connect(url) {
      const gate = gates.get(url);
      if (gate === undefined) throw new Error(`there is no link at ${url}`);
      return gate.connect();
    },

    nodeEnded(node) {
      for (const { edge, callee } of ways.values()) if (edge.to === node) void callee.doubt();
    },

    async close() {
      closed = true;
      for (const callee of callees.values()) callee.close();
      for (const gate of [...fronts, ...[...ways.values()].map((way) => way.gate)]) gate.close();
      for (const connection of [...connections]) connection.abort();
      // Their sockets close a moment later, and are recorded then.
      await Promise.race([
        Promise.all([...ways.values()].map(({ witness }) => witness.allClosed())),
        sleep(closeWithinMs, undefined, { ref: false }),
      ]);
    },
  };
}
