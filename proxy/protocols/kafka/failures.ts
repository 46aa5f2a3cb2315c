/** Failures that need other bytes. Each leaves the broker in a state in which it would have answered so itself. */
import type { Rewriting } from '../../messages/index.ts';
import { keyOf } from './apis.ts';
import type { Cluster } from './cluster.ts';
import type { Version } from './layout.ts';
import { consumerGroupHeartbeat, leaveGroup, produce } from './layouts.ts';
import type { Member } from './meaning.ts';
import { decode, encodeLike, responseHeaderBytes } from './message.ts';

const requestTimedOut = 7;

/** The leader has appended the records, but says that its replicas didn't confirm them in time. */
export function timeOut(request: Buffer, version: Version): Rewriting {
  return {
    request,
    response: (original, answer) => {
      const bytes = Buffer.from(original);
      const { errorCodesAt } = decode(bytes, responseHeaderBytes, produce.response, version);
      const successes = errorCodesAt.filter((at) => at + 2 <= bytes.length && bytes.readInt16BE(at) === 0);
      for (const at of successes) bytes.writeInt16BE(requestTimedOut, at);
      return {
        bytes,
        answer: successes.length === 0 ? answer : { ...answer, status: 500, problem: `${requestTimedOut}` },
      };
    },
  };
}

/**
 * Removes the member from its group just before its commit, as when its session has expired. The coordinator then
 * refuses the commit, and the group reads on from the one before. Merely losing a commit delivers nothing again,
 * because a consumer remembers its position.
 *
 * A broker handles the requests of a connection one after the other. So both can take the caller's own connection,
 * which has logged in and leads to the coordinator. The caller gets only the second response.
 */
export function expireSession(commit: Buffer, member: Member, cluster: Cluster): Rewriting {
  const values = { ...member, memberEpoch: -1, rebalanceTimeoutMs: -1 };
  const leave = cluster.heartbeatingMembers.get(member.memberId)
    ? encodeLike(commit, keyOf('ConsumerGroupHeartbeat'), consumerGroupHeartbeat, values)
    : encodeLike(commit, keyOf('LeaveGroup'), leaveGroup, values);
  return {
    request: Buffer.concat([leave, commit]),
    response: (both, answer) => ({ bytes: both.subarray(4 + both.readInt32BE(0)), answer }),
  };
}
