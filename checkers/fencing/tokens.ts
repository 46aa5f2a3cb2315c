/** Rule: the tokens of a scope are unique and increasing. No token is given to two leaders, or twice to one. */
import type { Findings } from '../evidence/index.ts';
import type { Clause } from './clauses.ts';
import type { LeaderChange } from './leader-change.ts';
import type { Election } from './log-lines.ts';

const logLine = ({ record }: Election) => ({ node: record.node, line: record.line });

/** Other nodes may log the same election too. Only the leader's own line counts as an election. */
function isReportedByOther({ holder, record }: Election): boolean {
  return record.node !== holder;
}

export function checkTokens(
  elections: readonly Election[],
  changes: readonly LeaderChange[],
  findings: Findings<Clause>,
): void {
  const firstByToken = new Map<string, Election>();
  // One node's log lines are in order. Lines of different nodes can't be ordered, because their clocks differ.
  const lastByNode = new Map<string, Election>();
  for (const election of elections) {
    const { scope, token, holder } = election;
    const sameToken = firstByToken.get(JSON.stringify([scope, token]));
    if (sameToken === undefined || (sameToken.holder === holder && isReportedByOther(sameToken))) {
      firstByToken.set(JSON.stringify([scope, token]), election);
    } else if (sameToken.holder !== holder || !isReportedByOther(election)) {
      findings.violation('token-unique', {
        summary: `Token ${token} of scope ${scope} was given out twice: to ${sameToken.holder} and to ${holder}.`,
        logLines: [logLine(sameToken), logLine(election)],
        data: { scope, token, holders: [sameToken.holder, holder] },
      });
    }
    const scopeAndNode = JSON.stringify([scope, election.record.node]);
    const previous = lastByNode.get(scopeAndNode);
    lastByNode.set(scopeAndNode, election);
    if (previous !== undefined && token < previous.token) {
      findings.violation('token-increasing', {
        summary: `${election.record.node} reported token ${token} of scope ${scope} after token ${previous.token}: tokens must increase.`,
        logLines: [logLine(previous), logLine(election)],
        data: { scope, token, previousToken: previous.token },
      });
    }
  }
  for (const { faultId, scope, oldLeader, oldToken, newLeader, newToken } of changes) {
    // A follower may report an old leader late, so reports are not compared by time. But two leaders under one token
    // are always wrong.
    if (newLeader === undefined || newLeader === oldLeader || newToken !== oldToken) continue;
    findings.violation('token-unique', {
      summary: `${oldLeader} and its successor ${newLeader} led scope ${scope} under the same token ${oldToken} (${faultId}).`,
      data: { scope, token: oldToken, holders: [oldLeader, newLeader], fault: faultId },
    });
  }
}
