/** The scoreboard, as Markdown: the figures first, and then each finding, so that a diff shows what has changed. */
import type { Finding } from '../../core/evidence/findings/index.ts';
import { type Labels, namesIn, readLabels, readRecording } from './recording.ts';
import { type Replayed, replay } from './replay.ts';

interface Item {
  readonly id: string;
  readonly label: Labels[string]['is'] | 'UNLABELLED';
  readonly verdict: Finding['verdict'] | 'question';
  readonly text: string;
}

const figures: Readonly<Record<string, (item: Item) => boolean>> = {
  real: ({ label }) => label === 'real',
  'real and `invalid`': ({ label, verdict }) => label === 'real' && verdict === 'invalid',
  'wrong `invalid`': ({ label, verdict }) => (label === 'wrong' || label === 'noise') && verdict === 'invalid',
  'by design': ({ label }) => label === 'by design',
  wrong: ({ label }) => label === 'wrong',
  noise: ({ label }) => label === 'noise',
  decisions: ({ label, verdict }) => label !== 'real' && verdict !== 'valid',
};

function tableOf(head: readonly string[], rows: readonly (readonly (string | number)[])[]): string {
  const lineOf = (cells: (typeof rows)[number]): string =>
    `| ${cells.map((cell) => String(cell).replace(/[|<]/g, '\\$&')).join(' | ')} |`;
  return [head, head.map(() => '---'), ...rows].map(lineOf).join('\n');
}

export function itemsOf({ findings, questions }: Replayed, labels: Labels): readonly Item[] {
  return [
    ...findings.map(({ id, verdict, headline, fix }) => ({
      id,
      verdict,
      text: fix ? `${headline} (${fix})` : headline,
    })),
    ...questions.map(({ name, text }) => ({ id: name, verdict: 'question' as const, text })),
  ].map((item) => ({ ...item, label: labels[item.id]?.is ?? 'UNLABELLED' }));
}

export async function boardOfApplications(): Promise<string> {
  const all = await Promise.all(
    namesIn('applications').map(async (name) => {
      const labels = readLabels(name);
      const items = itemsOf(await replay(readRecording('applications', name)), labels);
      const missed = Object.entries(labels).filter(
        ([id, { is }]) => is === 'real' && !items.some((one) => one.id === id),
      );
      return { name, items, missed: missed.length };
    }),
  );
  const rowOf = (name: string, some: typeof all): readonly (string | number)[] => [
    name,
    ...Object.values(figures).map((counts) => some.flatMap(({ items }) => items).filter(counts).length),
    some.reduce((sum, { missed }) => sum + missed, 0),
    some.filter(({ items }) => items[0]?.label === 'real').length,
  ];
  const details = all.flatMap(({ name, items }) => [
    `## ${name}`,
    tableOf(
      ['id', 'label', 'verdict', 'says'],
      items.map(({ id, label, verdict, text }) => [id, label, verdict, text]),
    ),
  ]);
  const head = ['application', ...Object.keys(figures), 'real and missed', 'first is real'];
  const summary = tableOf(head, [...all.map((one) => rowOf(one.name, [one])), rowOf('**all**', all)]);
  return `${['# Real applications, model-labelled', summary, ...details].join('\n\n')}\n`;
}

function inShort({ endings, verdict }: Finding): string {
  const [{ kind = 'crash', harmed = undefined, excuses = [] } = {}] = endings;
  const words = [kind, harmed?.table, ...excuses.map(({ id }) => `(${id})`)].filter(Boolean).join(' ');
  return verdict === 'invalid' ? `**${words}**` : words;
}

export async function boardOfCases(): Promise<string> {
  const rows = await Promise.all(
    namesIn('cases').map(async (name) => {
      const recording = readRecording('cases', name);
      const { verdict, findings, questions } = await replay(recording);
      const judged = recording.right?.includes(verdict)
        ? verdict
        : `WRONG: ${verdict}, not ${recording.right?.join(' or ')}`;
      return [name, judged, findings.map(inShort).join('; '), questions.map((one) => one.name).join('; ')];
    }),
  );
  const right = rows.filter(([, judged]) => !judged?.startsWith('WRONG')).length;
  const table = tableOf(['case', 'verdict', 'findings', 'questions'], rows);
  return `# Cases\n\n${right} of ${rows.length} verdicts are right.\n\n${table}\n`;
}
