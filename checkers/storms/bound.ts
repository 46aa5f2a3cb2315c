/**
 * Are the tries of a storm bounded? They are not if they multiply across layers, or if a loop has no back-off. One
 * layer may try as often as client libraries do by default.
 */

import { nodesOfRole, type RunEvidence } from '../../core/evidence/index.ts';
import {
  amplificationOf,
  answeredOn,
  type LinkLoad,
  lengthOf,
  type RoleLink,
  sumIn,
} from '../../core/evidence/link-load.ts';
import { type StormFacts, stormInWords } from '../../core/evidence/storm.ts';
import { starvationIn } from '../starvation.ts';
import {
  type Amplified,
  amplifiedInWords,
  factorInWords,
  failuresPerSecond,
  isSparse,
  layersOf,
  loopsOn,
  triesOn,
} from './measure.ts';

export interface Bound {
  readonly worst: Amplified;
  readonly violation?: string;
  readonly doubt?: string;
  /** Its factor is too high, but comes from so few requests that it may not grow with the load. */
  readonly needsMoreLoad?: true;
}

/** A driver may repeat a request at once on each of a few connections. */
const inRowLeast = 5;
/** Work that was under way when the callee failed has ended after so long. */
const underWaySeconds = 2;
/** By the end of an outage, a back-off has reached its long pauses. */
const lastSeconds = 2;

/** Of the link that fares worst. `windows`: the worst of each link, with the highest factor first. */
export function judgeBound(
  facts: StormFacts,
  windows: readonly Amplified[],
  load: LinkLoad,
  evidence: RunEvidence,
): Bound | undefined {
  const all = windows.map((worst): Bound => {
    const isAlone = facts.oneLayerMax !== undefined && !isReached(worst.link, facts, load);
    const own = isAlone ? loopAlone(worst, facts, load, evidence) : judgeFactor(worst, facts, load, evidence);
    return (own.violation === undefined && loopOfJob(worst.link, facts, load)) || own;
  });
  return all.find(({ violation }) => violation) ?? all.find(({ doubt }) => doubt) ?? all[0];
}

function judgeFactor(worst: Amplified, facts: StormFacts, load: LinkLoad, evidence: RunEvidence): Bound {
  const { link, factor, span } = worst;
  const { max, oneLayerMax = max, usual } = facts;
  if (factor <= max) return { worst };
  const words = amplifiedInWords(worst, usual, load);
  const [{ link: retrying } = worst, second] = layersOf(worst, usual, load);
  const { backOff } = loopsOn(retrying, facts);
  // A slow machine lowers the factor of a loop, but its first requests still have many tries.
  const isFew = Math.max(factor, backOff?.tries ?? 0) <= oneLayerMax;
  const mayBeOneLayer =
    oneLayerMax > max && second === undefined && !backOff?.isNested && (isFew || backOff?.hasSlowedDown);
  // Without pauses, nothing shows where an inner layer begins.
  if (mayBeOneLayer && backOff !== undefined && !backOff.neverPauses && backOff.tries >= 0.7 * factor) return { worst };
  // A driver connects again by itself, and no connection names a customer. But a starved loop is just as slow.
  const areConnects = sumIn(link.failedConnects, span) > sumIn(link.failed, span);
  const starved = starvationIn(evidence.cpu, 1000 * span.from, 1000 * span.to);
  if (mayBeOneLayer && areConnects)
    return starved !== undefined && starved.forMs > (1000 * lengthOf(span)) / 4
      ? { worst, doubt: `${words}, which may be one layer of retries or a loop, since ${starved.reason}` }
      : { worst };
  if (isSparse(worst, max, evidence)) {
    const doubt = `${words}, but that is only ${factorInWords(failuresPerSecond(worst))} a second, and may not grow with the load; raise --rate`;
    return { worst, doubt, needsMoreLoad: true };
  }
  if (mayBeOneLayer) {
    const doubt = `${words}, and those requests don't show whether one layer retries or several; if it is one, allow that with retry-storm:max=${oneLayerMax}`;
    return { worst, doubt };
  }
  const how = backOff?.isNested
    ? `the back-off of ${retrying.from} starts over, so one layer retries another`
    : backOff && `several requests had ${backOff.tries} tries or more, without a back-off`;
  const allowed =
    oneLayerMax > max ? `${max} times are allowed, or ${oneLayerMax} from one layer` : `${max} times are allowed`;
  return {
    worst,
    violation: `${words}${how && second === undefined && oneLayerMax > max ? `: ${how}` : ''}. That was on ${link.from} → ${link.to}, ${worst.isBurst ? `for ${lengthOf(span)} s ` : ''}under ${stormInWords(facts)}; at most ${allowed} (retry-storm:max).`,
  };
}

/** Can work come to the caller during the storm, by a request or from another of its callees? */
function isReached(link: RoleLink, facts: StormFacts, { links }: LinkLoad): boolean {
  // It may get its work where no proxy sees that, as from an SQLite file.
  if (link.perCustomer !== undefined && !link.bringsWork && !loopsOn(link, facts).cutReads) return true;
  const { failing } = facts;
  const span = { ...failing, from: Math.min(failing.from + underWaySeconds, failing.to - 1) };
  return links.some((other) =>
    other.to === link.from ? sumIn(other.requests, span) > 0 : other.from === link.from && answeredOn(other, span) > 0,
  );
}

/**
 * A worker whose queue is down has no customers, so its usual load says nothing about its tries. Each of its
 * connections and blocking reads may be tried `max` times a second, and a node has at least two. So may each
 * of its polls, which keep their pace.
 */
function loopAlone(worst: Amplified, facts: StormFacts, load: LinkLoad, evidence: RunEvidence): Bound {
  const { link } = worst;
  const { failing, usual, max } = facts;
  const { cutConnections = 0, cutReads = 0 } = loopsOn(link, facts);
  const loops = Math.max(2 * Math.max(1, nodesOfRole(evidence, link.from).size), cutConnections, cutReads);
  const span = { from: Math.max(failing.from, failing.to - lastSeconds), to: failing.to };
  const polls = Math.max(
    0,
    sumIn(link.requests, usual) - (link.perCustomer ?? 0) * sumIn(load.customers.arrived, usual),
  );
  const allowed = Math.ceil(max * (polls / lengthOf(usual) + loops) * lengthOf(span));
  if (triesOn(link, span) <= allowed) return { worst };
  return {
    worst,
    violation: `${link.from} loops without a back-off: it tried ${link.to} ${triesOn(link, span)} times in the last ${lengthOf(span)} s of ${stormInWords(facts)}, although no work could reach it. That was on ${link.from} → ${link.to}; at most ${allowed} tries are allowed there (retry-storm:max).`,
  };
}

/**
 * A client that tries `max` times at once is within the limit, until a layer above it tries again. A budget or a small
 * pool may keep that product out of the link's total, and a slow machine does too.
 */
function loopOfJob(link: RoleLink, facts: StormFacts, load: LinkLoad): Bound | undefined {
  const { max, failing, usual } = facts;
  const { request, inRow = 0, tries = 0 } = loopsOn(link, facts).withoutPause ?? {};
  if (inRow < Math.max(max, inRowLeast) || tries <= max) return undefined;
  return {
    worst: { link, span: failing, factor: amplificationOf(link, load, usual, failing) },
    violation: `${link.from} sent one ${request} ${tries} times, ${inRow} of them in a row without a pause. That was on ${link.from} → ${link.to}, under ${stormInWords(facts)}; at most ${max} tries are allowed without a back-off (retry-storm:max).`,
  };
}
