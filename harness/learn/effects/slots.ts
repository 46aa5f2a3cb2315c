/**
 * A time counts as a rounded offset. But the next free hour of a calendar moves on with each customer, so its offset
 * is the same in the first runs, and another once a day is full.
 */
import type { Change, Runs } from '../../../checkers/effects/index.ts';

/** An expiry that is cut to whole minutes moves too, but only with the clock. */
const minutesApartLeast = 5;

const appointmentsIn = (changes: readonly Change[]): readonly { name: string; minute: number }[] =>
  changes.flatMap(({ table, is, appointments = [] }) =>
    is === 'added'
      ? [...appointments].map(([column, value]) => ({ name: `${table}.${column}`, minute: Number(/\d+/.exec(value)) }))
      : [],
  );

/** As `table.column`: where each of these runs has got an appointment of its own. */
export function slotsIn(runs: Runs): readonly string[] {
  const all = runs.map(appointmentsIn);
  return [...new Set(all[0]?.map(({ name }) => name))].filter((name) => {
    const minutes = all.map((run) => run.find((one) => one.name === name)?.minute ?? Number.NaN);
    return minutes.every((one, at) =>
      minutes.slice(0, at).every((other) => Math.abs(one - other) >= minutesApartLeast),
    );
  });
}

/** With exact times in place of the offsets in these columns. */
export const withSlots = (changes: readonly Change[], slots: readonly string[]): readonly Change[] =>
  changes.map((change) => {
    const exact = [...(change.appointments ?? [])].filter(([column]) => slots.includes(`${change.table}.${column}`));
    return { ...change, cells: new Map([...change.cells, ...exact]) };
  });
