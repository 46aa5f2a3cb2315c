/**
 * Runs nodes as processes of this machine. Each node has its own process group, and faults are signals to that group.
 */

import { chownSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import type {
  CommandResult,
  NodeDisks,
  NodeExit,
  NodeNetwork,
  NodePlace,
  NodeSpec,
  NodeState,
  NodeStatus,
  OwnAddresses,
  PowerLoss,
  Preparation,
  RunDriver,
} from '../core/contracts/driver.ts';
import type { SqliteFile } from '../core/contracts/sqlite-files.ts';
import type { StackReader } from '../core/contracts/stacks.ts';
import type { Volume } from '../core/contracts/volumes.ts';
import { defined } from '../core/util/defined.ts';
import { InfrastructureError } from '../core/util/infrastructure-error.ts';
import type { OwnClocks, OwnDisks } from './hardware/index.ts';
import { hostNetworking } from './host-networking.ts';
import type { Journal } from './journal.ts';
import { refuseMissingProgram } from './missing-program.ts';
import type { Networking } from './networking.ts';
import { type NodeProcess, startNodeProcess } from './node-process.ts';
import { ordinaryUser, type User } from './ordinary-user.ts';
import { kill, type ProcessGroup, signalUntil, terminate } from './process-group.ts';
import { type ProcessTable, systemProcessTable } from './process-table.ts';
import { runBeside } from './run-beside.ts';
import { findCaller } from './socket-owner.ts';
import { dumpAmong } from './stacks/dump.ts';
import { runtimeAmong } from './stacks/runtimes.ts';
import { askToStop, isIdle, isOneProgram, remarkOnPid1 } from './stop-service.ts';
import { killStrays } from './strays.ts';
import { type ProcessFolders, volumesOfProcesses } from './volumes/of-processes.ts';
import { sqliteOfProcesses } from './volumes/sqlite-of-processes.ts';

export interface LocalDriverOptions {
  /** Each node's log is `logs/<node>.log` in this directory. */
  readonly runDirectory: string;
  readonly journal: Journal;
  /** The first of consecutive ports for the nodes. When absent, the driver looks for free ports. */
  readonly basePort?: number;
  /** The address that nodes listen on. The default is 127.0.0.1, which other machines can't reach. */
  readonly host?: string;
  /** How nodes are networked. Default: they share the network of this machine. */
  readonly networking?: Networking;
  /** Disks of the nodes' own. Absent: they use this machine's. */
  readonly disks?: OwnDisks;
  /** Clocks of the nodes' own. Absent: they use this machine's. */
  readonly clocks?: OwnClocks;
  /** Time between SIGTERM and SIGKILL. */
  readonly graceMs?: number;
}

interface Node {
  spec: NodeSpec;
  /** The latest process of the node. Absent before the first start. */
  process?: NodeProcess;
  /** How that process ended. Absent while it runs. */
  exit?: string;
  /** Its grace period ran out. A shell around the program may have ended earlier, and otherwise. */
  isOverdue?: boolean;
  /** True when the driver was asked to end the process. */
  ending: boolean;
  /** Resolves once the processes were killed that the node left when it ended by itself. */
  remainderEnded?: Promise<void>;
  /** Verbs on one node run one after the other. Verbs on different nodes don't wait for each other. */
  queue: Promise<unknown>;
}

const defaultGraceMs = 5_000;
/** How long the process table may take to show the effect of SIGSTOP or SIGCONT. */
const signalShowsMs = 2_000;

export function createLocalDriver(options: LocalDriverOptions): RunDriver {
  return new LocalProcesses(options);
}

class LocalProcesses implements RunDriver {
  readonly name = 'local';
  readonly givesAddresses = true;
  readonly sharesFiles = true;
  readonly #runDirectory: string;
  readonly #journal: Journal;
  readonly #networking: Networking;
  readonly #disks: OwnDisks | undefined;
  readonly clocks: OwnClocks | undefined;
  readonly #graceMs: number;
  readonly #table: ProcessTable = systemProcessTable();
  readonly #nodes = new Map<string, Node>();
  readonly #listeners = new Set<(node: string, exit: NodeExit) => void>();
  /** Present if nodes run as another user than the harness. */
  #user: User | undefined;
  #remark: Preparation['remark'];
  #services: Preparation['services'];
  #disposed = false;

  constructor({ runDirectory, journal, basePort, host, networking, disks, clocks, graceMs }: LocalDriverOptions) {
    this.#runDirectory = runDirectory;
    this.#journal = journal;
    this.#networking = networking ?? hostNetworking(defined({ host, basePort }));
    this.#disks = disks;
    this.clocks = clocks;
    this.#graceMs = graceMs ?? defaultGraceMs;
  }

  get network(): NodeNetwork | undefined {
    return this.#networking.network;
  }

  get addresses(): OwnAddresses | undefined {
    const { addresses } = this.#networking;
    return addresses === undefined
      ? undefined
      : { ...addresses, callerAt: (connection) => findCaller(connection, this.#table, this.#leaders()) };
  }

  get disks(): NodeDisks | undefined {
    const disks = this.#disks;
    return disks === undefined
      ? undefined
      : { losePower: (name) => this.#losePower(name, disks), fill: disks.fill, slowDown: disks.slowDown };
  }

  async prepare({ nodes, asOrdinaryUser, ...around }: Preparation): Promise<ReadonlyMap<string, NodePlace>> {
    this.#user = asOrdinaryUser === true ? ordinaryUser() : undefined;
    this.#remark = around.remark;
    this.#services = around.services;
    const bindings = await this.#networking.open(nodes, around, this.#user);
    const places = new Map(
      [...bindings].map(([name, { host, ports }]) => {
        const [port = 0] = Object.values(ports);
        const dataDirectory = this.#dataDirectoryOf(name);
        mkdirSync(dataDirectory, { recursive: true });
        if (this.#user !== undefined) chownSync(dataDirectory, this.#user.uid, this.#user.gid);
        const place: NodePlace = {
          host,
          port,
          ports,
          dataDirectory,
          nodeExecutable: process.execPath,
          pathOf: (file) => file,
          reachedAt: { host, port },
        };
        return [name, place];
      }),
    );
    const disks = this.#disks;
    if (disks !== undefined)
      await Promise.all([...places].map(([name, { dataDirectory }]) => disks.install(name, dataDirectory, this.#user)));
    return places;
  }

  listenHost(): string {
    return this.#networking.listenHost;
  }

  urlFrom(_node: string, listener: { readonly host: string; readonly port: number }): Promise<string> {
    return Promise.resolve(`http://${listener.host}:${listener.port}`);
  }

  async start(spec: NodeSpec): Promise<void> {
    const node: Node = this.#nodes.get(spec.name) ?? { spec, ending: false, queue: Promise.resolve() };
    this.#nodes.set(spec.name, node);
    await enqueue(node, async () => {
      if (isRunning(node)) {
        if (JSON.stringify(node.spec) === JSON.stringify(spec)) return;
        throw new Error(`Cannot start ${spec.name}: it runs already, with another command. Stop it first.`);
      }
      node.spec = spec;
      await this.#launch(node);
    });
  }

  async run(spec: NodeSpec): Promise<void> {
    const { group, exited } = await this.#spawn(spec, spec.argv);
    const exit = await exited;
    await kill(group);
    // What prepares a node is no part of the test, so a power failure must not undo it.
    await this.#disks?.sync(spec.name);
    if (exit === '0') return;
    const command = spec.argv.join(' ');
    throw new InfrastructureError(
      'deploy',
      `${spec.name} could not be prepared: ${command.includes('\n') ? 'its script' : `\`${command}\``} ended with ${exit}`,
      `its output is in ${path.join(this.#runDirectory, 'logs', `${spec.name}.log`)}`,
    );
  }

  exec(name: string, command: readonly string[], signal: AbortSignal): Promise<CommandResult> {
    return runBeside(this.#inNetwork(this.#find(name).spec, command), this.#journal.runId, signal);
  }

  async openVolumes(nodes: readonly string[]): Promise<readonly Volume[]> {
    return volumesOfProcesses(nodes, this.#folders);
  }

  async findSqlite(names: readonly string[]): Promise<readonly SqliteFile[]> {
    const nodes = names.map((name) => this.#find(name));
    return sqliteOfProcesses(
      nodes.map((node) => ({ ...node.spec, pid: isRunning(node) ? node.process?.pid : undefined })),
      this.#folders,
    );
  }

  async openStacks(name: string): Promise<StackReader | undefined> {
    const node = this.#find(name);
    const pids = async (): Promise<number[]> => ((await node.process?.group.members()) ?? []).map(({ pid }) => pid);
    const runtime = runtimeAmong(await pids())?.runtime;
    if (runtime === undefined) return undefined;
    const dump = async (): Promise<string> => {
      if (runtime === 'jvm') return dumpAmong(await pids(), runtime);
      node.ending = true;
      return dumpAmong(await pids(), runtime).finally(() => this.kill(name));
    };
    return { runtime, dump, close: async () => undefined };
  }

  get #folders(): ProcessFolders {
    return {
      services: this.#services,
      dataDirectoryOf: (node) => this.#dataDirectoryOf(node),
      inView: (file) => this.#networking.inView?.(file) ?? file,
    };
  }

  async emptyDisk(name: string): Promise<void> {
    const node = this.#find(name);
    await enqueue(node, async () => {
      if (isRunning(node)) throw new Error(`Cannot empty the disk of ${name} while it runs.`);
      const directory = this.#dataDirectoryOf(name);
      // The directory itself stays: it may be where a disk is mounted.
      for (const entry of readdirSync(directory)) rmSync(path.join(directory, entry), { recursive: true, force: true });
    });
  }

  async stop(name: string): Promise<void> {
    const node = this.#find(name);
    await enqueue(node, () => this.#stop(node));
  }

  async isDraining(name: string): Promise<boolean> {
    const { ending, process } = this.#find(name);
    return ending && process !== undefined && isIdle(process.group);
  }

  async isComputing(name: string): Promise<boolean> {
    const { process, exit } = this.#nodes.get(name) ?? {};
    return process !== undefined && exit === undefined && !(await isIdle(process.group));
  }

  async kill(name: string): Promise<void> {
    const node = this.#find(name);
    // Sent without waiting for the queue: a stop may still be in its grace period. The queued verbs then find that the
    // process is gone.
    let killed: Promise<void> | undefined;
    if (isRunning(node)) {
      node.ending = true;
      // If it fails, `#end` tries again and says why.
      killed = node.process?.group.signal('SIGKILL').catch(() => undefined);
    }
    await enqueue(node, async () => {
      await killed;
      await this.#end(node, kill);
    });
  }

  async restart(name: string): Promise<void> {
    const node = this.#find(name);
    await enqueue(node, async () => {
      await this.#stop(node);
      await this.#launch(node);
    });
  }

  async pause(name: string): Promise<void> {
    const node = this.#find(name);
    await enqueue(node, () => suspend(node));
  }

  async resume(name: string): Promise<void> {
    const node = this.#find(name);
    await enqueue(node, async () => {
      const group = node.process?.group;
      if (group === undefined) return;
      const isContinued = async (): Promise<boolean> =>
        (await group.members()).every(({ state }) => state !== 'stopped');
      const continued = await signalUntil(group, 'SIGCONT', isContinued, signalShowsMs);
      if (!continued) throw new Error(`${name} got SIGCONT but is still stopped after ${signalShowsMs} ms.`);
    });
  }

  async status(name: string): Promise<NodeStatus> {
    const node = this.#nodes.get(name);
    if (node?.process === undefined) return { state: 'absent' };
    const { pid, group } = node.process;
    const leader = node.exit === undefined ? await group.leader() : undefined;
    // A process that is missing from the table has exited. Its exit code arrives a moment later.
    const exit = leader !== undefined ? undefined : node.isOverdue ? 'SIGKILL' : await node.process.exited;
    const state: NodeState = leader === undefined ? 'exited' : leader.state === 'stopped' ? 'paused' : 'running';
    return { state, pid, ...defined({ exit }) };
  }

  onExit(listener: (node: string, exit: NodeExit) => void): () => void {
    const added = (node: string, exit: NodeExit): void => listener(node, exit);
    this.#listeners.add(added);
    return () => void this.#listeners.delete(added);
  }

  /** Never calls the listener: as long as the harness runs, it can reach the processes of its own machine. */
  onLost(): () => void {
    return () => undefined;
  }

  async dispose(): Promise<readonly string[]> {
    this.#disposed = true;
    const left: string[] = [];
    await Promise.all(
      [...this.#nodes].map(async ([name, node]) => {
        try {
          // Not by its own policy: nothing that it does from now on is judged, so it is not worth a long wait.
          await enqueue(node, () => this.#end(node, (group) => terminate(group, this.#graceMs)));
        } catch (error) {
          left.push(`${name} (pid ${node.process?.pid}): ${String(error)}`);
        }
      }),
    );
    const strays = await killStrays(this.#table, this.#journal.runId);
    left.push(...strays.left.map((pid) => `process ${pid}, which a node started outside its process group`));
    left.push(...((await this.#disks?.close()) ?? []));
    await this.#networking.close();
    if (left.length === 0) this.#journal.append({ entry: 'disposed' });
    return left;
  }

  #dataDirectoryOf(name: string): string {
    return path.resolve(this.#runDirectory, 'data', name);
  }

  /** The first process of each node. */
  #leaders(): ReadonlyMap<number, string> {
    return new Map(
      [...this.#nodes].flatMap(([name, { process }]) => (process === undefined ? [] : [[process.pid, name] as const])),
    );
  }

  async #losePower(name: string, disks: OwnDisks): Promise<PowerLoss> {
    const node = this.#find(name);
    let loss: PowerLoss | undefined;
    await enqueue(node, async () => {
      // After a real power failure, no program sees its disk fail. A paused one doesn't either.
      await suspend(node);
      await disks.cutPower(name);
      await this.#end(node, kill);
      loss = await disks.returnPower(name);
    });
    return loss ?? { keptSynced: false, lostUnsynced: false };
  }

  async #spawn(spec: NodeSpec, command: readonly string[]): Promise<NodeProcess> {
    refuseMissingProgram(spec);
    await this.#networking.beforeStart?.();
    return startNodeProcess(this.#inNetwork(spec, command), this.#runDirectory, this.#journal, this.#table);
  }

  #inNetwork(spec: NodeSpec, command: readonly string[]): NodeSpec {
    const argv = this.#networking.commandIn(spec.name, command, this.#user);
    return { ...spec, argv, env: { ...this.#networking.variablesOf?.(spec.name), ...spec.env } };
  }

  async #launch(node: Node): Promise<void> {
    if (this.#disposed) throw new Error(`Cannot start ${node.spec.name}: the driver has been disposed.`);
    // The search for those processes would also find the new ones.
    await node.remainderEnded;
    const { spec } = node;
    const process = await this.#spawn(spec, this.clocks?.commandWith(spec.name, spec.argv) ?? spec.argv);
    node.process = process;
    node.ending = false;
    node.isOverdue = false;
    delete node.exit;
    void process.exited.then((exit) => {
      node.exit = exit;
      const expected = node.ending;
      // When a node dies by itself, processes that it started may live on. They would keep its port and its files in
      // use.
      if (!expected) node.remainderEnded = process.group.signal('SIGKILL').catch(() => undefined);
      for (const listener of this.#listeners) listener(node.spec.name, { pid: process.pid, exit, expected });
    });
  }

  async #stop(node: Node): Promise<void> {
    const { name, stop } = node.spec;
    let wouldBePid1 = false;
    await this.#end(node, async (group) => {
      if (stop === undefined) return terminate(group, this.#graceMs);
      wouldBePid1 = stop.isPid1 === true && (await isOneProgram(group));
      if (await askToStop(group, stop)) return true;
      node.isOverdue = true;
      return kill(group);
    });
    if (wouldBePid1 && stop !== undefined && node.exit === stop.signal) this.#remark?.(remarkOnPid1(name, stop));
  }

  /** Resolves once the whole process group is gone and the exit code is known. */
  async #end(node: Node, endGroup: (group: ProcessGroup) => Promise<boolean>): Promise<void> {
    const { process } = node;
    if (process === undefined) return;
    if (isRunning(node)) node.ending = true;
    if (!(await endGroup(process.group)))
      throw new Error(`${node.spec.name} (process group ${process.pid}) is still there after SIGKILL.`);
    await process.exited;
  }

  #find(name: string): Node {
    const node = this.#nodes.get(name);
    if (node === undefined)
      throw new Error(
        `There is no node ${name}; this driver has started: ${[...this.#nodes.keys()].join(', ') || 'none'}.`,
      );
    return node;
  }
}

async function suspend(node: Node): Promise<void> {
  const { name } = node.spec;
  const group = isRunning(node) ? node.process?.group : undefined;
  if (group === undefined)
    throw new Error(`Cannot pause ${name}: it isn't running (exit: ${node.exit ?? 'never started'}).`);
  const isStopped = async (): Promise<boolean> => (await group.members()).every(({ state }) => state === 'stopped');
  const stopped = await signalUntil(group, 'SIGSTOP', isStopped, signalShowsMs);
  if (!stopped || (await group.isGone()))
    throw new Error(`${name} got SIGSTOP but did not stop within ${signalShowsMs} ms.`);
}

function isRunning(node: Node): boolean {
  return node.process !== undefined && node.exit === undefined;
}

/** Runs a verb after the earlier verbs on this node, whether those succeeded or not. */
function enqueue(node: Node, verb: () => Promise<void>): Promise<void> {
  const turn = node.queue.then(verb, verb);
  node.queue = turn.catch(() => undefined);
  return turn;
}
