/**
 * Tells whose a request is before it is forwarded: by the customer's id in it, by an id that the system has given to
 * that customer, or by an earlier statement of its transaction. It counts each customer's equal requests, so that a
 * debit and a credit with one statement stay two seams.
 */
import type { EdgeName, RequestView } from '../../../../core/contracts/links.ts';
import type { TrafficRecord } from '../../../../core/evidence/index.ts';
import { keyPatternOf } from '../../../../core/evidence/journeys.ts';
import { hasFailed, stormLabel } from '../../../../core/evidence/storm.ts';
import type { Occurrences } from '../../../../nemesis/aimed/index.ts';
import { clients } from '../../../../nemesis/index.ts';
import type { Instance, Learned } from '../../../learn/index.ts';
import { isDurable, type PlannedFailure, type SeenSeam } from '../../../plan/index.ts';
import { requestName } from '../../../workloads/index.ts';
import { createdBy, resourcesIn, serialOf, serialsAmong, serialsIn } from './created.ts';
import { parametersIn } from './parameters.ts';
import { nameOf, Sightings, signatureOf, twinsOf } from './sightings.ts';

interface Owned {
  readonly signature: string;
  readonly owners: readonly string[];
  /** How many such requests its first owner has had, with this one. */
  readonly count: number;
}

/** The request of the first customer who sends it, and whom nothing else has touched. */
export interface Aim extends Occurrences {
  customer: string | undefined;
  /** When that request arrived, or its response, if the fault comes after that. */
  heldAt?: number;
}

const searchedBytes = 16_384;
/** The parameters of a statement come after its text. */
const boundBytes = 1024;
/** No two customers have such a word by chance, as they do a serial number or a time. */
const anyId = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|(?<![\da-z])(?=[a-z]*\d)(?=\d*[a-z])[\da-z]{12,}/gi;

/** Among its customer's requests with the same signature, from 1. */
const nthOf = (seam: SeenSeam, journey: Learned): number =>
  twinsOf(seam, journey).filter(({ occurrence }) => occurrence <= seam.occurrence).length;

export class Owners {
  readonly stop: () => void;
  readonly sightings = new Sightings();
  /** By customer: the name of its first request that a storm has hit. */
  readonly firstInStorm = new Map<string, string>();
  readonly #instance: Instance;
  readonly #anyKey: RegExp;
  readonly #texts = new WeakMap<RequestView, { readonly first: string; readonly body: string }>();
  /** By the time of their arrival. */
  readonly #owned = new Map<number, Owned>();
  /** By an id or a path that the system has given. Empty: several customers have sent it. */
  readonly #followed = new Map<string, string>();
  /** By connection. */
  readonly #transactions = new Map<number | undefined, { readonly id: string; readonly owners: readonly string[] }>();
  /** A second fault could hide what the first has done to them. */
  readonly #touched = new Set<string>();
  /** In the order of their first requests. */
  readonly #arrivals: string[] = [];
  /** A worker may call with a serial number before its customer has been told. Such a call counts once it has ended. */
  readonly #early = new Map<number, { readonly signature: string; readonly serials: readonly string[] }>();
  #hasSerials = false;

