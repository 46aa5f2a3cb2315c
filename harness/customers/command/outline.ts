/**
 * Tells a command's fixtures from its steps, and cuts the steps into *parts*. Each part is a journey, whose effects
 * count from after all that comes before it until before all that follows:
 *
 *     TRUNCATE users │ POST /users, POST /pay │ DELETE /users/:id │ DELETE FROM plans
 *     fixture        │ part 1                 │ part 2            │ fixture
 *
 * So we need not guess whether that `DELETE /users/:id` only cleans up. It hides no second payment, and it still
 * gets its trials.
 */
import type { RequestView } from '../../../core/contracts/links.ts';
import { isPageData } from './steps.ts';

export type Request = Pick<RequestView, 'name' | 'protocol' | 'mayWrite' | 'purpose' | 'loadedAs'>;

/** A request of the command, with the names of the writes that services have sent until its next one. */
export interface Surveyed {
  readonly request: Request;
  readonly caused: string[];
}

/**
 * By the names of requests: what only a whole run shows. `reset`: a route that exists for tests. `deletion`: a step
 * that removes data at the beginning or the end. `trigger`: a write to a store that gives services work, as a job does.
 */
export type Outline = ReadonlyMap<string, 'reset' | 'deletion' | 'trigger'>;

const storeProtocols: readonly string[] = ['postgres', 'mysql', 'mongodb', 'redis'];
const removes = /(?:^|\(|, )(?:delete|truncate|drop\w*|[hx]?del|unlink|[lsz]rem|flush(?:db|all))\b/i;
const wipes = /(?:^|\(|, )(?:truncate|drop\w*|flush(?:db|all))\b/i;
const endsTransaction = /^(?:commit|rollback|abort|exec\b)/i;
const ofDeletion = /(?:DELETE|[Dd]elete|[Rr]emove|[Dd]estroy|[Pp]urge|[Cc]lean(?:up)?|[Cc]lear|[Tt]eardown)(?![a-z])/;
const ofReset = /reset|clean|clear|teardown|truncate|wipe|seed|fixture/i;
const ofTests = /\/_*(?:test|testing|e2e)_*\//i;
const ofSession = /(?:log|sign)[-_]?(?:in|out)|\/(?:sessions?|token)$/i;

export const isToStore = ({ protocol = '' }: Request): boolean => storeProtocols.includes(protocol);

/** A clean-up may log in first, and log out afterwards. */
const isWritingStep = (request: Request): boolean =>
  request.mayWrite === true && !isToStore(request) && !ofSession.test(request.name ?? '');

const isReset = ({ request: { name = '' }, caused }: Surveyed): boolean =>
  ofReset.test(name) && (ofTests.test(name) || caused.some((one) => wipes.test(one)));

/** One that only marks a row as deleted hides nothing. Writes to a file pass no proxy, so then the name decides. */
function isDeletion({ request: { name = '' }, caused }: Surveyed): boolean {
  const removals = caused.filter((one) => removes.test(one)).length;
  return ofDeletion.test(name) ? removals > 0 || caused.length === 0 : removals > 0 && removals === caused.length;
}

/** A deletion may respond first, and remove its rows while the test reads, deletes more, or has ended. */
function writingStepsIn(all: readonly Surveyed[]): readonly Surveyed[] {
  const steps: Surveyed[] = [];
  let deleting: Surveyed[] = [];
  for (const { request, caused } of all) {
    const step = { request, caused: [...caused] };
    const isNamed = ofDeletion.test(request.name ?? '');
    if (isWritingStep(request) && !isNamed) deleting = [];
    for (const earlier of deleting) earlier.caused.push(...caused.filter((one) => removes.test(one)));
    if (!isWritingStep(request)) continue;
    steps.push(step);
    if (isNamed) deleting.push(step);
  }
  return steps;
}

/** The last write has removed nothing so far, but would be a clean-up if it did. */
export function mayStillRemove(all: readonly Surveyed[]): boolean {
  const [last, ...earlier] = writingStepsIn(all).toReversed();
  // Where no write passes a proxy, a removal won't either.
  if (last === undefined || earlier.every(({ caused }) => caused.length === 0)) return false;
  return !last.caused.some((one) => removes.test(one)) && isDeletion({ ...last, caused: [...last.caused, 'DELETE'] });
}

export function outlineOf(all: readonly Surveyed[]): Outline {
  const writes = writingStepsIn(all);
  const steps = writes.filter((one) => !isReset(one));
  // At the beginning it would be a fixture, and get no trials. So it must do nothing else, such as a refund.
  const first = steps.findIndex(
    (one) => !isDeletion(one) || !one.caused.every((name) => removes.test(name) && !name.includes('/')),
  );
  const last = steps.findLastIndex((one) => !isDeletion(one));
  const deletions = last === -1 ? [] : [...steps.slice(0, first), ...steps.slice(last + 1)];
  return new Map([
    ...writes.filter(isReset).map(({ request }) => [request.name ?? '', 'reset'] as const),
    ...deletions.map(({ request }) => [request.name ?? '', 'deletion'] as const),
    ...triggersIn(all).map((name) => [name, 'trigger'] as const),
  ]);
}

/** A worker reacts a moment later, so any of the writes just before that may have caused it. */
function triggersIn(all: readonly Surveyed[]): readonly string[] {
  let recent: string[] = [];
  return all.flatMap(({ request, caused }) => {
    const { name = '' } = request;
    if (!isToStore(request) || removes.test(name)) recent = [];
    else if (request.mayWrite) recent.push(name);
    return caused.length > 0 ? recent.splice(0) : [];
  });
}

/** The number of a part, or a fixture that may write. */
export type Place = number | 'fixture';

/** How far one run of a command has come. */
export interface Position {
  /** Of its last request. */
  readonly place?: Place;
  readonly parts: number;
  /** The current part has begun with a deletion. */
  readonly isDeleting?: boolean;
  /** The run has made something that it could delete. */
  readonly hasMade?: boolean;
}

/** `undefined`: the request is no step and changes nothing, such as the SELECT of an assertion. */
export function positionAfter(before: Position, request: Request, outline: Outline): Position | undefined {
  const { name = '', mayWrite, purpose } = request;
  const role = outline.get(name);
  const { place, hasMade = false, isDeleting = false } = before;
  if (isToStore(request) && role !== 'trigger') {
    if (!mayWrite || endsTransaction.test(name)) return undefined;
    return { ...before, place: 'fixture', hasMade: hasMade || !removes.test(name) };
  }
  if (purpose !== 'work' || (place === 'fixture' && isPageData(request))) return undefined;
  // What such a deletion finds depends on the run before it.
  if (role === 'reset' || (role === 'deletion' && !hasMade)) return { ...before, place: 'fixture' };
  const writes = isWritingStep(request) || role === 'trigger';
  const deletes = role === 'deletion';
  const isNew = typeof place !== 'number' || (writes && deletes !== isDeleting);
  const parts = before.parts + (isNew ? 1 : 0);
  return { place: parts, parts, hasMade: hasMade || writes, isDeleting: isNew ? deletes : isDeleting };
}
