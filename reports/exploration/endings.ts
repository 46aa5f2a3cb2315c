/** The endings of an exploration in the words that all reports use. */
import {
  breaksPromise,
  type Ending,
  type Exploration,
  endingKinds,
  ignoreKeyOf,
  isAbsence,
  isCompensated,
  mayBeRight,
  type Trial,
  verdictOfEnding,
} from '../../core/evidence/exploration.ts';
import type { Verdict } from '../../core/history/index.ts';
import type { StoryRow, SubjectStory } from '../sequence/story.ts';
import { formatDuration, plural, shortenIds, upperFirst } from '../text/format.ts';

export interface ShownEnding extends Ending {
  /** Stands for it in the tables: A to Z, then AA. */
  readonly letter: string;
  readonly verdict: Verdict;
  /** `unconfirmed` */
  readonly status: string;
  /** `doubled, unconfirmed` */
  readonly label: string;
  /** `When the response to POST /charges (api → payments) is lost` */
  readonly when: string;
  /** Why it has its verdict, in a sentence or two. */
  readonly standing: string;
  /** `UPDATE orders SET state = $1, while api serves POST /orders` */
  readonly place: string | undefined;
  /** All that end so. */
  readonly trials: readonly Trial[];
  /** What reports call one of those. */
  readonly unit: 'trial' | 'fault';
  readonly story?: SubjectStory;
}

/** The statement of its first failure, and the request or job in which that came. */
function placeOf(trial: Trial | undefined, { journeys }: Exploration): string | undefined {
  const { from, to, request } = trial?.failures[0]?.seam ?? {};
  const seams = journeys.find(({ name }) => name === trial?.journey)?.seams ?? [];
  const { statement, during } =
    seams.find((one) => one.from === from && one.to === to && one.request === request) ?? {};
  return during === undefined ? statement : [statement ?? request, during].join(', ');
}

export function showEndings(exploration: Exploration): readonly ShownEnding[] {
  const { endings, trials } = exploration;
  return endings.map(({ story, ...ending }, position) => {
    const simplest = trials.find(({ name }) => name === ending.trial);
    const { status, standing } = withKnown(standingOf(ending, exploration), ending, exploration);
    const told = story as SubjectStory | undefined;
    return {
      ...ending,
      ...(told !== undefined && told.rows.length > 0 && { story: { ...told, rows: told.rows.map(withArrows) } }),
      letter: letterOf(position),
      verdict: verdictOfEnding(ending),
      status,
      label: isCompensated(ending) ? status : `${endingKinds[ending.kind].label ?? ending.kind}, ${status}`,
      when: `${simplest === undefined ? `In the trial ${ending.trial}` : whenOf(simplest)}${ending.besides ? ` (${ending.besides})` : ''}${ending.retries ? ', and the customer retries' : ''}`,
      standing,
      place: placeOf(simplest, exploration),
      trials: trials.filter((trial) => trial.endings.includes(ending.id)),
      unit: exploration.isUnderLoad ? 'fault' : 'trial',
      test:
        ending.test === '' || ending.test.startsWith('await system.')
          ? ending.test
          : `${importsOf(ending.test)}\n\n${ending.test}`,
    };
  });
}

/** A stored story names the links of a fault as `faults.json` does. The table and the sentences write `api → db`. */
const withArrows = (row: StoryRow): StoryRow =>
  row.kind === 'fault' ? { ...row, text: row.text.replaceAll('->', ' → ') } : row;

export const whenOf = ({ failures }: Trial): string => `When ${failures.map(({ inWords }) => inWords).join(', and ')}`;

/** Without a full stop. */
export const sentenceOf = ({ when, summary }: ShownEnding): string =>
  `${when}, ${shortenIds(summary).replace(/\.$/, '')}`;

function letterOf(position: number): string {
  return (position < 26 ? '' : letterOf(Math.floor(position / 26) - 1)) + String.fromCharCode(65 + (position % 26));
}

