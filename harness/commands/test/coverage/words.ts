/** A plan as `--dry-run` prints it. */
import { isStep } from './entry.ts';
import type { Plan } from './plan.ts';

/** Each line has a name that `--only` and `--skip` take. */
export function planInWords({ entries, steps, timed }: Plan): string {
  const omitted = entries.flatMap((entry) => (isStep(entry) ? [] : entry));
  const paragraphs = [
    ...[...Map.groupBy(steps, ({ nemesis }) => nemesis)].map(
      ([nemesis, own]) => [nemesis, own.map(({ name }) => name)] as const,
    ),
    ['at their times, in the soak', timed.map(({ id }) => id)] as const,
    ...[...Map.groupBy(omitted, ({ why }) => why)].map(
      ([why, own]) => [`not planned: ${why}`, own.map(({ name }) => name)] as const,
    ),
  ];
  return paragraphs
    .filter(([, names]) => names.length > 0)
    .map(([title, names]) => `${title} (${names.length})\n${names.map((name) => `  ${name}\n`).join('')}`)
    .join('\n');
}
