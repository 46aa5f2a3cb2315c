/** What was learned, as text. */
import { maxOf } from '../../core/util/extremes.ts';
import { escapeLine } from '../text/escape.ts';
import { type Learned, learnedTitle } from './learned.ts';
import { hanging, type TextStyle } from './table-text.ts';

const nameWidthMax = 32;

function tableLines({ tables }: Learned, { paint }: TextStyle): readonly string[] {
  if (tables.length === 0) return [];
  const nameWidth = Math.min(nameWidthMax, maxOf(tables.map(({ name }) => escapeLine(name).length)));
  const roleWidth = maxOf(tables.map(({ role }) => role.length));
  const indent = nameWidth + roleWidth + 6;
  return [
    paint('strong', `${learnedTitle}, and the role of each table`),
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