function withKnown(
  { status, standing }: ReturnType<typeof standingOf>,
  { knownBecause, newTrials }: Ending,
  { known }: Exploration,
): ReturnType<typeof standingOf> {
  if (newTrials !== undefined)
    return { status, standing: `${standing} It is in ${known?.file}, but new for: ${newTrials.join('; ')}.` };
  if (knownBecause === undefined) return { status, standing };
  return {
    status: `${status}, known`,
    standing: `Known in ${known?.file}${knownBecause === '' ? '.' : `: ${knownBecause}`}`,
  };
}

function standingOf(
  ending: Ending,
  { horizonMs, timersMs = 0, acceptFile }: Exploration,
): { status: string; standing: string } {
  const { ruling, isConfirmed } = ending;
  const horizon = formatDuration(Math.max(horizonMs, isAbsence(ending) ? timersMs : 0)).replace('.0 ', ' ');
  const reason = `in ${acceptFile}: ${ruling?.because.replace(/\.$/, '')}.`;
  if (isCompensated(ending)) return { status: 'compensated', standing: `${upperFirst(ending.summary)}.` };
  if (ruling?.is === 'accepted') return { status: 'accepted', standing: `Accepted ${reason}` };
  if (ruling === undefined && !breaksPromise(ending))
    return {
      status: 'to review',
      standing: excusesOf(ending, acceptFile) ?? 'This may be intended, so a person must accept or reject it.',
    };
  const told = (status: string, standing: string): { status: string; standing: string } =>
    ruling === undefined
      ? { status, standing }
      : { status: `rejected, ${status}`, standing: `Rejected ${reason} ${standing}`.trimEnd() };
  if ((ending.customers ?? ending.checker) !== undefined) return told(...standingUnderLoad(ending, horizon));
  if (isConfirmed === undefined)
    return told('unconfirmed', `It counts only if it recurs and persists for ${horizon}. That was not tried.`);
  return isConfirmed
    ? told(
        'confirmed',
        `Reproduced, and still there after ${horizon}. If the system repairs it later, raise --horizon.`,
      )
    : told('did not recur', `Repeating the trial and watching it for ${horizon} did not confirm it.`);
}

/** A crowd is not always repeated, so only `confirmedBy` may say that it was, and what came of that. */
function standingUnderLoad(
  { isConfirmed, confirmedBy, kind }: Ending,
  horizon: string,
): [status: string, standing: string] {
  if (isConfirmed !== true)
    return ['unconfirmed', `Its cause is not proven: ${confirmedBy ?? 'no repetition has confirmed it'}.`];
  const sentences = [
    confirmedBy && `Confirmed: ${confirmedBy}.`,
    kind === 'lost' && `Still so after ${horizon} without work. If the system repairs it later, raise --horizon.`,
  ];
  return [confirmedBy ? 'confirmed' : 'broken', sentences.filter(Boolean).join(' ')];
}

/** Under load: `for 3 customers, under 2 faults`. */
export function reachOf(endings: readonly Ending[], trials: readonly Trial[]): string {
  const customers = endings.reduce((sum, one) => sum + (one.customers ?? 0), 0);
  const kinds = trials.map(({ failures }) => failures[0]?.failure);
  const faults = kinds.filter((kind) => kind !== 'none').length;
  const parts = [
    customers > 0 && `for ${plural(customers, 'customer')}`,
    customers === 0 && endings[0]?.customers === 0 && endings[0].harmed && 'in the sum over all customers',
    faults > 0 && `under ${kinds.includes('several') ? 'several faults' : plural(faults, 'fault')}`,
    kinds.includes('none') && `${faults > 0 ? 'and also ' : ''}without faults`,
  ];
  return parts.filter(Boolean).join(', ') || 'under load';
}

