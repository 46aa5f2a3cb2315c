/**
 * Selects the requests that a fault hits. `from` and `to` each name a node, a role or a stand-in; empty means any node.
 * `kind` is the kind of request, as the target classifies it, or the command of a protocol that has commands. `key` is
 * a prefix of the key of the object that the request is about. `name` is how the request's name begins. For a target
 * without `classify`, an effect is an HTTP request whose method isn't safe (RFC 9110), or a write in another protocol.
 * A target with `classify` has said what its effects are, so other writes count only on the way to a node that `to`
 * names.
 */

import type { EdgeName, RequestView } from '../core/contracts/links.ts';
import { requestKinds } from '../core/evidence/index.ts';
import type { PlannedFault, TargetProbe } from './nemesis.ts';

export type SelectableRequest = Pick<RequestView, 'edge' | 'kind' | 'key' | 'command'> &
  Partial<Pick<RequestView, 'method' | 'path' | 'name' | 'alias' | 'purpose' | 'mayWrite' | 'otherKinds' | 'offers'>>;

const unsafeMethods: readonly unknown[] = ['POST', 'PUT', 'PATCH', 'DELETE'];
/** `kind` may name one of these, so that a fault can be aimed at HTTP requests without `classify`. */
const httpMethods: ReadonlySet<unknown> = new Set(['GET', 'HEAD', ...unsafeMethods]);

/** Not a call of gRPC, which is a POST even if it only reads, not a query of GraphQL, and not the DELETE of SQL. */
const isUnsafeHttp = ({ method, command, alias, mayWrite, path = '' }: SelectableRequest): boolean =>
  unsafeMethods.includes(method) &&
  (alias === undefined || mayWrite === true) &&
  (command === undefined || (command === method && path.startsWith('/')));

/** Only if `classify` has given it no kind. */
const isOtherWrite = ({ kind, command, mayWrite, purpose = 'work', path = '' }: SelectableRequest): boolean =>
  mayWrite === true &&
  command !== undefined &&
  kind === command &&
  purpose === 'work' &&
  !(httpMethods.has(command) && path.startsWith('/'));

export interface LinkSelector {
  /** The fault says which requests it means, rather than effects of any kind. */
  readonly namesKind: boolean;
  readonly byName?: boolean;
  /** It asks nothing of a request, so a link on which none can be found will do. */
  readonly allowsTurns: boolean;
  readonly description: string;
  /** What it is aimed at, if that is a certain kind of request, but not what the target calls an effect. */
  readonly otherKind?: string;
  matches(request: SelectableRequest): boolean;
  /**
   * Would a fault at this request mean nothing? That is so for a COMMIT of nothing, and for heartbeats and polls unless
   * the fault names them.
   */
  isChatter(request: Pick<RequestView, 'purpose' | 'mayWrite' | 'isPoll'>): boolean;
  /** Can a request on this link match? */
  covers(edge: EdgeName): boolean;
}

export const linkOptions = {
  from: { default: '', description: 'node or role that sends the requests, or client; any caller if empty' },
  to: { default: '', description: 'node or role that receives the requests; any node if empty' },
  kind: {
    default: '',
    description:
      'kind of request, as the target classifies it (effect, replica-write, …), or a command (COMMIT, SET); any kind if empty',
  },
  name: {
    default: '',
    description:
      'only requests whose name begins like this, with * for any text (INSERT orders, POST /orders/*/cancel)',
  },
  key: {
    default: '',
    description: 'only requests about objects whose key begins with this (stock/, sku-7); any object if empty',
  },
} as const;

/** The same options for faults that by default hit only requests with an effect in another service. */
export const effectOptions = { ...linkOptions, kind: { ...linkOptions.kind, default: requestKinds.effect } } as const;

/**
 * Properties that the target must have for these options: only its `classify` knows the kind and the key of a request.
 * `hasCommands`: a protocol of its links names them too.
 */
export function membersToSelect(options: PlannedFault['options'], hasCommands = false): readonly string[] {
  const { kind = '', key = '' } = options;
  const isKnown = kind === '' || httpMethods.has(kind) || kind === requestKinds.effect;
  return (isKnown && key === '') || namesCommand(options, hasCommands) ? [] : ['classify'];
}

/** Is the fault aimed at what a protocol calls by its own name, instead of at a kind that checkers know? */
function namesCommand({ kind = '' }: PlannedFault['options'], hasCommands = false): boolean {
  return hasCommands && !Object.values<unknown>(requestKinds).includes(kind);
}

