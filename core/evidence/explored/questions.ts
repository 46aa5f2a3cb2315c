/** What a run asks its user. */
import { counted } from '../../util/counted.ts';
import type { Ending } from './endings.ts';
import type { Trial } from './trials.ts';

/** It keeps the verdict from being valid, until the accept file has `name` under `ignore`. */
export interface Question {
  readonly name: string;
  /** A sentence without a full stop. */
  readonly text: string;
  /** Of a late change in a column: its table. Chance decides whether the row or only that column comes late. */
  readonly lateIn?: string;
}

/** What matters here of an `Exploration`. */
interface Asking {
  readonly isUnderLoad?: true;
  readonly journeys: readonly { readonly effects: readonly string[]; readonly passing?: readonly string[] }[];
  readonly trials: readonly Trial[];
  readonly endings: readonly Ending[];
  readonly questions?: readonly Question[];
}

/** One for each table or column, however many trials it makes differ. Known files and accept files have these names. */
export function questionsOf(exploration: Asking): readonly Question[] {
  const { questions = [], trials } = exploration;
  const suspects = new Set(trials.flatMap((trial) => trial.suspects ?? []));
  const ofTrials = [...suspects].map((name) => ({ name, text: suspicionOf([name], exploration) }));
  return [...new Map([...ofTrials, ...questions].map((question) => [question.name, question])).values()];
}

export interface JoinedQuestion {
  /** The keys under `ignore` that answer it. */
  readonly names: readonly string[];
  /** A sentence without a full stop. */
  readonly text: string;
}

/** A person is asked once about each table. The answer still names each column, so that the others stay compared. */
export function byTable(questions: readonly Question[], exploration: Asking): readonly JoinedQuestion[] {
  const { journeys, endings } = exploration;
  const lines = [
    ...journeys.flatMap(({ effects, passing = [] }) => [...effects, ...passing]),
    ...endings.flatMap((ending) => ending.with),
  ];
  // A dot may also follow a schema, or lead into JSON. So only the tables that were seen tell where a column begins.
  const tables = [...new Set(lines.map((line) => line.split(' ', 1).join()))].sort((a, b) => b.length - a.length);
  const tableOf = ({ name }: Question): string => tables.find((table) => `${name}.`.startsWith(`${table}.`)) ?? name;
  return [...Map.groupBy(questions, tableOf).values()].map((same) => ({
    names: same.map(({ name }) => name),
    text: clausesOf(same, exploration).join('; '),
  }));
}

/** Those that say the same of their columns say it once. */
function clausesOf(same: readonly Question[], exploration: Asking): readonly string[] {
  const isSuspect = ({ name }: Question): boolean => !exploration.questions?.some((one) => one.name === name);
  const patternOf = (one: Question): string => (isSuspect(one) ? '' : one.text.replaceAll(one.name, '\n'));
  return [...Map.groupBy(same, patternOf)].map(([pattern, alike]) => {
    const names = alike.map(({ name }) => name);
    if (pattern === '') return suspicionOf(names, exploration);
    return pattern.replaceAll('\n', () => (names.length === 1 ? inWords(names) : `each of ${inWords(names)}`));
  });
}

const inWords = (names: readonly string[]): string => new Intl.ListFormat('en-GB').format(names);

/** `names`: suspects of its trials. */
function suspicionOf(names: readonly string[], { trials, isUnderLoad }: Asking): string {
  const { length } = trials.filter(({ suspects }) => suspects?.some((name) => names.includes(name)));
  const after = isUnderLoad ? counted`${length} fault[s]` : counted`${length} trial[s]`;
  return `${inWords(names)} ${names.length === 1 ? 'differs' : 'differ'} after ${after}, but may be only bookkeeping`;
}
