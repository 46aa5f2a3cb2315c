/**
 * Shows the pauses of a leader that the harness found by itself. A long run repeats a few points many times, so pauses
 * with the same point and outcome share one entry and one picture.
 */
import { faultsOfWhole } from '../../../../core/evidence/coverage.ts';
import { factsOf } from '../../../../core/evidence/index.ts';
import { fateInWords, type TakeoverFacts, takeover } from '../../../../core/evidence/takeover.ts';
import { second } from '../../../aggregate/axis.ts';
import { formatCount, formatDuration, plural } from '../../../text/format.ts';
import type { ReportInput } from '../../../types.ts';
import { mark } from '../../lanes/signs.ts';
import { html, type Markup } from '../../markup.ts';
import { aroundFault } from '../../time-figure.ts';
import type { Proof } from '../proof.ts';
import { takeoverPicture } from './picture.ts';

interface Pause extends TakeoverFacts {
  readonly id: string;
  /** A violation names it. */
  readonly isBlamed: boolean;
  /** Its time in the figure of the run. Absent if another lane had it. */
  readonly zoom: string | undefined;
}

const linkedPauses = 10;
const unfoldedKinds = 4;

export const takeoverProof: Proof = {
  id: 'takeover',
  title: 'A node was paused in the middle of its work',
  picture({ example }, { input }) {
    const pause = pausesIn(input).find(({ id }) => id === example.data?.['fault']);
    return pause === undefined ? undefined : takeoverPicture(pause, true);
  },
  render({ input }) {
    const pauses = pausesIn(input);
    if (pauses.length === 0) return undefined;
    const replaced = pauses.filter(({ successor }) => successor !== undefined).length;
    const kinds = Map.groupBy(
      [...pauses].sort((a, b) => rankOf(a) - rankOf(b)),
      (pause) => `${pause.place} ${outcomeOf(pause)}`,
    );
    const entries = [...kinds.values()].map((alike, at) => entryOf(alike, at === 0));
    const untried = new Set(pauses.flatMap(({ places }) => places));
    for (const { place } of pauses) untried.delete(place);
    return html`<p>In ${formatCount(replaced)} of ${plural(pauses.length, 'pause')}, another node took over the work, or waited for the paused one’s lock.</p>
<div class="rows pauses">${entries.slice(0, unfoldedKinds)}</div>${entries.length <= unfoldedKinds ? undefined : html`<details><summary>${plural(entries.length - unfoldedKinds, 'more kind')} of pause</summary><div class="rows pauses">${entries.slice(unfoldedKinds)}</div></details>`}
${untried.size === 0 ? undefined : html`<p class="small quiet">No node was paused before ${[...untried].join(', ')}.</p>`}`;
  },
};

function pausesIn({ evidence, verdict }: ReportInput): readonly Pause[] {
  const findings = Object.values(verdict.checkers).flatMap((result) => result.evidence);
  const blamed = new Set(findings.filter(({ kind }) => kind === 'violation').map(({ data }) => data?.['fault']));
  return faultsOfWhole(evidence).flatMap((fault) => {
    const facts = factsOf(fault, takeover);
    const { id, startedAt, healedAt = startedAt } = fault;
    const zoom = evidence.faults.includes(fault)
      ? aroundFault({ from: startedAt / second, to: healedAt / second })
      : undefined;
    return facts === undefined ? [] : [{ ...facts, id, isBlamed: blamed.has(id), zoom }];
  });
}

/** Harm comes first, then a stale write that the store stopped, since that shows the safeguard at work. */
function rankOf({ isBlamed, successor, staleWrite: { fate } }: Pause): number {
  if (isBlamed) return 0;
  if (successor === undefined) return 3;
  return ['refused', 'matched no row', 'changed nothing'].includes(fate) ? 1 : 2;
}

function outcomeOf({ successor, staleWrite, hadClaim, lease }: Pause): string {
  if (successor === undefined) return 'No takeover was seen.';
  const write = `${staleWrite.request?.name ?? 'write'} ${fateInWords(staleWrite)}`;
  if (successor.how === 'blocked') return `Another node waited for the lock, and the delayed ${write}.`;
  if (hadClaim === false) return `The work was not claimed, so another node did it, and the delayed ${write}.`;
  const ended = { ageing: 'The lease was aged. ', disconnecting: 'Its connection to the broker was ended. ' };
  return `${lease?.endedBy ? ended[lease.endedBy] : ''}Another node took over, and the stale ${write}.`;
}

function entryOf(alike: readonly Pause[], isOpen: boolean): Markup {
  const [first] = alike;
  if (first === undefined) return html``;
  const drawn = alike.filter(({ zoom }) => zoom !== undefined);
  const links = drawn.slice(0, linkedPauses).map(({ pausedAt, zoom }, at) => {
    return html`${at === 0 ? '' : ' · '}<a class="whole" href="#lanes" data-zoom="${zoom}">${formatDuration(pausedAt / 1e6)}</a>`;
  });
  const more = alike.length > links.length ? `, and ${formatCount(alike.length - links.length)} more` : '';
  return html`<details${isOpen ? html` open` : undefined}><summary>${first.isBlamed ? mark('invalid', 'led to a violation') : undefined} <b>${formatCount(alike.length)} × before ${first.place}.</b> ${outcomeOf(first)}</summary>
${takeoverPicture(first, first.isBlamed)}${links.length === 0 ? undefined : html`<p class="small quiet">Show in the whole run: ${links}${more}</p>`}</details>
`;
}
