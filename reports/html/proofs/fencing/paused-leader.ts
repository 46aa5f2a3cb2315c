/**
 * Shows a leader that was paused and replaced, and whose old write then reached the replicas. For each replica it shows
 * the response to that write and the replica's final state.
 */
import { resolveTraffic } from '../../../evidence.ts';
import { formatValue, plural, shortenIds } from '../../../text/format.ts';
import { fieldsOf, logLine } from '../../evidence.ts';
import { html, type Markup } from '../../markup.ts';
import type { Proof } from '../proof.ts';
import { staleWritePicture } from './picture.ts';
import { type Holding, type Reaction, type ReplicaResult, type StaleWrite, staleWrites } from './stale-write.ts';

/** The first one is unfolded. If there are more than this, the others are only in the run's files. */
const maxStaleWrites = 10;

export const pausedLeaderProof: Proof = {
  id: 'late-write',
  title: 'The write of a paused leader arrived late',
  picture({ checker, example }, { input: { evidence } }) {
    const write =
      checker === 'fencing' ? resolveTraffic(example, evidence, Number.POSITIVE_INFINITY).records.at(-1) : undefined;
    return write === undefined ? undefined : staleWritePicture(write, evidence);
  },
  render({ input: { evidence, verdict } }) {
    const all = staleWrites(evidence);
    const [first, ...others] = all.slice(0, maxStaleWrites);
    if (first === undefined) return undefined;
    // An accepted write isn't always a violation, because the replica may not have received the new token yet. The
    // checker decides.
    const isViolation = verdict.checkers['fencing']?.verdict === 'invalid';
    // The first screen has the picture of a violation already.
    const picture = isViolation || first.request === undefined ? undefined : staleWritePicture(first.request, evidence);
    return html`<div class="${isViolation ? 'accused' : 'observed'}">${staleWriteMarkup(first, picture)}${
      others.length === 0
        ? undefined
        : html`<details class="others"><summary>${plural(all.length - 1, 'more paused leader')} in this run${all.length > maxStaleWrites ? `, the first ${others.length} in detail` : ''}</summary>${others.map((one) => html`<section><h4>${one.faultId}</h4>${staleWriteMarkup(one, one.request === undefined ? undefined : staleWritePicture(one.request, evidence))}</section>`)}</details>`
    }</div>`;
  },
};

function staleWriteMarkup(write: StaleWrite, picture: Markup | undefined): Markup {
  const { facts, key, replicas } = write;
  return html`<p><b>${facts.oldLeader}</b> was the leader with token <b class="token old">${facts.oldToken}</b> when it was paused. <b>${facts.newLeader}</b> took over with token <b class="token new">${facts.newToken}</b>. Then an old write of <code>${key === undefined ? '?' : shortenIds(key)}</code> by ${facts.oldLeader} reached the replicas.</p>
${picture}
<details><summary>What each replica logged, and what it holds at the end</summary><div class="replicas">${replicas.map((one) => replicaCard(one, write))}</div></details>
`;
}

const holdingTexts: Readonly<Record<Holding, (write: StaleWrite) => string>> = {
  successor: ({ facts }) => `Holds the successor’s state, token ${facts.newToken} or later`,
  stale: ({ facts }) => `Holds the deposed leader’s write, token ${facts.oldToken}`,
  earlier: ({ facts }) => `Holds an earlier state of the old leader, token ${facts.oldToken}`,
  older: () => 'Holds an older state, from before both',
  nothing: () => 'Holds nothing: no write of this key succeeded',
  unread: () => 'Its final state was not read',
};

const reactionTexts: Readonly<Record<Reaction, (replica: ReplicaResult, write: StaleWrite) => string>> = {
  refused: (_replica, { facts }) => `Refused token ${facts.oldToken}`,
  accepted: ({ status }, { facts }) => `Accepted token ${facts.oldToken} (status ${status})`,
  silent: () => 'No response was recorded',
};

function replicaCard(replica: ReplicaResult, write: StaleWrite): Markup {
  const { refusal, reaction, holding, cell } = replica;
  return html`<section class="replica ${reaction} holds-${holding}">
<h4>${replica.replica}</h4>
<p class="said">${reactionTexts[reaction](replica, write)}</p>
${refusal === undefined ? html`<p class="quiet">Its log has no refusal of this write.</p>` : logLine(refusal.node, refusal.line)}
<p class="held">${holdingTexts[holding](write)}</p>
${
  cell === undefined
    ? undefined
    : html`<div class="state"><span class="node">${cell.key}</span><pre>${cell.version === null ? 'no version' : `version ${cell.version.join(' · ')}`}
${fieldsOf(formatValue(cell.value, 600))}</pre></div>`
}
</section>`;
}
