/**
 * Shows a request that was delivered more than once: its deliveries on the left, and what the final state says about it
 * on the right.
 */
import { formatInstant, formatLatency, plural } from '../../../text/format.ts';
import { html, type Markup } from '../../markup.ts';
import type { Proof } from '../proof.ts';
import {
  type Delivery,
  type LedgerEntry,
  type RepeatedRequest,
  repeatedRequests,
  type Verb,
} from './repeated-request.ts';

export const lostResponseProof: Proof = {
  id: 'repeated-request',
  title: 'A request was delivered more than once',
  render({ input: { evidence, verdict } }) {
    const [first, ...others] = repeatedRequests(verdict.checkers['exactly-once'], evidence);
    if (first === undefined) return undefined;
    return html`<div class="once">${repeatedMarkup(first)}${
      others.length === 0
        ? undefined
        : html`<details class="others"><summary>The same for ${listOf(others.map(({ verb }) => `a ${nouns[verb]}`))} in this run</summary>${others.map((one) => html`<section><h4>A ${nouns[one.verb]}</h4>${repeatedMarkup(one)}</section>`)}</details>`
    }</div>`;
  },
};

const nouns: Readonly<Record<Verb, string>> = {
  refund: 'refund',
  capture: 'capture',
  reserve: 'reservation',
  release: 'release',
};

function listOf(words: readonly string[]): string {
  return words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} and ${words.at(-1)}`;
}

function repeatedMarkup(repeated: RepeatedRequest): Markup {
  const { verb, orderId, deliveries, entries, isViolation, sameResponse } = repeated;
  const times = deliveries.length === 2 ? 'twice' : `${deliveries.length} times`;
  return html`<div class="asked ${isViolation ? 'accused' : sameResponse === false ? 'doubtful' : 'held'}">
<p>The <b>${nouns[verb]}</b> of order <code>${orderId}</code> ${causeOf(repeated)} The request was delivered <b>${times}</b>, and the final state has <b>${plural(entries.length, 'record')}</b> of it.</p>
<div class="calls-and-books">
<ol class="calls">${deliveries.map((delivery, position) => deliveryCard(delivery, position, deliveries[0]?.request.forwardedAt ?? 0))}</ol>
<div class="books"><h4>In the final state</h4>${
    entries.length === 0 ? html`<p class="quiet">There is no record of it.</p>` : entries.map(entryCard)
  }<p class="answers">${responsesSentence(repeated)}</p></div>
</div></div>
`;
}

function causeOf({ deliveries }: RepeatedRequest): string {
  if (deliveries.some(({ responseLost }) => responseLost))
    return 'was carried out, but the response was lost on the way back, so the request was sent again.';
  return deliveries.some(({ isCopy }) => isCopy)
    ? 'was requested once, but the network delivered the request again.'
    : 'was requested again, because no response came in time.';
}

function responsesSentence({ sameResponse }: RepeatedRequest): string {
  if (sameResponse === undefined) return 'There are no two complete responses to compare.';
  return sameResponse ? 'All deliveries got the same response.' : 'The deliveries got different responses.';
}

function deliveryCard({ request, responseLost, isCopy }: Delivery, position: number, firstAt: number): Markup {
  const at = request.forwardedAt ?? 0;
  const ending = responseLost
    ? 'The fault dropped the response'
    : isCopy
      ? 'A copy of the request, made by the fault'
      : 'Response delivered';
  return html`<li class="${responseLost ? 'lost' : 'answered'}">
<p class="what"><b>${position + 1}.</b> ${request.from} → ${request.to} <time>${position === 0 ? formatInstant(at) : `+${formatLatency(at - firstAt)}`}</time></p>
<dl><div><dt>key</dt><dd>${request.idempotencyKey}</dd></div><div><dt>response</dt><dd>${request.status ?? 'none'}${request.responseDigest === undefined ? undefined : html` · ${request.responseDigest}`}</dd></div></dl>
<p class="fate">${request.status === undefined ? 'No response' : ending}</p>
</li>`;
}

function entryCard({ title, amount, idempotencyKey, hlc }: LedgerEntry): Markup {
  return html`<section class="entry"><p class="what"><b>${title}</b> ${amount}</p>
<dl>${idempotencyKey === undefined ? undefined : html`<div><dt>key</dt><dd>${idempotencyKey}</dd></div>`}${hlc === undefined ? undefined : html`<div><dt>at</dt><dd>${hlc}</dd></div>`}</dl></section>`;
}
