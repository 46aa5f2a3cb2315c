/**
 * Names the requests of one journey so that another run finds them again: link, request without its values, and
 * occurrence. Background traffic is not counted, since its amount depends on timing.
 */

import { withoutActions, withoutScripts } from '../../checkers/effects/index.ts';
import type { EdgeName, FaultPlane, RequestView } from '../../core/contracts/links.ts';
import type { Seam } from '../../core/evidence/exploration.ts';
import type { TrafficRecord } from '../../core/evidence/index.ts';
import { clients } from '../../nemesis/index.ts';
import { takesSessionLock } from '../../proxy/index.ts';
import { type Background, requestName } from '../workloads/index.ts';

export interface SeenSeam extends Seam {
  /** Without the occurrence. */
  readonly name: string;
  readonly occurrence: number;
  /** Since the journey began. */
  readonly atMs: number;
  /** The idle system sends it too, so only its response shows that it is work. */
  readonly isPoll: boolean;
  /** Such a request that takes a lock, which its node has done before its work for this journey. */
  isLock?: true;
  /** The nodes of the role that it was sent to. */
  readonly callees: Set<string>;
  /** Absent: it is a turn on a link that can't be read. */
  readonly view?: RequestView;
  record?: TrafficRecord;
  /** It is the first durable write after this poll, which has found work without taking it. */
  poll?: FruitfulPoll;
  /** See `writesAfterAnswers`. */
  readonly isAfterAnswer?: true;
  /** Its node was serving a request that has nothing to do with it. See `overlapsByChance`. */
  readonly isBesideRequest?: true;
  /** It is a job's, and came while the customer waited for a step that doesn't need it. See `meetsStepByChance`. */
  readonly isBesideStep?: true;
  /** It is the customer's, and a provider takes money meanwhile. */
  readonly pays?: true;
  /** The project's files that its stack passes. Absent: no stack was seen. */
  readonly files?: readonly string[];
  /** In a suite: the same for the seams of other tests that are this one over again. See `steps.ts`. */
  readonly place?: string;
  /** With `--changed`: a stack of its step passes a changed file, or the change names a table that its step writes. */
  readonly change?: 'touched' | 'likely';
  /** Why a trial here may hit another request, or leaves some out. It can then find a mistake, but never hold. */
  readonly doubt?: string;
}

export interface FruitfulPoll {
  readonly record: TrafficRecord;
  readonly to: string;
  /** 0: it is not known. */
  readonly periodNs: number;
}

/** Others can see what it has done. */
export const isDurable = ({ effect, transaction, name = '' }: TrafficRecord): boolean =>
  effect === 'applied' || (effect === 'unknown' && (transaction === undefined || /^(?:COMMIT|EXEC)/.test(name)));

export const isDurableWork = ({ record, isPoll }: SeenSeam): boolean =>
  !isPoll && record?.purpose === 'work' && isDurable(record);

export const bringsWork = ({ isPoll, isLock, poll, record }: SeenSeam): boolean =>
  (isPoll && !isLock) || poll !== undefined || record?.purpose === 'delivery';

const takesLock = (record: TrafficRecord): boolean =>
  record.protocol === 'redis'
    ? record.effect === 'applied' && /^SETNX |^SET \S*(?:lock|mutex|lease|leader)/i.test(record.name ?? '')
    : takesSessionLock(record) && record.status === 200 && !record.isEmpty;

export const seamName = ({ from, to, request }: Seam): string => `${from}>${to} ${request}`;

const pollMark = ' (poll)';

const plainNameOf = ({ name, view }: SeenSeam): string =>
  view?.alias !== undefined && name === view.name && view.protocol !== 'redis'
    ? view.alias
    : withoutScripts(withoutActions(name));

/** Under load, a poll that is found by its customer's id is not `isPoll`, but keeps its name. */
const markOf = ({ request, view }: SeenSeam): string =>
  view?.protocol === 'redis' && request.includes(pollMark) ? pollMark : '';

