/**
 * Follows one pause of a worker. The nemesis calls its methods in this order:
 *
 * 1. `paused` finds the lease timestamps that the worker has set.
 * 2. `end` moves them into the past, so that a successor takes over without a wait of minutes.
 * 3. `beforeResume` takes a snapshot of the successor's work.
 * 4. `aftermath` compares the stores with that snapshot, and `restore` puts the timestamps back.
 */

import { type Baseline, tablesOf } from '../../../checkers/effects/index.ts';
import type { FaultPlane } from '../../../core/contracts/links.ts';
import { keyPatternOf } from '../../../core/evidence/journeys.ts';
import { isStatement, type TrafficRecord } from '../../../core/evidence/traffic.ts';
import { msOf } from '../../../core/util/nanoseconds.ts';
import type { EndedLease, Holding, LeaseWatch, PausePoint } from '../../../nemesis/takeover/index.ts';
import { objectsOf } from '../../plan/index.ts';
import type { Held, Row, Snapshot } from '../../system/index.ts';
import type { Masks } from '../effects/index.ts';
import { type Instance, rowOf } from '../instance/index.ts';
import { aftermathOf } from './aftermath.ts';
import { isSetByClaim } from './claimed.ts';
import { findLease, isUnrenewed, type Stores } from './find.ts';
import { leaseInStores } from './holder.ts';
import type { NodeWrites, Write } from './node-writes.ts';
import { endOutsideStores } from './outside.ts';
import type { Stamp } from './stamps.ts';

export interface LeaseOptions {
  readonly instance: Instance;
  readonly plane: Pick<FaultPlane, 'addRule' | 'onTraffic'>;
  readonly masks: Masks;
  readonly journeys: readonly Baseline[];
  readonly points: readonly PausePoint[];
  /** `false`: leases end only by themselves. */
  readonly ages: boolean;
  /** Absent: there is one customer at a time. */
  readonly idPrefix?: string;
}

/** The stores once a successor has done the job, and before the paused node goes on. */
export interface AfterTakeover {
  readonly holding: Holding;
  readonly snapshot: Snapshot;
  /** Those that had the lease. See `rowOf`. */
  readonly rows: ReadonlySet<string>;
}

/** A store that fails just now is unread, and holds an unknown lease. */
export async function readStores(instance: Instance): Promise<Stores> {
  const expiring = instance.system.state.expiring?.() ?? Promise.resolve([]);
  const [snapshot, keys] = await Promise.all([instance.snapshot(), expiring.catch(() => undefined)]);
  const unread = [...snapshot.unread, ...(keys ? [] : [{ name: 'expiring keys', reason: 'no response' }])];
  return { snapshot: { ...snapshot, unread }, expiring: keys ?? [] };
}

/** What the run has seen of the workers so far. */
interface KnownWork {
  readonly writes: NodeWrites;
  readonly onTakeover: ((seen: AfterTakeover) => void) | undefined;
  isOfAnyJob(record: TrafficRecord): boolean;
}

/** The state at the moment of the pause. `held`: the messages that a broker has given to the node. */
interface Paused {
  readonly at: number;
  readonly holding: Holding;
  readonly stores: Stores;
  readonly held: readonly Held[];
  readonly stamps: ReturnType<typeof findLease>;
}

export class Watch implements LeaseWatch {
  readonly #leases: KnownWork;
  readonly #options: LeaseOptions;
  readonly #before: Stores;
  #paused!: Paused;
  #beforeResume!: Snapshot;
  readonly #aged: Stamp[] = [];

  constructor(leases: KnownWork, options: LeaseOptions, before: Stores) {
    this.#leases = leases;
    this.#options = options;
    this.#before = before;
  }