function excusesOf({ excuses = [] }: Ending, acceptFile: string): string | undefined {
  const [first] = excuses;
  if (first === undefined) return undefined;
  const label = endingKinds[first.kind].label ?? first.kind;
  const reasons = excuses.map(({ because }) => because).join(', and ');
  const keys = excuses.map(({ id }) => `${id}: why`).join(', ');
  return `This would be ${label.toUpperCase()}, but ${reasons}. If that doesn't apply, add "overrule: { ${keys} }" to ${acceptFile}.`;
}

function importsOf(test: string): string {
  return test.startsWith('seamproof(')
    ? "import { seamproof } from 'seamproof/vitest';"
    : `import { ${test.includes('await run(') ? 'run' : 'explore'} } from 'seamproof';\nimport { expect, test } from 'vitest';`;
}

export interface DifferenceLine {
  readonly sign: ' ' | '-' | '+';
  readonly effect: string;
}

const standingMax = 6;

/**
 * Outside effects come first, and then the tables by name, so that a row stands next to its fault-free form. `isWhole`:
 * with all columns.
 */
export function differenceOf(ending: Ending, isWhole = false): readonly DifferenceLine[] {
  const signed = (sign: DifferenceLine['sign'], effects: readonly string[]): readonly DifferenceLine[] =>
    effects.map((effect) => ({ sign, effect }));
  const tableOf = ({ effect }: DifferenceLine): string => effect.split(' ', 1).join();
  const { brief } = ending;
  const isOutside = (line: DifferenceLine): boolean => brief?.outside.includes(tableOf(line)) === true;
  const { without, with: more } = isWhole ? ending : (brief ?? ending);
  // An outside effect that stands is part of the harm.
  const same = signed(' ', ending.same).filter((line) => isWhole || brief === undefined || isOutside(line));
  const standing = signed(' ', isWhole ? [] : (brief?.standing ?? []).slice(0, standingMax));
  return [...same, ...standing, ...signed('-', without), ...signed('+', more)].sort(
    (a, b) => Number(isOutside(b)) - Number(isOutside(a)) || tableOf(a).localeCompare(tableOf(b), 'en'),
  );
}

export const differenceTitle = ({ isOfRace, customer }: Ending): string =>
  `Compared with ${isOfRace ? 'the nearest serial order' : `a ${customer ? 'customer' : 'run'} without faults`} (+ more, - missing)`;

const stepsMax = 3;

/** Of many steps only the last, which is where it went wrong. */
export function toldOf({ steps, told, unit, customer }: ShownEnding, isWhole = false): string | undefined {
  // A sum, a crash or a storm has no customer who was told anything.
  if (unit === 'fault' && customer === undefined) return undefined;
  if (isWhole || steps.length <= stepsMax) return steps.join('; ') || told;
  return `after ${steps.length - 1} steps, ${steps.at(-1)}`;
}

export interface Snippet {
  readonly title: string;
  readonly code: string;
}

/** What a person could add to the accept file. Nothing if the file has ruled already, or for a broken promise. */
export function rulingsFor(ending: Ending, acceptFile: string): readonly Snippet[] {
  const { acceptance, ignorable, ruling } = ending;
  if (ruling !== undefined || acceptance === undefined || !mayBeRight(ending)) return [];
  const accept = { title: `If this ending is right, add to ${acceptFile}`, code: acceptance };
  if (ignorable.length === 0) return [accept];
  return [accept, { title: 'Or, for what is only bookkeeping, such as a log of attempts', code: ignoring(ignorable) }];
}

/** YAML needs no quotes for it. */
const isPlain = /^[a-z_](?:[\w./\\*-]|:(?=.))*$/i;

/** Lines for the accept file. */
export const ignoring = (names: readonly string[]): string =>
  ['ignore:', ...names.map((name) => keyLine(ignoreKeyOf(name), 'say why this does not matter'))].join('\n');

export const keyLine = (key: string, value: string): string =>
  `  ${isPlain.test(key) ? key : JSON.stringify(key)}: ${value}`;
