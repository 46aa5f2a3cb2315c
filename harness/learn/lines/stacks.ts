/**
 * Cuts each stack where it stops being that of its request. Libraries send what is waiting in their queues from
 * whatever callback comes next, and the frames behind that are another caller's.
 */
import type { Frame } from './frames.ts';
import type { Sent } from './join.ts';
import type { Gate } from './notes.ts';

/** A pool hands the connection that one caller gives back to the next. */
const givesBack = /(?:^|\.)_?release(?:Connection|Client)?$/;
/** The application has only made a client, and asks for its requests elsewhere. */
const onlyOpens = /^new |(?:^|\.)(?:connect|create(?:Client|Connection|Pool))$/i;

export type Stack = readonly (Frame | Gate)[];

/**
 * `requests`: of one node, in their order, without logins and the like. Each has the stacks of all writes that may have
 * sent it.
 */
export function ownFrames(
  requests: readonly (readonly [Sent, readonly Stack[]])[],
): ReadonlyMap<Sent, readonly Frame[]> {
  const usedGates = new Set<string>();
  const usedConnections = new Set<number | undefined>();
  const found = new Map<Sent, readonly Frame[]>();
  for (const [request, stacks] of requests) {
    const { connection } = request.view;
    // The caller that has scheduled a callback, or has opened a connection, is first in its queue.
    const mayPass = ({ gate, isOpening }: Gate): boolean =>
      !usedGates.has(gate) && !(isOpening && usedConnections.has(connection));
    found.set(request, commonStartOf(stacks.map((stack) => cut(stack, mayPass))));
    usedConnections.add(connection);
    for (const one of stacks.flat()) if ('gate' in one) usedGates.add(one.gate);
  }
  return found;
}

function cut(stack: Stack, mayPass: (gate: Gate) => boolean): readonly Frame[] {
  const frames: Frame[] = [];
  let isOpening = false;
  for (const one of stack) {
    if ('gate' in one) {
      if (!mayPass(one)) break;
      isOpening ||= one.isOpening;
      continue;
    }
    const callee = frames.at(-1);
    if (one.isLibrary && givesBack.test(one.name)) break;
    if (isOpening && !one.isLibrary && frames.every(({ isLibrary }) => isLibrary) && onlyOpens.test(callee?.name ?? ''))
      break;
    frames.push(one);
  }
  return frames;
}

export function commonStartOf([first = [], ...others]: readonly (readonly Frame[])[]): readonly Frame[] {
  const at = first.findIndex(({ file, line }, index) =>
    others.some((other) => file !== other[index]?.file || line !== other[index]?.line),
  );
  return at === -1 ? first : first.slice(0, at);
}
