/**
 * Lets nodes leave the system and join it again, as its target says. While a node is away, the rest of the run doesn't
 * count on it.
 */

import { withDeadline } from '../../../core/util/deadline.ts';
import { messageOf } from '../../../core/util/message-of.ts';
import type { ChangingMembers } from '../../../nemesis/index.ts';
import type { Membership, OtherNodes, Target, TargetNode } from '../../system/index.ts';
import type { PreparedNodes } from './start-nodes.ts';

/** Systems refuse a change while they still carry out another. */
const tryForMs = 20_000;
const tryAgainMs = 100;

export interface MembershipOptions {
  readonly target: Pick<Target, 'name'> & { readonly membership: Membership };
  readonly driver: {
    stop(node: string): Promise<void>;
    restart(node: string): Promise<void>;
    status(node: string): Promise<{ readonly state: string }>;
  };
  readonly prepared: Pick<PreparedNodes, 'hostOf' | 'startAnew'>;
  readonly nodes: readonly TargetNode[];
  readonly urls: ReadonlyMap<string, string>;
  /** The nodes that are away at the moment. */
  readonly away: Set<string>;
  /** A node that is told to leave may end by itself. */
  readonly mayEnd: (node: string) => void;
  readonly awaitReady: (nodes: readonly TargetNode[], signal: AbortSignal) => Promise<void>;
  readonly sleep: (ms: number, signal: AbortSignal) => Promise<void>;
}

export function changeMembers(options: MembershipOptions): ChangingMembers {
  const { target, driver, prepared, nodes, urls, away, mayEnd, awaitReady } = options;
  const { membership } = target;
  const othersOf = (node?: string): OtherNodes => ({
    addresses: new Map([...urls].filter(([name]) => name !== node && !away.has(name))),
    hostOf: (name) => prepared.hostOf(name),
  });
  const nodeNamed = (name: string): TargetNode => {
    const node = nodes.find((candidate) => candidate.name === name);
    if (node === undefined) throw new Error(`there is no node ${name}`);
    return node;
  };
  const ask = <Result>(
    part: keyof Membership,
    signal: AbortSignal,
    work: (deadline: AbortSignal) => Promise<Result>,
  ): Promise<Result> =>
    untilItSucceeds(work, signal, options).catch((cause: unknown) => {
      throw new Error(`\`membership.${part}\` of the target ${target.name} failed: ${messageOf(cause)}`, { cause });
    });
  const membersSeenBy = (others: OtherNodes, signal: AbortSignal): Promise<readonly string[]> =>
    ask('members', signal, (deadline) => membership.members(others, deadline));

  return {
    members: (signal) => membersSeenBy(othersOf(), signal),
    async leave(name, signal) {
      const node = nodeNamed(name);
      mayEnd(name);
      away.add(name);
      await ask('leave', signal, (deadline) => membership.leave(node, othersOf(name), deadline));
      await driver.stop(name);
    },
    async join(name, signal) {
      const node = nodeNamed(name);
      const others = othersOf(name);
      if ((await membersSeenBy(others, signal)).includes(name)) {
        if ((await driver.status(name)).state !== 'running') await driver.restart(name);
      } else {
        await driver.stop(name);
        await ask('join', signal, (deadline) => membership.join(node, others, deadline));
        await prepared.startAnew(name, await membersSeenBy(others, signal));
      }
      away.delete(name);
      await awaitReady([node], signal);
    },
  };
}

/** Rejects with the last error after `tryForMs`, or once the signal aborts. */
async function untilItSucceeds<Result>(
  work: (deadline: AbortSignal) => Promise<Result>,
  signal: AbortSignal,
  { sleep }: Pick<MembershipOptions, 'sleep'>,
): Promise<Result> {
  return withDeadline(signal, tryForMs, async (deadline) => {
    for (;;) {
      try {
        return await work(deadline);
      } catch (error) {
        if (deadline.aborted) throw error;
        await sleep(tryAgainMs, deadline).catch(() => undefined);
        if (deadline.aborted) throw error;
      }
    }
  });
}
