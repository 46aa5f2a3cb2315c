/** Writes a schedule as text: when each phase and each fault begins, and the options of each fault. */
import { table } from '../../core/util/table.ts';
import type { PlannedFault, SchedulePlan } from '../../nemesis/index.ts';

export function describeSchedule(plan: SchedulePlan, seed: number): string {
  const { warmUpMs, cleanBeforeMs, faultsMs, cleanAfterMs, faults } = plan;
  const faultsAtMs = warmUpMs + cleanBeforeMs;
  const labels = table(
    faults.map((fault) => [fault.id, `${optionsText(fault.options)}${pickText(fault)}`]),
    { indent: '  ' },
  );
  const rows: readonly (readonly [number, string])[] = [
    [0, 'warm-up'],
    [warmUpMs, 'clean window'],
    ...(faults.length === 0 ? [] : [[faultsAtMs, 'faults may begin'] as const]),
    ...faults.map(({ atMs }, at): readonly [number, string] => [faultsAtMs + atMs, labels[at] ?? '']),
    ...(faults.length === 0 ? [] : [[faultsAtMs + faultsMs, 'clean window'] as const]),
    [faultsAtMs + faultsMs + cleanAfterMs, 'end of the load'],
  ];
  return [
    `seed ${seed}`,
    ...rows.map(([atMs, label]) => `${(atMs / 1000).toFixed(2).padStart(8)} s  ${label}`),
    '',
  ].join('\n');
}

function pickText({ number, pick, trial }: PlannedFault): string {
  if (trial !== undefined) return `, ${trial}`;
  if (pick !== undefined) return `, ${pick.failure} ${pick.from}>${pick.to} ${pick.request}`;
  return number === undefined ? '' : `, the number ${number} picks the request`;
}

function optionsText(options: PlannedFault['options']): string {
  return Object.entries(options)
    .filter(([, value]) => value !== '')
    .map(([name, value]) => `${name}=${value}`)
    .join(' ');
}
