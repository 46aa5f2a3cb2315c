/** The lines of code that a finding is about: where its request fails, and where the harmed effect is written. */
import type { CallSite } from '../../core/evidence/call-sites.ts';
import type { Ending, Exploration, Seam, Trial } from '../../core/evidence/exploration.ts';
import { isSameSeam, stepAt, withoutNumbers } from './causes.ts';
import { writes } from './writes.ts';

export interface SeamSite extends CallSite {
  /** What this line sends. */
  readonly request: string;
  /** Further lines of its stack. The first may be that of a helper which many requests share. */
  readonly callers: readonly CallSite[];
}

/** The seams whose lines a finding shows, if they have any. */
export function seamsOf(
  { trials: [trial], endings: [ending] }: { readonly trials: readonly Trial[]; readonly endings: readonly Ending[] },
  exploration: Exploration,
): readonly Seam[] {
  if (ending?.multiplied) return occurrencesOf(ending.multiplied, exploration);
  return trial === undefined ? [] : failedAndHarmed(trial, ending ?? {}, exploration);
}

export function sitesOf(trial: Trial, ending: Ending | undefined, exploration: Exploration): readonly SeamSite[] {
  const [first, ...others] = seamsOf({ trials: [trial], endings: ending ? [ending] : [] }, exploration);
  if (first === undefined) return [];
  if (ending?.multiplied) {
    // If several lines send it, the counts don't tell which of them was multiplied.
    const startOf = ({ sites = [] }: Seam, at: number): string =>
      sites
        .slice(0, at + 1)
        .map(placeOf)
        .join();
    const shared = first.sites?.filter((_, at) => others.every((one) => startOf(one, at) === startOf(first, at)));
    return siteOf({ ...first, request: ending.multiplied.request, sites: shared ?? [] });
  }
  // Some drivers send a COMMIT from a thread of their own.
  const orAlike = (seam: Seam): Seam => {
    const alike = seamsIn(trial, exploration).filter(
      ({ transaction }) => transaction !== undefined && transaction === seam.transaction,
    );
    return [seam, ...alike.toReversed()].find(({ sites }) => sites?.[0] !== undefined) ?? seam;
  };
  const aim = trial.failures[0]?.seam;
  const failed = others.find((seam) => aim && isSameSeam(seam, aim)) ?? first;
  const sites = [first, ...others].flatMap((seam) => siteOf(seam === failed ? orAlike(seam) : seam));
  return sites.filter((site) => sites.find((one) => placeOf(one) === placeOf(site)) === site);
}

const placeOf = ({ file, line }: CallSite): string => `${file}:${line}`;

const siteOf = ({ request, sites: [site, ...callers] = [] }: Seam): readonly SeamSite[] =>
  site === undefined ? [] : [{ ...site, request, callers }];

const seamsIn = ({ journey }: Trial, { journeys }: Exploration): readonly Seam[] =>
  journeys.find(({ name }) => name === journey)?.seams ?? [];

const occurrencesOf = (wanted: NonNullable<Ending['multiplied']>, { journeys }: Exploration): readonly Seam[] =>
  journeys
    .flatMap(({ seams }) => seams)
    .filter((seam) => isSameSeam({ ...seam, request: withoutNumbers(seam.request) }, wanted))
    .filter(({ shape }) => shape === wanted.shape);

function failedAndHarmed(
  trial: Trial,
  { harmed, staleWrite }: Partial<Ending>,
  exploration: Exploration,
): readonly Seam[] {
  const seams = seamsIn(trial, exploration);
  const aim = trial.failures[0]?.seam;
  // An outage under load has no seam.
  const failed = seams.find((seam) =>
    aim?.request === '' ? harmed && writes(seam, harmed.table) : aim && isSameSeam(seam, aim),
  );
  if (failed === undefined) return [];
  const step = stepAt(failed, seams);
  const ofStep = seams.filter((seam) => stepAt(seam, seams) === step);
  const writerOf = (table: string | undefined): Seam | undefined => {
    const writers = ofStep.filter((seam) => table !== undefined && writes(seam, table));
    // Of several, nothing tells which one is meant.
    return writers.length === 1 ? writers[0] : undefined;
  };
  const writer = writerOf(harmed?.table) ?? receiverOf(failed, harmed?.table, seams);
  // What the failed request was to record has taken effect in another service, as with a charge inside a transaction.
  const surplus = harmed?.is === 'missing' ? harmed.left : harmed?.table;
  const call = ofStep
    .slice(0, ofStep.indexOf(failed))
    .findLast((seam) => seam.from === failed.from && receiverOf(seam, surplus, seams));
  const stale = seams
    .slice(seams.indexOf(failed) + 1)
    .find(({ from, request }) => from === failed.from && withoutNumbers(request) === staleWrite);
  // A fence belongs at the stale write, unless the call before it has done the harm.
  const isOfCall =
    harmed !== undefined && (writes(failed, harmed.table) || receiverOf(failed, harmed.table, seams) !== undefined);
  return [!isOfCall && stale, !isOfCall && call, failed, writer, writerOf(harmed?.left)].flatMap((seam) => seam || []);
}

/** The write with which the callee serves this call. A check of its key or its token belongs there. */
const receiverOf = ({ to, request }: Seam, table: string | undefined, seams: readonly Seam[]): Seam | undefined =>
  seams.find((seam) => seam.during === `while ${to} serves ${request}` && table && writes(seam, table));