  /** Must come before any fault, because the first rule that acts hides a request from the others. */
  constructor(instance: Instance) {
    const { plane, idPrefix } = instance.system;
    this.#instance = instance;
    this.#anyKey = keyPatternOf(idPrefix);
    const removeRule = plane.addRule({
      id: 'owners',
      read: (request, ...parts) => {
        const [first = '', body = ''] = parts.map((part) => part?.toString('latin1', 0, searchedBytes));
        this.#texts.set(request, { first, body });
      },
      decide: (request) => void this.#begin(request),
    });
    const stopListening = plane.onTraffic((record) => this.#end(record));
    this.stop = () => {
      removeRule();
      stopListening();
    };
  }

  readonly of = ({ receivedAt }: Pick<RequestView, 'receivedAt'>): readonly string[] =>
    this.#owned.get(receivedAt)?.owners ?? [];

  /** Is it that request of the customer who has come as this one, from 0? */
  isAt({ receivedAt }: RequestView, seam: SeenSeam, journey: Learned, position: number): boolean {
    const { signature, count, owners: [owner] = [] } = this.#owned.get(receivedAt) ?? {};
    const isOwn = owner !== undefined && owner === this.#arrivals[position];
    return isOwn && signature === signatureOf(seam) && count === nthOf(seam, journey);
  }

  hasSent(seam: SeenSeam, journey: Learned, position: number): boolean {
    const count = this.sightings.data.counts.get(`${this.#arrivals[position]} ${signatureOf(seam)}`) ?? 0;
    return count >= nthOf(seam, journey);
  }

  /** `position`: only the customer who has come as this one, from 0. */
  aimAt({ seam, kind: { lasts } }: PlannedFailure, journey: Learned, position?: number): Aim {
    const { roleOf, system } = this.#instance;
    const nth = nthOf(seam, journey);
    const aim: Aim = {
      customer: undefined,
      description: `${seam.from}->${seam.to} ${seam.request}`,
      covers: ({ from, to }) => roleOf(from) === seam.from && roleOf(to) === seam.to,
      matches: ({ receivedAt }, isAfter) => {
        const { signature, count = 0, owners: [owner, other] = [] } = this.#owned.get(receivedAt) ?? {};
        const isDue = count === nth || (lasts !== undefined && count > nth && aim.customer !== undefined);
        if (signature !== signatureOf(seam) || !isDue || owner === undefined || other) return false;
        if (position !== undefined && this.#arrivals[position] !== owner) return false;
        if (aim.customer === undefined && !this.#touched.has(owner)) aim.customer = owner;
        if (aim.customer !== owner) return false;
        this.#touched.add(owner);
        if (!isAfter) aim.heldAt ??= receivedAt;
        return true;
      },
      counts: (_request, seen) => {
        const counts = seam.record?.effect === 'none' || seen?.effect !== 'none';
        if (counts) aim.heldAt ??= system.clock.now();
        return counts;
      },
      nth: 1,
      times: lasts === undefined ? 1 : Number.POSITIVE_INFINITY,
    };
    return aim;
  }

  #nameOf({ from, to }: EdgeName, request: RequestView | TrafficRecord): string {
    const { roleOf, names } = this.#instance;
    return nameOf({ from: roleOf(from), to: roleOf(to) }, names.steady(requestName(request), request.ids));
  }

  #begin(request: RequestView): void {
    if (request.purpose === 'setup') return;
    const { first = '', body = '' } = this.#texts.get(request) ?? {};
    const head = [request.path, ...Object.values(request.headers), first].join(' ');
    const text = `${head} ${body}`;
    const bound = request.protocol === 'postgres' ? first.slice(-boundBytes) : '';
    const { numbers, uuids } = parametersIn(Buffer.from(bound, 'latin1'));
    const [ofHead, ofBody] = [[...(head.match(anyId) ?? []), ...uuids], body.match(anyId) ?? []];
    const paths =
      request.protocol === 'http1' ? resourcesIn(request.path).map((one) => this.#atCallee(request, one)) : [];
    const sure = this.#withTransaction(request, head.match(this.#anyKey) ?? this.#ownersOf([...ofHead, ...paths]));
    const otherwise = (): readonly string[] => {
      const named = body.match(this.#anyKey) ?? this.#ownersOf(ofBody);
      return named.length > 0 ? named : this.#bySerial(request, text, numbers);
    };
    const owners = sure.length > 0 ? sure : this.#withTransaction(request, otherwise());
    if (owners.length === 0 && this.#instance.system.settler.activity.background.mayInclude(request)) return;
    const [owner = '', other] = owners;
    if (request.edge.from === clients && owner !== '' && !this.#arrivals.includes(owner)) this.#arrivals.push(owner);
    if (owner !== '' && other === undefined)
      this.#follow(request, owner, [...ofHead, ...ofBody, ...paths.filter((one) => this.#followed.has(one))]);
    const signature = `${this.#nameOf(request.edge, request)}\n${request.shape}`;
    const { unsure, senders } = this.sightings.data;
    if (sure.length === 0) unsure.add(signature);
    if (owner !== '') senders.set(signature, (senders.get(signature) ?? new Set()).add(request.edge.from));
    const serials = owners.length === 0 && request.protocol === 'http1' ? serialsIn(text) : [];
    if (serials.length > 0) this.#early.set(request.receivedAt, { signature, serials });
    else this.#count(request, signature, owners);
  }

  #count({ receivedAt }: Pick<RequestView, 'receivedAt'>, signature: string, owners: readonly string[]): void {
    const [owner = ''] = owners;
    const count = (this.sightings.data.counts.get(`${owner} ${signature}`) ?? 0) + 1;
    const sent = this.sightings.data.sent.get(signature) ?? { owners: new Set(), mostOften: 0 };
    this.sightings.data.counts.set(`${owner} ${signature}`, count);
    this.sightings.data.sent.set(signature, {
      owners: sent.owners.add(owners.length),
      mostOften: Math.max(count, sent.mostOften),
    });
    this.#owned.set(receivedAt, { signature, owners, count });
  }

  #ownersOf(ids: readonly string[]): readonly string[] {
    return [...new Set(ids.flatMap((id) => this.#followed.get(id) || []))];
  }

  /** Another parameter may be a number that runs almost in step. Then the statement is left without an owner. */
  #bySerial({ path }: RequestView, text: string, numbers: readonly string[]): readonly string[] {
    if (!this.#hasSerials) return [];
    const possible = this.#ownersOf(serialsAmong(path, numbers));
    return possible.length === 1 ? possible : this.#ownersOf(serialsIn(text));
  }

  /** A response may list what others have ordered, so only a request shows that customers share an id. */
  #follow(request: RequestView, owner: string, sent: readonly string[]): void {
    const claim = (id: string): void =>
      void this.#followed.set(id, (this.#followed.get(id) ?? owner) === owner ? owner : '');
    for (const id of sent) claim(id);
    const mayCreate = request.edge.from === clients && request.method === 'POST';
    let response = '';
    const { readResponse } = request;
    request.readResponse = (bytes) => {
      readResponse?.(bytes);
      const part = bytes.toString('latin1', 0, searchedBytes - response.length);
      response += part;
      for (const id of part.match(anyId) ?? []) if (!this.#followed.has(id)) this.#followed.set(id, owner);
      const created = mayCreate && part !== '' ? createdBy(request.path, response) : undefined;
      if (created === undefined) return;
      claim(this.#atCallee(request, created));
      claim(serialOf(created));
      this.#hasSerials = true;
    };
  }

  #atCallee({ edge }: RequestView, path: string): string {
    return `${this.#instance.roleOf(edge.to)} ${path}`;
  }

  #end(record: TrafficRecord): void {
    const early = this.#early.get(record.receivedAt);
    if (early && this.#early.delete(record.receivedAt))
      this.#count(record, early.signature, this.#ownersOf(early.serials));
    const owners = this.of(record);
    const isCall = record.published !== undefined || (record.protocol?.startsWith('http') && record.effect !== 'none');
    for (const key of isCall || (record.purpose === 'work' && isDurable(record)) ? owners : []) {
      const name = this.#nameOf(record, record);
      this.sightings.data.writers.set(name, (this.sightings.data.writers.get(name) ?? new Set()).add(key));
    }
    for (const key of record.faults.includes(stormLabel) ? owners : [])
      if (!this.firstInStorm.has(key)) this.firstInStorm.set(key, this.#nameOf(record, record));
    if (hasFailed(record)) for (const key of owners) this.#touched.add(key);
    else if (record.effect === 'none' && owners.length > 0)
      this.sightings.data.inVain.add(this.#nameOf(record, record));
  }

  #withTransaction({ connection, transaction: id }: RequestView, named: readonly string[]): readonly string[] {
    const open = this.#transactions.get(connection);
    const owners = [...new Set([...(open !== undefined && open.id === id ? open.owners : []), ...named])];
    if (id !== undefined) this.#transactions.set(connection, { id, owners });
    return owners;
  }
}