  async paused(holding: Holding): Promise<void> {
    const at = this.#options.instance.system.clock.now();
    const stores = await readStores(this.#options.instance);
    const held = (await this.#options.instance.system.state.held?.()) ?? [];
    this.#paused = { at, holding, stores, held, stamps: this.#find(holding, stores) };
  }

  /** Its only lease is a lock that ends with its connection. */
  hasOnlySession(): boolean {
    const { holding, stamps, held } = this.#paused;
    const others = [...stamps.ofJob, ...stamps.ofNode, ...held];
    return others.length === 0 && this.#options.instance.system.plane.sessionLocksOf(holding.node).length > 0;
  }

  async end(): Promise<EndedLease> {
    const { instance, masks, ages } = this.#options;
    const { holding, held, stamps: atPause } = this.#paused;
    const stores = await readStores(instance);
    // Other nodes have finished their jobs since the pause began, and have renewed their own leases.
    const found = this.#find(holding, stores);
    const ofJob = found.ofJob.filter((stamp) => atPause.ofJob.some((one) => isUnrenewed(one, stamp)));
    for (const stamp of ages ? [...ofJob, ...found.ofNode] : [])
      if ((await instance.system.state.age([stamp])) > 0) this.#aged.push(stamp);

    const outside = await endOutsideStores(instance, holding, held, ages);
    // A job may have a lease of its own beside the leader's lock, and a reaper must notice its end.
    if (outside?.heldBy === 'broker' || (outside && this.#aged.length === 0)) return outside;
    const isRead = ({ name = '', to }: TrafficRecord): boolean =>
      stores.snapshot.unread.length === 0 &&
      instance.system.state.stores.includes(instance.roleOf(to)) &&
      ![instance.roleOf(to), ...objectsOf({ name })].some(masks.isIgnored);
    const hadStamps = atPause.ofJob.length + atPause.ofNode.length > 0;
    return leaseInStores(holding, {
      hadStamps,
      ofJob,
      ofNode: found.ofNode,
      aged: ages ? this.#aged : undefined,
      isRead,
    });
  }

  async beforeResume(isTakenOver: boolean): Promise<void> {
    const { instance } = this.#options;
    // After a takeover, a write that is fenced by its own lease must find that ended.
    if (!isTakenOver) await this.restore();
    this.#beforeResume = await instance.snapshot();
    const { holding, stamps } = this.#paused;
    const rows = new Set(stamps.ofJob.map(rowOf));
    if (isTakenOver) this.#leases.onTakeover?.({ holding, snapshot: this.#beforeResume, rows });
  }

  async aftermath(): ReturnType<LeaseWatch['aftermath']> {
    const { instance, masks, idPrefix } = this.#options;
    const { holding, stores, stamps } = this.#paused;
    const leased = new Set(stamps.ofJob.map(rowOf));
    const isOfJob = (table: string, key: string, row: Row): boolean => {
      const text = `${key} ${JSON.stringify(row)}`;
      return (
        idPrefix === undefined ||
        leased.has(rowOf({ table, key })) ||
        holding.customers.some((one) => text.includes(one))
      );
    };
    const isOfClaim = (table: string, column: string): boolean => isSetByClaim(holding.claim, table, column);
    const snapshots = {
      atPause: stores.snapshot,
      beforeResume: this.#beforeResume,
      afterwards: await instance.snapshot(),
    };
    const isOfOtherCustomer = (text: string): boolean => this.#isOfOtherCustomer(text, holding.customers);
    return aftermathOf({ ...snapshots, isOfJob, isOfClaim, isOfOtherCustomer }, masks);
  }

  async restore(): Promise<void> {
    const { state } = this.#options.instance.system;
    for (const { table, key, cell } of this.#aged.splice(0))
      if (cell !== undefined) await state.age([{ table, key, cell: { ...cell, from: cell.to, to: cell.from } }]);
  }

  /** `ofJob`: the timestamps that its claim has set. `ofNode`: those that its heartbeats renew. */
  #find({ node, claim, customers }: Holding, now: Stores): Paused['stamps'] {
    const { instance, journeys } = this.#options;
    const { clock } = instance.system;
    const writes = this.#leases.writes.of(node);
    const claimedAt = claim[0]?.endedAt ?? clock.now();
    const later = claim.length === 0 ? [] : writes.filter(({ record }) => record.endedAt >= claimedAt);
    const ofClaim = claim.filter(isStatement).map((record): Write => ({ record, text: record.path }));
    const kept = journeys
      .flatMap(({ states }) => states.at(-1) ?? [])
      .filter(({ kind }) => kind === 'rows' || kind === 'cache');
    const nowMs = Date.now();
    return findLease({
      ...{ before: this.#before, now, customers, claim, nowMs, roleOf: instance.roleOf },
      heartbeats: writes.filter(({ record }) => !this.#leases.isOfAnyJob(record)),
      ofJob: [...ofClaim, ...later],
      claimedMs: nowMs - msOf(clock.now() - claimedAt),
      lasting: tablesOf(kept),
      isCommon: (word) => this.#leases.writes.isCommon(word, node),
      isOfOtherCustomer: (text) => this.#isOfOtherCustomer(text, customers),
    });
  }

  #isOfOtherCustomer(text: string, own: readonly string[]): boolean {
    const { idPrefix } = this.#options;
    const named = (idPrefix && text.match(keyPatternOf(idPrefix))) || [];
    return own.length > 0 && named.length > 0 && !named.some((key) => own.includes(key));
  }
}
