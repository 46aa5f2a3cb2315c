/**
 * Under load, a customer may differ by itself: it is the one in fifteen with two parcels, or the gifts have run out.
 * So a harm is a fault's only if it comes again with that fault, too regularly for chance, and later controls are well.
 */
import { wouldBeInvalid } from '../../../core/evidence/exploration.ts';
import { counted } from '../../../core/util/counted.ts';
import type { Assessed } from './assessed.ts';
import type { LoadRecording, RecordedFault } from './recording.ts';
import { bestFirst } from './trials.ts';

/** A run tests a few dozen faults, and only a system whose customers differ can pass this by chance. */
const chanceMax = 0.001;
/** A harm that comes with each of so many faults needs less, as when each outage loses one job of twenty. */
const faultsForCertainty = 3;
/** But a long fault exposes so many customers that each may meet one who differs by itself. */
const chanceForCertainty = 0.02;
const controlsLeast = { afterFault: 3, inAll: 12, atMost: 80 };

const harmOf = ({ ending, customer, journey }: Assessed): string | undefined =>
  ending && wouldBeInvalid(ending)
    ? [journey, ending.kind, ending.harmed?.table, customer === undefined].join()
    : undefined;

export function confirm(all: readonly Assessed[], recording: LoadRecording): readonly Assessed[] {
  const faults = new Map(recording.faults.map((fault) => [fault.id, fault]));
  const faultsOf = ({ blames }: Assessed): readonly RecordedFault[] =>
    blames.flatMap(({ fault }) => faults.get(fault) ?? []);
  const results = new Map<Assessed, Pick<Assessed, 'confirmedBy' | 'wasRepeated'>>();
  const harmed = all.filter((one) => harmOf(one) !== undefined && one.ending?.kind !== 'stuck');
  for (const same of Map.groupBy(harmed, (one) => `${harmOf(one)} ${one.ending?.isOfTakeover}`).values()) {
    for (const one of same) results.set(one, { confirmedBy: evidenceIn(one, faultsOf(one)) });
    const [lead] = bestFirst(same, recording) as [Assessed];
    for (const name of new Set(same.flatMap(faultsOf).map((fault) => fault.name))) {
      const own = recording.faults.filter((fault) => fault.name === name);
      const byRepeats = weigh(lead, own, all, recording);
      for (const one of same.filter((other) => isOnlyOf(other, own)))
        results.set(one, { confirmedBy: results.get(one)?.confirmedBy ?? byRepeats, wasRepeated: own.length > 1 });
    }
  }
  return all.map((one) => ({ ...one, ...results.get(one) }));
}

const isOnlyOf = ({ blames }: Assessed, faults: readonly RecordedFault[]): boolean =>
  blames.length > 0 && blames.every(({ fault }) => faults.some(({ id }) => id === fault));

/** What makes an experiment needless. */
function evidenceIn(
  { ending, customer, blames: [blame], crash }: Assessed,
  [fault, ...others]: readonly RecordedFault[],
): string | undefined {
  if (ending?.ruling !== undefined || crash !== undefined) return 'the accept file forbids it';
  if (blame === undefined || fault === undefined) return 'it needs no fault';
  if (ending?.kind !== 'doubled' || blame.is === 'later' || others.length > 0) return undefined;
  if (fault.hasStaleWrite && blame.is === 'hit') return 'the traffic shows the stale write after that of the successor';
  // A fault of the plan is repeated even so, which is quick. A random one would hardly hit the same request again.
  return fault.journey === undefined && customer?.resent?.includes(ending.harmed?.table ?? '')
    ? 'the traffic shows the write applied again after its response was lost'
    : undefined;
}

/** `faults`: all of one name. Returns what confirms the harm. */
function weigh(
  lead: Assessed,
  faults: readonly RecordedFault[],
  all: readonly Assessed[],
  { customers }: LoadRecording,
): string | undefined {
  const isOfSum = lead.customer === undefined;
  const hasHarm = (one: Assessed): boolean => harmOf(one) === harmOf(lead);
  const peers = all.filter(
    (one) =>
      one.journey === lead.journey && (isOfSum ? one.period?.sum === lead.period?.sum && one.period : one.customer),
  );
  const blamed = peers.filter((one) => isOnlyOf(one, faults));
  // The narrowest group that has the harm: the customers who were hit, those under way too, or all.
  const groups = [['hit'], ['hit', 'exposed']].map((ways) =>
    blamed.filter(({ blames }) => ways.includes(blames[0]?.is ?? '')),
  );
  const touched = groups.find((group) => group.some(hasHarm)) ?? blamed;
  const faultsIn = (some: readonly Assessed[]): number => new Set(some.map(({ blames }) => blames[0]?.fault)).size;
  const [harmed, harmful] = [touched.filter(hasHarm).length, faultsIn(touched.filter(hasHarm))];
  const made = isOfSum ? faultsIn(touched) : faults.length;
  const harmedInAll = peers.filter(hasHarm).length;

  const chance = chanceOf(harmed, touched.length, harmedInAll, peers.length);
  const isSignificant = !isOfSum && harmful > 1 && chance <= chanceMax;
  if (!isSignificant && (harmful < faultsForCertainty || harmful < made)) return undefined;

  const own = customers.filter(({ journey }) => journey === lead.journey);
  const controlsIn = (some: typeof own): number => some.filter(({ blame }) => blame === undefined).length;
  const lastHarmed = touched.findLast(hasHarm);
  const since = lastHarmed?.period?.to ?? customers.findIndex(({ key }) => key === lastHarmed?.customer?.key);
  const exposed = touched.reduce((sum, { period }) => sum + (period ? period.to - period.from : 1), 0);
  const needed = isSignificant ? 0 : Math.min(controlsLeast.atMost, Math.max(controlsLeast.inAll, 2 * exposed));
  const lacking = Math.max(controlsLeast.afterFault - controlsIn(customers.slice(since)), needed - controlsIn(own));
  if (lacking > 0) return undefined;
  // Customers who have only come after a fault are nearly controls.
  const isWidespread = peers.some((one) => hasHarm(one) && one.blames[0]?.is === 'later' && !touched.includes(one));
  if (!isOfSum && touched !== groups[0] && chance > (isWidespread ? chanceMax : chanceForCertainty)) return undefined;
  return counted`it came with ${harmful} of ${made} such fault[s], and for none of ${controlsIn(own)} customer[s] without a fault`;
}

/** Fisher's exact test: the chance that `drawn` of `all` customers include at least `least` of the `harmed`. */
function chanceOf(least: number, drawn: number, harmed: number, all: number): number {
  const logOfChoices = (of: number, count: number): number =>
    Array.from({ length: count }, (_, at) => Math.log((of - at) / (at + 1))).reduce((sum, one) => sum + one, 0);
  let chance = 0;
  for (let count = least; count <= Math.min(drawn, harmed); count += 1)
    chance += Math.exp(
      logOfChoices(harmed, count) + logOfChoices(all - harmed, drawn - count) - logOfChoices(all, drawn),
    );
  return chance;
}
