/** The scoreboard, as Markdown: the figures first, and then each finding, so that a diff shows what has changed. */
import type { Finding } from '../../reports/findings/index.ts';
import { type Labels, namesIn, type Recording, readLabels, readRecording } from './recording.ts';
import { type Replayed, replay } from './replay.ts';

interface Item {
  readonly id: string;
  readonly label: Labels[string]['is'];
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

const commands = ['explore', 'test'] as const;
const commandOf = (recording: Recording): (typeof commands)[number] => (recording.unreplayed ? 'test' : 'explore');

const unreplayedIn = (recording: Recording): readonly string[] =>
  Object.entries(recording.unreplayed ?? {}).map(([name, verdict]) => `${name} was ${verdict}`);

export async function boardOfApplications(): Promise<string> {
  const all = await Promise.all(
    namesIn('applications').map(async (name) => {
      const labels = readLabels(name);
      const recording = readRecording('applications', name);
      const replayed = await replay(recording);
      const items = itemsOf(replayed, labels);
      const real = Object.keys(labels).filter((id) => labels[id]?.is === 'real');
      return {
        name,
        command: commandOf(recording),
        verdict: [replayed.verdict, ...unreplayedIn(recording)].join('; '),
        items,
        missed: real.filter((id) => !items.some((one) => one.id === id)).length,
        isWronglyValid: replayed.verdict === 'valid' && real.length > 0,
      };
    }),
  );
  const rowOf = (name: string, some: typeof all): readonly (string | number)[] => [
    name,
    some.filter(({ isWronglyValid }) => isWronglyValid).length,
    ...Object.values(figures).map((counts) => some.flatMap(({ items }) => items).filter(counts).length),
    some.reduce((sum, { missed }) => sum + missed, 0),
    some.filter(({ items }) => items[0]?.label === 'real').length,
  ];
  const details = all.flatMap(({ name, verdict, items }) => [
    `## ${name}`,
    `Verdict: ${verdict}.`,
    tableOf(
      ['id', 'label', 'verdict', 'says'],
      items.map(({ id, label, verdict, text }) => [id, label, verdict, text]),
    ),
  ]);
  const head = ['application', 'wrong `valid`', ...Object.keys(figures), 'real and missed', 'first is real'];
  const rows = commands.flatMap((command) => {
    const own = all.filter((one) => one.command === command);
    return [...own.map((one) => rowOf(one.name, [one])), rowOf(`**all of \`harness ${command}\`**`, own)];
  });
  const summary = tableOf(head, rows);
  return `${['# Real applications, model-labelled', summary, ...details].join('\n\n')}\n`;
}

function inShort({ endings, verdict }: Finding): string {
  const [{ kind = 'crash', harmed = undefined, excuses = [] } = {}] = endings;
  const words = [kind, harmed?.table, ...excuses.map(({ id }) => `(${id})`)].filter(Boolean).join(' ');
  return verdict === 'invalid' ? `**${words}**` : words;
}

export async function boardOfCases(): Promise<string> {
  const all = await Promise.all(
    namesIn('cases').map(async (name) => {
      const recording = readRecording('cases', name);
      const { verdict, findings, questions } = await replay(recording);
      const isRight = recording.right?.includes(verdict);
      const row = [
        name,
        isRight ? verdict : `WRONG: ${verdict}, not ${recording.right?.join(' or ')}`,
        [...findings.map(inShort), ...unreplayedIn(recording)].join('; '),
        questions.map((one) => one.name).join('; '),
      ];
      return { command: commandOf(recording), result: isRight ? 'right' : `wrong \`${verdict}\``, row };
    }),
  );
  const results = ['right', 'wrong `valid`', 'wrong `invalid`', 'wrong `unknown`'];
  const counts = commands.map((command) => [
    `\`harness ${command}\``,
    ...results.map((result) => all.filter((one) => one.command === command && one.result === result).length),
  ]);
  const table = tableOf(
    ['case', 'verdict', 'findings', 'questions'],
    all.map(({ row }) => row),
  );
  return `# Cases\n\n${tableOf(['command', ...results], counts)}\n\n${table}\n`;
}
