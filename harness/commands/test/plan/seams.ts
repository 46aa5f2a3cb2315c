/** The plans of `lost-response`, `lost-request` and `kill`: the explorer's trials, narrowed by the nemesis' options. */
import type { EdgeName } from '../../../../core/contracts/links.ts';
import type { Question } from '../../../../core/evidence/exploration.ts';
import { requestKinds } from '../../../../core/evidence/index.ts';
import { defined } from '../../../../core/util/defined.ts';
import type { Failure } from '../../../../nemesis/aimed/index.ts';
import type { PlannedFault } from '../../../../nemesis/index.ts';
import { silenceMsOf } from '../../../../nemesis/requests/losses.ts';
import { selectLinks } from '../../../../nemesis/select-links.ts';
import { killedBy, type Learned, precautionsFor } from '../../../learn/index.ts';
import {
  everyTryTrialsAt,
  isPlannedUnderLoad,
  type PlannedFailure,
  type PlannedTrial,
  type SeenSeam,
  seamName,
  trialsAt,
  whyNotPlanned,
} from '../../../plan/index.ts';
import { contextFor } from '../../../runs/index.ts';
import { type Entry, omitted } from '../coverage/index.ts';
import { isWholePlan, type Setting } from './setting.ts';

export const rowOf = ({ request, from, to }: Pick<SeenSeam, 'request' | 'from' | 'to'>): string =>
  `${request} (${from} → ${to})`;

export function stepsAtSeams(fault: PlannedFault, setting: Setting): readonly Entry[] {
  return setting.journeys.flatMap((journey) => {
    const { nemesis } = fault;
    // A write that the idle system sends too is still told from that by its customer's id.
    const seams = [...journey.seams, ...journey.unsteady].map((seam) =>
      seam.isPoll && setting.rehearsal.owners?.tellApart(seam, journey) ? { ...seam, isPoll: false } : seam,
    );
    const { nodesOf } = setting.instance;
    const trials = [
      ...trialsAt(journey.name, seams, nodesOf).filter((trial) => isPlannedUnderLoad(nemesis, trial, seams)),
      ...(isWholePlan(setting.run) ? everyTryTrialsAt(nemesis, journey.name, seams, nodesOf) : []),
    ];
    return seams.flatMap((seam) => {
      const own = trials.filter(({ planned }) => planned[0]?.seam === seam);
      if (own.length > 0) return own.map((trial) => entryOf(trial, journey, fault, setting));
      const why = whyNotPlanned(nemesis, seam, seams);
      const place = { name: `${journey.name}: ${nemesis} ${seamName(seam)}`, nemesis, seam: rowOf(seam) };
      return why === undefined ? [] : omitted(place, seam.record ? 'does not apply' : 'left out', why);
    });
  });
}

/** `fault` is the nemesis of the trial's last failure, with its options. */
export function entryOf(trial: PlannedTrial, journey: Learned, fault: PlannedFault, setting: Setting): Entry {
  const { kind, seam: plannedAt } = trial.planned.at(-1) as PlannedFailure;
  const isSame = (other: SeenSeam): boolean => seamName(other) === seamName(plannedAt);
  const seam = journey.seams.find(isSame) ?? plannedAt;
  const { nemesis, options } = fault;
  const place = { name: trial.name, ...defined({ alias: trial.alias }), nemesis, seam: rowOf(seam) };
  const chosen = nemesis === 'kill' ? killOf({ kind, seam }, options) : lossOf({ kind, seam }, journey, fault, setting);
  if (chosen === undefined)
    return { ...omitted(place, 'left out', `left out by the options of ${nemesis}`), isByOptions: true };
  const spared = whySpared({ kind, seam }, setting);
  if (spared !== undefined) {
    // Options that name the store have it killed at random times instead.
    const question = options['targets'] === 'any' && options['role'] === '' ? spared.question : undefined;
    return { ...omitted(place, 'left out', spared.why), ...defined({ question }) };
  }
  if (journey.unsteady.some(isSame) && (seam.occurrence > 1 || !setting.rehearsal.owners?.haveIds(seam)))
    return omitted(place, 'left out', 'only some customers send it, so a fault might wait for ever');

  const isById = seam.isPoll !== plannedAt.isPoll || journey.unsteady.some(isSame);
  const ofNemesis = { name: nemesis, covers: chosen.covers, silenceMs: silenceMsOf(options), isById };
  const planned = [
    ...trial.planned.slice(0, -1),
    { kind: { ...kind, failure: chosen.failure }, seam, nemesis: ofNemesis },
  ];
  const { group: _, ...unsampled } = trial;
  return { ...place, options, trial: { ...unsampled, planned, tier: 'reduced' } };
}

