/** What one storm has done to the links: the one that was amplified most, and the layers of retries that explain it. */

import { nodesOfRole, type RunEvidence } from '../../core/evidence/index.ts';
import {
  type Allowance,
  amplificationOf,
  expectedOn,
  isInner,
  type LinkLoad,
  lengthOf,
  type PerSecond,
  type RoleLink,
  requestsPerCustomer,
  type Seconds,
  sumIn,
} from '../../core/evidence/link-load.ts';
import { type Loops, type StormFacts, sampleLeast } from '../../core/evidence/storm.ts';

export interface Amplified {
  readonly link: RoleLink;
  readonly factor: number;
  readonly span: Seconds;
  readonly isBurst?: true;
}

/** Below this, a caller doesn't count as a layer of retries. */
const layerLeast = 1.5;

const burstSeconds = 2;

const secondsIn = (from: number, last: number): readonly number[] =>
  Array.from({ length: Math.max(0, last - from + 1) }, (_, at) => from + at);

const burstsIn = ({ from, to }: Seconds): readonly Seconds[] =>
  secondsIn(from, to - burstSeconds).map((at) => ({ from: at, to: at + burstSeconds }));

const worstOf = (all: readonly Amplified[]): Amplified | undefined => all.toSorted((a, b) => b.factor - a.factor)[0];

/** Each span begins with the fault, so that work which was only put off adds nothing. */
function lastingOn(link: RoleLink, facts: StormFacts, load: LinkLoad): Amplified {
  const { usual, failing, watchedUntil } = facts;
  const spans = secondsIn(failing.to, Math.max(failing.to, watchedUntil)).map((to) => ({ ...failing, to }));
  return worstOf(
    spans.map((span) => ({
      link,
      span,
      factor: amplificationOf(link, load, usual, span, forReconnects(link, facts, load, span)),
    })),
  ) as Amplified;
}

export const worstLinkOf = (facts: StormFacts, load: LinkLoad): Amplified | undefined =>
  worstOf(linksOf(facts, load).map((link) => lastingOn(link, facts, load)));

/** For each link, its worst such span, or a burst that those average away. The highest factor comes first. */
export function worstWindowsOf(facts: StormFacts, load: LinkLoad, evidence: RunEvidence): readonly Amplified[] {
  const { usual, failing, watchedUntil, max, oneLayerMax = max } = facts;
  const all = linksOf(facts, load).map((link) => {
    const lasting = lastingOn(link, facts, load);
    // The longer span tells the layers of retries more exactly.
    const limit = layersOf(lasting, usual, load).length > 1 ? max : oneLayerMax;
    if ((evidence.revision ?? 1) < 3 || (lasting.factor > limit && !isSparse(lasting, max, evidence))) return lasting;
    const bursts = burstsIn({ from: failing.from, to: watchedUntil }).map((span): Amplified => {
      // Back-off begins with its shortest pauses, so a burst may use up the reconnects of the whole outage.
      const { requests, connects } = forReconnects(link, facts, load, failing);
      const forLoops = burstSeconds * (nodesOfRole(evidence, link.from).size + 1);
      const least = { requests: Math.max(requests, forLoops, dueIn(span, link, facts, load)), connects };
      return { link, span, factor: amplificationOf(link, load, usual, span, least), isBurst: true };
    });
    return worstOf([lasting, ...bursts]) ?? lasting;
  });
  return all.sort((a, b) => b.factor - a.factor);
}

export const loopsOn = ({ from, to }: RoleLink, { loops }: StormFacts): Partial<Loops> =>
  loops?.[`${from}->${to}`] ?? {};

export const triesOn = ({ failed, failedConnects }: RoleLink, span: Seconds): number =>
  sumIn(failed, span) + sumIn(failedConnects, span);

export const failuresPerSecond = ({ link, span }: Amplified): number => triesOn(link, span) / lengthOf(span);

/** A worker that tries again twice a second would look like a storm beside one customer in ten seconds. */
export const isSparse = (one: Amplified, max: number, evidence: RunEvidence): boolean =>
  failuresPerSecond(one) <= max * Math.max(1, nodesOfRole(evidence, one.link.from).size);

