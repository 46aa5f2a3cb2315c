/** What the harness has learned of one customer, so that the user can check it: as text, and for the HTML report. */
import type { Exploration, LearnedTable } from '../../core/evidence/exploration.ts';
import { maxOf } from '../../core/util/extremes.ts';
import { html, type Markup } from '../html/markup.ts';
import { prose } from '../html/prose.ts';
import { escapeLine } from '../text/escape.ts';
import { formatCount } from '../text/format.ts';
import { hanging, type TextStyle } from './table-text.ts';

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
const nameWidthMax = 32;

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
    advice: `If a role is wrong, correct it in ${acceptFile}, as in "roles: { zahlungen: money, zahlungen.betrag: amount }".`,
  };
}

function leavesInWords(lines: readonly string[]): string {
  const alike = [...Map.groupBy(lines, (line) => line.split(' ').slice(1).join(' '))];
  const shown = alike.slice(0, effectsMax).map(([cells, { length }]) => `${formatCount(length)} × ${cells || 'new'}`);
  const more = alike.slice(effectsMax).flatMap(([, same]) => same).length;
  return [...shown, ...(more === 0 ? [] : [`${formatCount(more)} more`])].join('; ') || 'nothing in the end';
}

const title = 'What one customer leaves';

function tableLines({ tables }: Learned, { paint }: TextStyle): readonly string[] {
  if (tables.length === 0) return [];
  const nameWidth = Math.min(nameWidthMax, maxOf(tables.map(({ name }) => escapeLine(name).length)));
  const roleWidth = maxOf(tables.map(({ role }) => role.length));
  const indent = nameWidth + roleWidth + 6;
  return [
    paint('strong', `${title}, and the role of each table`),
    ...tables.flatMap(({ name, role, leaves, columns }) => {
      const own = escapeLine(name);
      const isLong = own.length > nameWidth;
      const first = `  ${(isLong ? '' : own).padEnd(nameWidth)}  ${escapeLine(role).padEnd(roleWidth)}  `;
      return [...(isLong ? [`  ${own}`] : []), ...hanging(first, indent, columns ? `${leaves} (${columns})` : leaves)];
    }),
  ];
}

export function learnedLines(learned: Learned, style: TextStyle): readonly string[] {
  const { tables, notCompared, ignored, advice } = learned;
  const label = 'Not compared: ';
  return [
    ...tableLines(learned, style),
    ...[...notCompared, ...ignored].flatMap((text) => hanging(label, label.length, text)),
    ...(tables.length === 0 ? [] : hanging('', 0, advice)),
  ];
}

export function learnedFigure({ tables, notCompared, ignored, advice }: Learned): Markup | undefined {
  const leftOut = [...notCompared, ...ignored];
  if (tables.length + leftOut.length === 0) return undefined;
  const rows = tables.map(
    ({ name, role, leaves, columns }) =>
      html`<tr><th scope="row"><code>${name}</code></th><td>${role}</td><td><code>${leaves}</code></td><td class="quiet">${columns}</td></tr>\n`,
  );
  return html`${rows.length === 0 ? undefined : html`<table class="learned" aria-label="${title}"><thead><tr><th scope="col">Table</th><th scope="col">Role</th><th scope="col">${title}</th><th scope="col">Roles of columns</th></tr></thead><tbody>${rows}</tbody></table>`}
${leftOut.length === 0 ? undefined : html`<h3 class="next">Not compared</h3><ul class="small under">${leftOut.map((text) => html`<li>${prose(text)}</li>`)}</ul>`}
${rows.length === 0 ? undefined : html`<p class="small under">${prose(advice)}</p>`}`;
}