/** Throws if `from` or `to` is neither a node nor a role of the target. */
export function selectLinks(
  fault: PlannedFault,
  target: Pick<TargetProbe, 'nodes' | 'nodesOfRole' | 'standIns' | 'unclassified'>,
  definitions: typeof linkOptions | typeof effectOptions = linkOptions,
): LinkSelector {
  const wanted = (option: keyof typeof linkOptions): string =>
    String(fault.options[option] ?? definitions[option].default);
  const from = namesOf(fault, 'from', wanted('from'), target);
  const to = namesOf(fault, 'to', wanted('to'), target);
  const name = wanted('name');
  const kind = name !== '' && wanted('kind') === requestKinds.effect ? '' : wanted('kind');
  const prefix = wanted('key');
  const isExplicit = name !== '' || (kind !== '' && kind !== requestKinds.effect);
  const byMethod = kind === requestKinds.effect && target.unclassified === true;
  const meansAnyWrite = kind === requestKinds.effect && (byMethod || to !== undefined);
  const named = byMethod ? 'writes' : `${kind} ${name}`.trim();
  // A `classify` that was written for the target's own requests must not hide those of stand-ins.
  const isOutside = ({ edge, kind: given }: SelectableRequest): boolean =>
    given === undefined && (target.standIns ?? []).some((one) => one === edge.from || one === edge.to);
  const isOfKind = (request: SelectableRequest): boolean =>
    kind === '' ||
    kind === request.kind ||
    request.otherKinds?.includes(kind) === true ||
    (httpMethods.has(kind) && kind === request.method) ||
    ((byMethod || (kind === requestKinds.effect && isOutside(request))) && isUnsafeHttp(request)) ||
    (meansAnyWrite && isOtherWrite(request));
  const about = [named, prefix === '' ? '' : `${prefix}…`].filter((part) => part !== '').join(' ');
  const covers = (edge: EdgeName): boolean => (from?.has(edge.from) ?? true) && (to?.has(edge.to) ?? true);
  return {
    description: `${wanted('from') || 'any node'}->${wanted('to') || 'any node'}${about === '' ? '' : ` (${about})`}`,
    ...(named === '' || named === requestKinds.effect ? {} : { otherKind: named }),
    namesKind: kind !== requestKinds.effect,
    byName: name !== '',
    isChatter: ({ purpose, mayWrite, isPoll }) =>
      isExplicit ? purpose === 'idle' && mayWrite === true : purpose === 'idle' || isPoll === true,
    allowsTurns: (kind === '' || meansAnyWrite) && name === '' && prefix === '',
    matches: (request) =>
      covers(request.edge) &&
      isOfKind(request) &&
      (request.key ?? '').startsWith(prefix) &&
      (beginsLike(request.name ?? '', name) || beginsLike(request.alias ?? '', name)),
    covers,
  };
}

/** A `*` in the pattern stands for any text. */
export function beginsLike(text: string, pattern: string): boolean {
  const [first = '', ...others] = pattern.split('*');
  let at = text.startsWith(first) ? first.length : -1;
  for (const part of others) {
    const found = at === -1 ? -1 : text.indexOf(part, at);
    at = found === -1 ? -1 : found + part.length;
  }
  return at !== -1;
}

function namesOf(
  fault: PlannedFault,
  option: string,
  wanted: string,
  target: Pick<TargetProbe, 'nodes' | 'nodesOfRole' | 'standIns'>,
): ReadonlySet<string> | undefined {
  return wanted === '' ? undefined : new Set(callersNamed(`${fault.nemesis}: ${option}`, wanted, target));
}

/** The clients of the harness, as links name them. */
export const clients = 'client';

/** Like `nodesNamed`, but links also have clients and stand-ins at their ends. */
export function callersNamed(
  origin: string,
  name: string,
  target: Pick<TargetProbe, 'nodes' | 'nodesOfRole' | 'standIns'>,
): readonly string[] {
  return isInHarness(name, target) ? [name] : nodesNamed(origin, name, target);
}

/** Does this name the clients or a stand-in? A role of the target that has the name of the clients comes first. */
export function isInHarness(name: string, target: Pick<TargetProbe, 'nodes' | 'nodesOfRole' | 'standIns'>): boolean {
  if (target.standIns?.includes(name) === true) return true;
  return name === clients && target.nodesOfRole(name).length === 0 && !target.nodes.includes(name);
}

/**
 * The nodes of the role `name`, or the one node with that name. Throws if there is neither; `origin` names the option
 * in the message.
 */
export function nodesNamed(
  origin: string,
  name: string,
  target: Pick<TargetProbe, 'nodes' | 'nodesOfRole'>,
): readonly string[] {
  const ofRole = target.nodesOfRole(name);
  if (ofRole.length > 0) return ofRole;
  if (target.nodes.includes(name)) return [name];
  throw new Error(`${origin}=${name} is neither a node nor a role; there are ${target.nodes.join(', ')}`);
}

export function linkNameOf(request: Pick<RequestView, 'edge'>): string {
  return `${request.edge.from}->${request.edge.to}`;
}