/** Its `request` if operations of GraphQL, server actions and scripts of Redis had no names, such as `POST / #2`. */
export function aliasOf(seam: SeenSeam, all: readonly SeenSeam[]): string {
  if (plainNameOf(seam) === seam.name) return seam.request;
  const shownOf = (one: SeenSeam): string => plainNameOf(one) + markOf(one);
  const plain = shownOf(seam);
  const alike = all.filter((one) => one.from === seam.from && one.to === seam.to && shownOf(one) === plain);
  const at = alike.findIndex(({ request }) => request === seam.request);
  return at <= 0 ? plain : `${plain} #${at + 1}`;
}

/** The name of a trial with the alias of each of these seams that is a script. Absent: it has none of them. */
export function withAliasesOfScripts(trial: string, all: readonly SeenSeam[]): string | undefined {
  const aliased = all
    .filter(({ name }) => withoutScripts(name) !== name)
    // `#2` must be replaced before the name that it begins with.
    .toSorted((a, b) => b.request.length - a.request.length)
    .reduce(
      (text, seam) => text.replaceAll(seamName(seam), () => seamName({ ...seam, request: aliasOf(seam, all) })),
      trial,
    );
  return aliased === trial ? undefined : aliased;
}

/** The tables or keys in its name, such as `INCR requests` or `COMMIT(INSERT orders, UPDATE stock)`. */
export const objectsOf = ({ name }: Pick<SeenSeam, 'name'>): readonly string[] =>
  [...withoutScripts(name).matchAll(/[A-Za-z]+ ([^\s,)]+)/g)].map(([, object = '']) => object);

/** The name of a table may begin with its store, and with its database or schema. */
export const isTableOf = (object: string, table: string): boolean =>
  table === object || table.endsWith(`/${object}`) || table.endsWith(`.${object}`);

/** The customer's last request before it, or itself. */
export const stepOf = (seam: SeenSeam, all: readonly SeenSeam[]): SeenSeam | undefined =>
  all.slice(0, all.indexOf(seam) + 1).findLast(({ from }) => from === clients);

export interface SeamWatchOptions {
  readonly plane: Pick<FaultPlane, 'addRule' | 'onTraffic'>;
  readonly background: Background;
  readonly now: () => number;
  readonly roleOf: (node: string) => string;
  readonly isSparing: () => boolean;
  /** The name of a request, as it is in every run. */
  readonly steady: (name: string, ids?: readonly string[]) => string;
}

/** Equal requests to different nodes of a role within this time are one, sent to a quorum. */
export const fanOutNs = 250e6;
/** The turn after these stands for all the others. */
export const turnsMax = 30;
export const turnName = 'turn';

export class SeamWatch {
  readonly stop: () => void;
  readonly #options: SeamWatchOptions;
  readonly #ofRequest = new WeakMap<RequestView, SeenSeam>();
  /** By the time of their arrival. */
  readonly #open = new Map<number, RequestView>();
  /** By link and name. */
  readonly #byName = new Map<string, SeenSeam[]>();
  /** By node: the polls that no write has followed yet. */
  readonly #polls = new Map<string, FruitfulPoll[]>();
  /** By node: the last lock that it has taken as it does when idle. */
  readonly #locks = new Map<string, { readonly view: RequestView; readonly record: TrafficRecord }>();
  #beganAt = 0;
  #isChecking = false;

