/** The plans of the nemeses that are nothing but one kind of trial, such as `double-click` and `deadlock`. */
import { defined } from '../../../../core/util/defined.ts';
import { clients, type PlannedFault } from '../../../../nemesis/index.ts';
import { isPossibleAt, precautionsFor } from '../../../learn/index.ts';
import { isSentTwice, type PlannedTrial } from '../../../plan/index.ts';
import { trialsOf } from '../../../trials/index.ts';
import { anywhere, type Entry, omitted } from '../coverage/index.ts';
import { rowOf } from './seams.ts';
import type { Setting } from './setting.ts';

const isDoubleClick = ({ schedule }: PlannedTrial): boolean =>
  schedule !== undefined && isSentTwice(schedule.race) && schedule.race.repeated?.from === clients;

export function stepsOfFailure(
  { nemesis, options }: PlannedFault,
  { run, context, journeys }: Setting,
): readonly Entry[] {
  const { system } = context.instance;
  const seams = journeys.flatMap((journey) => journey.seams);
  const precautions = precautionsFor(system, seams, run.config);
  const own = journeys
    .flatMap((journey) => trialsOf(journey, context))
    .filter((trial) => (nemesis === 'double-click' ? isDoubleClick(trial) : trial.failures[0]?.failure === nemesis))
    .filter(isPossibleAt(system, seams, () => undefined))
    .filter(({ failures }) => failures.length === 1);
  // Some kinds are likely nowhere, and are tried only because they were asked for.
  const likely = own.filter(({ tier }) => tier === 'reduced');
  const trials = likely.length > 0 || nemesis === 'double-click' ? likely : own;
  if (trials.length === 0) return [omitted(anywhere(nemesis), 'does not apply', 'no request of a customer allows it')];
  return trials.map(({ group: _, ...trial }): Entry => {
    const [{ seam }] = trial.failures as [PlannedTrial['failures'][number]];
    const place = { name: trial.name, ...defined({ alias: trial.alias }), nemesis, seam: rowOf(seam) };
    const [spared] = precautions.flatMap(({ covers, notice, question }) =>
      trial.planned.filter(covers).map((one) => ({ why: notice(one), question: question(one) })),
    );
    if (spared) return { ...omitted(place, 'left out', spared.why), ...defined({ question: spared.question }) };
    const ofNemesis = { name: nemesis, covers: () => true, silenceMs: 0, isById: false };
    const planned = trial.planned.map((one) => ({ ...one, nemesis: ofNemesis }));
    return { ...place, options, trial: { ...trial, planned, nemesis, tier: 'reduced' } };
  });
}
