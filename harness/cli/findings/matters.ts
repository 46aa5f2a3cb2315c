/** What `--review` asks about: first the questions, whose answers may dissolve findings, then these, worst first. */
import {
  byTable,
  type Ending,
  type Exploration,
  type JoinedQuestion,
  keepsMoney,
} from '../../../core/evidence/exploration.ts';
import { dueQuestionsOf, type Finding, findingsOf } from '../../../reports/findings/index.ts';
import type { addRuling } from '../../rulings/index.ts';

type Ruling = Parameters<typeof addRuling>[1];
type Choice = readonly [key: string, { readonly label: string; readonly rulings: readonly Ruling[] }];

interface Matter {
  readonly id: string;
  readonly lines: readonly string[];
  /** By the letter or number that chooses it. */
  readonly choices: ReadonlyMap<Choice[0], Choice[1]>;
}

export const mattersIn = (exploration: Exploration): readonly Matter[] => [
  ...byTable(dueQuestionsOf(exploration), exploration).map(ofQuestion),
  ...findingsOf(exploration).flatMap(ofFinding),
];

const ofQuestion = ({ names, text }: JoinedQuestion): Matter => ({
  id: names.join(),
  lines: [`${text}.`],
  choices: new Map([
    ['i', { label: `[i]gnore ${names.join(', ')}`, rulings: names.map((name) => ({ part: 'ignore', name })) }],
    ...(names.length > 1 ? names.map(toIgnore) : []),
  ]),
});

const toIgnore = (name: string, at: number): Choice => [
  String(at + 1),
  { label: `[${at + 1}] ignore ${name}`, rulings: [{ part: 'ignore', name }] },
];

function ofFinding(finding: Finding): readonly Matter[] {
  const { id, headline, endings, policy, sites } = finding;
  const open = endings.filter(({ ruling, acceptance }) => ruling === undefined && acceptance !== undefined);
  if (open.length === 0) return [];
  const all = open.length === 1 ? '' : ` these ${open.length}`;
  const byPolicy = policy === undefined ? [] : [policy];
  const accept: Choice = [
    'a',
    { label: `[a]ccept${all}`, rulings: open.map((ending) => ({ list: 'accept', ending })) },
  ];
  const choices: readonly Choice[] = [
    ...byPolicy.map(({ is, names }): Choice => {
      const [key, words] = is === 'best-effort' ? ['b', '[b]est effort'] : ['o', 'at least [o]nce'];
      return [key, { label: `${words} for ${names.join(', ')}`, rulings: names.map((name) => ({ part: is, name })) }];
    }),
    ...(open.some(keepsMoney) ? [] : [accept]),
    ['r', { label: `[r]eject${all}`, rulings: open.map((ending) => ({ list: 'reject', ending })) }],
    ...[...new Set(open.flatMap(({ ignorable }) => ignorable))].map(toIgnore),
  ];
  const places = sites.map(({ file, line, request }) => `${file}:${line}  ${request}`);
  const lines = [headline, ...places, ...open.flatMap((ending) => linesOf(ending, finding))];
  return [{ id, lines, choices: new Map(choices) }];
}

/** A ruling is on an ending, so it holds for all its trials. */
function linesOf(ending: Ending, { trials }: Finding): readonly string[] {
  const causes = trials.find(({ name }) => name === ending.trial)?.failures.map(({ inWords }) => inWords) ?? [];
  const { without, with: more } = ending.brief ?? ending;
  return [
    '',
    `${ending.kind.toUpperCase()} in ${ending.journey}, when ${causes.join(', and ')}.`,
    `Told: ${ending.steps.join('; ')}`,
    ...(ending.brief === undefined ? ending.same.map((line) => `    ${line}`) : []),
    ...without.map((line) => `  - ${line}`),
    ...more.map((line) => `  + ${line}`),
    ...trials.flatMap(({ name, endings }) =>
      name !== ending.trial && endings.includes(ending.id) ? `Also after ${name}` : [],
    ),
  ];
}