  /** Must come before any fault, because the first rule that acts hides a request from the others. */
  constructor(options: SeamWatchOptions) {
    this.#options = options;
    const { plane, background } = options;
    const isSparing = (): boolean => this.#isChecking || options.isSparing();
    const removeRule = plane.addRule({
      id: 'seams',
      decide: (request) => {
        if (isSparing()) return undefined;
        this.#open.set(request.receivedAt, request);
        if (!background.mayInclude(request))
          this.#ofRequest.set(
            request,
            this.#count(request.edge, options.steady(requestName(request), request.ids), request),
          );
        return undefined;
      },
      // A long poll that began during a check may still deliver the journey's message.
      decideAtResponse: (request) =>
        void (!isSparing() && background.mayInclude(request) && this.#open.set(request.receivedAt, request)),
      decideTurn: (edge) => void (isSparing() || this.#count(edge, turnName)),
    });
    const stopListening = plane.onTraffic((record) => {
      const request = this.#open.get(record.receivedAt);
      this.#open.delete(record.receivedAt);
      const periodNs =
        request && record.effect === 'none' && record.status === 200 ? background.periodOfFruitful(record) : undefined;
      if (periodNs !== undefined && record.purpose === 'work')
        this.#polls.set(record.from, [
          ...(this.#polls.get(record.from) ?? []),
          { record, periodNs, to: options.roleOf(record.to) },
        ]);
      if (request === undefined) return;
      if (background.includes(record)) {
        if (record.problem === 'NOSCRIPT') this.#uncount(request);
        if (takesLock(record) && background.isUsual(record)) this.#locks.set(record.from, { view: request, record });
        return;
      }
      const isFruitful = record.effect !== 'none' || record.purpose === 'delivery';
      const seam =
        this.#ofRequest.get(request) ??
        (isFruitful ? this.#count(request.edge, requestName(request), request, true) : undefined);
      if (seam === undefined) return;
      seam.record ??= record;
      const poll = isDurable(record) ? this.#polls.get(record.from)?.shift() : undefined;
      if (poll !== undefined) seam.poll = poll;
      if (isDurable(record)) this.#countLockOf(record.from);
    });
    this.stop = () => {
      removeRule();
      stopListening();
    };
  }

  begin(): void {
    this.#beganAt = this.#options.now();
    this.#byName.clear();
    this.#polls.clear();
  }

  /** What a check makes the services read is no seam of the journey. */
  async without<Result>(check: () => Result): Promise<Awaited<Result>> {
    this.#isChecking = true;
    try {
      return await check();
    } finally {
      this.#isChecking = false;
    }
  }

  /** Since `begin`, in their order. */
  get seen(): readonly SeenSeam[] {
    const all = [...this.#byName.values()].flat();
    return all
      .filter(({ view, record, occurrence }) => (view ? record : occurrence <= turnsMax + 1))
      .sort((a, b) => a.atMs - b.atMs);
  }

  /** `undefined`: it may be background. */
  seamOf(request: RequestView): SeenSeam | undefined {
    return this.#ofRequest.get(request);
  }

  /** Has the journey come as far as this seam with that request? `undefined`: it is no occurrence of the seam. */
  isAt({ name, occurrence, isPoll }: SeenSeam, request: object): boolean | undefined {
    const seen = this.seamOf(request as RequestView);
    return seen?.name === name && !isPoll ? seen.occurrence >= occurrence : undefined;
  }

  /** Redis didn't have the script, so the client sends it again. That is the same occurrence, and not a further one. */
  #uncount(request: RequestView): void {
    const seam = this.#ofRequest.get(request);
    const same = seam && this.#byName.get(seamName({ ...seam, request: seam.name }));
    if (seam !== undefined && same?.at(-1) === seam) same.pop();
  }

  /** A node that dies with its lock, or never hears that it has it, may keep all others from their work. */
  #countLockOf(node: string): void {
    const { view, record } = this.#locks.get(node) ?? {};
    if (view === undefined) return;
    const name = requestName(view);
    if ([...this.#byName.values()].some(([first]) => first?.isPoll && first.name === name)) return;
    Object.assign(this.#count(view.edge, name, view, true), { record, isLock: true });
  }

  #count(edge: EdgeName, name: string, view?: RequestView, isPoll = false): SeenSeam {
    const { roleOf, now } = this.#options;
    const from = roleOf(edge.from);
    const to = roleOf(edge.to);
    const shown = isPoll ? name + pollMark : name;
    const key = seamName({ from, to, request: shown });
    const earlier = this.#byName.get(key) ?? [];
    this.#byName.set(key, earlier);
    const isCopyOf = ({ view: first, callees }: SeenSeam): boolean =>
      first?.edge.from === edge.from &&
      first.path === view?.path &&
      first.attempt === view.attempt &&
      !callees.has(edge.to) &&
      view.receivedAt - first.receivedAt < fanOutNs;
    const occurrence = earlier.length + 1;
    const request = occurrence === 1 ? shown : `${shown} #${occurrence}`;
    const atMs = (now() - this.#beganAt) / 1e6;
    const seam = earlier.find(isCopyOf) ?? {
      from,
      to,
      request,
      name,
      occurrence,
      atMs,
      isPoll,
      callees: new Set(),
      ...(view && { view }),
    };
    if (seam.callees.size === 0) earlier.push(seam);
    seam.callees.add(edge.to);
    return seam;
  }
}