/** `undefined`: the options mean other trials. */
type Chosen = { readonly failure: Failure; covers(edge: EdgeName): boolean } | undefined;

function killOf(planned: PlannedFailure, { targets, role, downMs }: PlannedFault['options']): Chosen {
  const killed = killedBy(planned);
  const wholeRole = targets === killed || (targets === 'all' && role === killed);
  const isOne = (targets === 'any' && role === '') || ((targets === 'any' || targets === 'one') && role === killed);
  const failure = { ...planned.kind.failure, durationMs: Number(downMs), wholeRole } as Failure;
  return wholeRole || isOne ? { failure, covers: () => true } : undefined;
}

function lossOf({ kind, seam }: PlannedFailure, journey: Learned, fault: PlannedFault, setting: Setting): Chosen {
  const { target } = contextFor(setting.run, fault, setting.deployment);
  const { how, kind: wanted } = fault.options;
  // The plan has only writes, and knows them from their responses.
  const options = { ...fault.options, ...(wanted === requestKinds.effect && { kind: '' }) };
  const links = selectLinks({ ...fault, options }, target);
  const nodesOf = (role: string): readonly string[] =>
    target.nodesOfRole(role).length > 0 ? target.nodesOfRole(role) : [role];
  const edges = nodesOf(seam.from).flatMap((from) => nodesOf(seam.to).map((to): EdgeName => ({ from, to })));
  // The response that tells of a statement's effect is that of its COMMIT.
  const transaction = fault.nemesis === 'lost-response' ? seam.record?.transaction : undefined;
  const meant = [seam, ...journey.seams.filter(({ record }) => transaction && record?.transaction === transaction)];
  const isMeant = (edge: EdgeName): boolean =>
    meant.some(({ view }) => (view ? links.matches({ ...view, edge }) : links.allowsTurns && links.covers(edge)));
  if (!edges.some(isMeant)) return undefined;

  const { covers } = links;
  if (how === 'in-turn') return { covers, failure: kind.failure as Failure };
  if (kind.name === 'closed') return undefined;
  if (how !== '502' && how !== '504') return { covers, failure: { ...kind.failure, how } as Failure };
  return seam.view?.protocol === 'http1' ? { covers, failure: { name: 'error', status: Number(how) } } : undefined;
}

/**
 * The loss of a whole store would drown all other findings, or destroy data that are not the run's. The first needs no
 * question: a store without persistence is known to lose its data.
 */
function whySpared(
  planned: PlannedFailure,
  { run, instance: { system }, journeys }: Setting,
): { readonly why: string; readonly question?: Question | undefined } | undefined {
  const role = killedBy(planned);
  if (role === undefined) return undefined;
  const advice = `kill:role=${role} kills it`;
  if ((system.state.survives.get(role) ?? 'a kill') !== 'a kill')
    return { why: `${role} has persistence disabled; ${advice}` };
  const seams = journeys.flatMap((journey) => journey.seams);
  const precaution = precautionsFor(system, seams, { ...run.config, crashPoints: true }).find(({ covers }) =>
    covers(planned),
  );
  const why = `${role} may have data that are not the run's; --kill-stores allows that`;
  return precaution && { why, question: precaution.question(planned) };
}
