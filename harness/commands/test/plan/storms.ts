/** The plan of `retry-storm`: each callee fails, and later stalls. */
import type { PlannedFault } from '../../../../nemesis/index.ts';
import { questionOnUnreadLink } from '../../../plan/index.ts';
import { contextFor, entryNamed } from '../../../runs/index.ts';
import { unplaced } from '../../../trials/index.ts';
import { anywhere, type Entry, omitted } from '../coverage/index.ts';
import type { Setting } from './setting.ts';

/** Storms can happen to such a system all the same, so the team must say that it does without them. */
function withoutStorms(name: string, hasFixtures: boolean): Entry {
  const why = 'customers come one at a time';
  const cure = hasFixtures ? 'move the set-up to --prepare, and leave out the clean-up' : 'let several run at once';
  const text = `retry storms are untested, because ${why}; ${cure}, or ignore ${name}`;
  return { ...omitted(anywhere(name), 'left out', why), question: { name, text } };
}

export function stormSteps(fault: PlannedFault, setting: Setting): readonly Entry[] {
  const { run, deployment, journeys, rehearsal, instance } = setting;
  const nemesis = entryNamed(run.registry.nemeses, 'nemesis', fault.nemesis);
  const hasCalls = journeys.some(({ seams }) => seams.some(({ from }) => instance.nodesOf(from) > 0));
  if (rehearsal.obstacle && hasCalls) return [withoutStorms(nemesis.name, rehearsal.obstacle.hasFixtures)];
  const isPlanned = (to: unknown): boolean =>
    setting.storms === undefined ||
    (setting.storms !== 'none' && journeys.some(({ seams }) => seams.some((seam) => seam.to === to)));
  const storms = (nemesis.expand?.(fault, contextFor(run, fault, deployment), 0) ?? []).filter(
    ({ options: { to } }) => to !== '' && isPlanned(to),
  );
  if (rehearsal.obstacle || storms.length === 0)
    return [omitted(anywhere(nemesis.name), 'does not apply', 'no service calls another, a store or a stand-in')];
  const journey = journeys[0]?.name ?? '';
  return storms.map(({ options: { planned: _, ...options } }, rank): Entry => {
    const { to, how } = options;
    const place = { name: `${nemesis.name} ${how} ${to}`, nemesis: nemesis.name, seam: `every request to ${to}` };
    const own = journeys.flatMap(({ seams }) => seams).filter((seam) => seam.to === to);
    const [first] = own;
    if (run.config.isAll && first && own.every(({ view }) => view === undefined))
      return {
        ...omitted(place, 'left out', `the proxies can't read the requests to ${to}`),
        ...(!setting.context.rulings.isIgnored(first.to) && { question: questionOnUnreadLink(first) }),
      };
    const failures = [
      unplaced(nemesis.name, `${place.seam} ${how}s for ${Number(options['durationMs']) / 1000} s`, String(to)),
    ];
    const trial = { name: `${journey}: ${place.name}`, journey, failures, planned: [], rank };
    return { ...place, options, trial: { ...trial, load: 'storm', tier: 'reduced' } };
  });
}
