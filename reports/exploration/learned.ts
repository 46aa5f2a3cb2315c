/** What the harness has learned of one customer, so that the user can check it. */
import type { Exploration, LearnedTable } from '../../core/evidence/exploration.ts';
import { formatCount } from '../text/format.ts';

export interface Learned {
  readonly tables: readonly (Pick<LearnedTable, 'name' | 'role'> & Record<'leaves' | 'columns', string>)[];
  /** Such as `orders.id, orders.at (different in every run)`. */
  readonly notCompared: readonly string[];
  /** What the accept file leaves out, in the same form. */
  readonly ignored: readonly string[];
  /** A whole sentence. */
  readonly advice: string;
}

export const masked = 'different in every run';

const effectsMax = 3;

/** Of several journeys, the first that writes a table stands for all that give it the same role. */
export function learnedIn({ journeys, masks, notCompared = [], ignored = [], acceptFile }: Exploration): Learned {
  const all = journeys.flatMap(({ name, tables = [] }) => tables.map((table) => ({ ...table, journey: name })));
  const tables = [...Map.groupBy(all, ({ name, role }) => `${name} ${role}`).values()].map((same) => {
    const [{ name, role, leaves, journey }] = same as [(typeof all)[number]];
    const columns = new Map(same.flatMap((one) => one.columns.map((column) => [column.name, column.role] as const)));
    const byRole = Map.groupBy(columns.keys(), (column) => columns.get(column));
    return {
      name,
      role,
      leaves: `${journeys.length > 1 ? `${journey}: ` : ''}${leavesInWords(leaves)}`,
      columns: [...byRole].map(([own, names]) => `${own}: ${names.join(', ')}`).join('; '),
    };
  });
  const leftOut = [...notCompared, ...masks.map((name) => ({ name, why: masked }))];
  return {
    tables: tables.sort((a, b) => a.name.localeCompare(b.name, 'en')),
    notCompared: [...Map.groupBy(leftOut, ({ why }) => why)].map(
      ([why, some]) => `${some.map(({ name }) => name).join(', ')} (${why})`,
    ),
    ignored: ignored.length === 0 ? [] : [`${ignored.join(', ')} (ignored in ${acceptFile})`],
    advice: `If a role is wrong, correct it under roles: in ${acceptFile}, as in "my_table: money".`,
  };
}

function leavesInWords(lines: readonly string[]): string {
  const alike = [...Map.groupBy(lines, (line) => line.split(' ').slice(1).join(' '))];
  const shown = alike.slice(0, effectsMax).map(([cells, { length }]) => `${formatCount(length)} × ${cells || 'new'}`);
  const more = alike.slice(effectsMax).flatMap(([, same]) => same).length;
  return [...shown, ...(more === 0 ? [] : [`${formatCount(more)} more`])].join('; ') || 'nothing in the end';
}

export const learnedTitle = 'What one customer leaves';