/** The system's links, without the attempts at the head of a line. Among few customers, those may be all there is. */
function linksOf(facts: StormFacts, { links, customers }: LinkLoad): readonly RoleLink[] {
  const inner = links.filter(isInner);
  if (sumIn(customers.arrived, facts.failing) < sampleLeast.customers) return inner;
  return inner.map((link) => {
    const { headOfLine = [] } = loopsOn(link, facts);
    const rest = (counts: PerSecond): PerSecond =>
      counts.map((count, second) => count - headOfLine.filter((one) => one === second).length);
    return { ...link, requests: rest(link.requests), failed: rest(link.failed) };
  });
}

/**
 * Once a second, a caller may reopen each connection that it has lost, and repeat each blocking read or subscription.
 */
function forReconnects(link: RoleLink, facts: StormFacts, load: LinkLoad, span: Seconds): Allowance {
  const { cutConnections = 0, cutReads = 0 } = loopsOn(link, facts);
  const onlyListens = requestsPerCustomer(link, load, facts.usual) === 0;
  return {
    requests: Math.max(cutReads, onlyListens ? cutConnections : 0) * lengthOf(span),
    connects: Math.max(cutConnections, sumIn(link.broken, span)) * lengthOf(span),
  };
}

/**
 * The first attempts that may fall into a short span: its own or those of a usual batch, those that the caller has put
 * off until then, and those of one customer who came just before.
 */
function dueIn(span: Seconds, link: RoleLink, { usual, failing }: StormFacts, load: LinkLoad): number {
  const batches = burstsIn(usual).map((one) => sumIn(link.requests, one));
  const putOff = secondsIn(Math.max(0, failing.from - burstSeconds), span.from - 1).map((from) => {
    const before = { from, to: span.from };
    return expectedOn(link, load, usual, before) - sumIn(link.requests, before) - sumIn(link.failedConnects, before);
  });
  // Late tries are those of customers who came at other times, and maybe closer together.
  const mean = (expectedOn(link, load, usual, failing) * lengthOf(span)) / lengthOf(failing);
  const own = Math.max(expectedOn(link, load, usual, span), mean, ...batches);
  return own + Math.max(0, ...putOff) + requestsPerCustomer(link, load, usual);
}

export const factorInWords = (factor: number): string => String(Number(factor.toFixed(factor < 10 ? 1 : 0)));

/** The links on which a caller retries, from the outermost down to this one, with the tries that each adds. */
export function layersOf(
  worst: Amplified,
  usual: Seconds,
  load: LinkLoad,
): readonly { readonly link: RoleLink; readonly tries: number }[] {
  const { span } = worst;
  const layers = [worst];
  for (let top = worst; ; layers.unshift(top)) {
    const [above] = load.links
      .filter(
        (one) =>
          isInner(one) &&
          one.to === top.link.from &&
          !layers.some((layer) => layer.link.from === one.from && layer.link.to === one.to),
      )
      .map((one) => ({ link: one, span, factor: amplificationOf(one, load, usual, span) }))
      .sort((a, b) => b.factor - a.factor);
    if (above === undefined || above.factor < layerLeast) break;
    top = above;
  }
  return layers
    .map(({ link, factor }, at) => ({ link, tries: Math.round(factor / (layers[at - 1]?.factor ?? 1)) }))
    .filter(({ tries }) => tries > 1);
}

/** Such as `rates got 16 times its usual requests: api tries 4 times, and pricing 4 times for each`. */
export function amplifiedInWords(worst: Amplified, usual: Seconds, load: LinkLoad): string {
  const { link, factor, span } = worst;
  const retrying = layersOf(worst, usual, load);
  const what =
    sumIn(link.failedConnects, span) > sumIn(link.failed, span) ? 'requests, as attempts to connect,' : 'requests';
  const got = `${link.to} got ${factorInWords(factor)} times its usual ${what}`;
  if (retrying.every((layer) => layer.link === link)) return `${got} from ${link.from}`;
  const parts = retrying.map(({ link: { from: caller }, tries }, at) =>
    at === 0 ? `${caller} tries ${tries} times` : `${caller} ${tries} times for each`,
  );
  return `${got.replace(/,$/, '')}: ${parts.join(', and ')}`;
}
