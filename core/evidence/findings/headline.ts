/** Says in one sentence what a customer suffers, in words that need no glossary. It claims only what was seen. */
import { counted } from '../../util/counted.ts';
import { type Crash, type Ending, endingKinds, type Harmed } from '../exploration.ts';
import { actorsOf, harmedBy, nameOfHarmed, type Placed } from './causes.ts';

/** Two lines of a terminal. */
const lengthMax = 176;
const nameLengthMax = 56;
const stepLengthMax = 40;

const cut = (text: string, length: number): string =>
  text.length <= length ? text : `${[...text].slice(0, length - 1).join('')}…`;

const labels: Partial<Record<Ending['kind'], string>> = { review: 'unusual', torn: 'partly stored' };

/** `all`: the endings of one finding, the worst first. */
export function headlineOf(all: readonly Placed[], crash: Crash | undefined): string {
  const [lead] = all;
  if (lead === undefined)
    return cut(`Crash: ${crash?.role} exits with ${crash?.stack[0]?.trim() ?? crash?.exit}`, lengthMax);
  const { kind, summary } = lead.ending;
  const alike = all.filter(({ ending }) => ending.kind === kind);
  const label = labels[kind] ?? endingKinds[kind].label ?? kind;
  return cut(
    `${label.charAt(0).toUpperCase()}${label.slice(1)}: ${harmOf(lead, stepsOf(alike), emailOf(alike)) ?? summary}`,
    lengthMax,
  );
}

/** The end of a path says more than its prefix. */
function shortStep(step: string): string {
  const [method, ...segments] = step.split('/');
  const ends = segments.map((_, at) => `${method}…/${segments.slice(at).join('/')}`);
  return [step, ...ends].find(({ length }) => length <= stepLengthMax) ?? cut(step, stepLengthMax);
}

function stepsOf(alike: readonly Placed[]): string {
  const [first = '', ...others] = new Set(alike.map(({ step, ending }) => step ?? ending.journey));
  return shortStep(first) + (others.length === 0 ? '' : counted` and ${others.length} other step[s]`);
}

/** By its subject, which a line has with underscores for spaces. */
function emailOf(alike: readonly Placed[]): string {
  const subjects = alike.flatMap(({ ending }) => {
    const harmed = harmedBy(ending);
    const lines = harmed?.is === 'missing' ? ending.without : ending.with;
    return lines.flatMap((line) =>
      line.startsWith(`${harmed?.table} `) ? (/ subject=(\S+)/.exec(line)?.[1] ?? '') : [],
    );
  });
  const [first, ...others] = new Set(subjects);
  if (!first) return 'an email';
  return `${others.length === 0 ? 'the email' : 'an email such as'} "${cut(first.replaceAll('_', ' '), stepLengthMax)}"`;
}

function nounOf(harmed: Harmed, email = 'an email'): string {
  const name = cut(nameOfHarmed(harmed), nameLengthMax);
  if (harmed.of === 'mail') return email;
  if (harmed.of === 'call') return `a call of ${name}`;
  return harmed.of === 'row' && harmed.column === undefined ? `a row in ${name}` : name;
}

function actionOf(harmed: Harmed, email: string): string {
  const name = cut(nameOfHarmed(harmed), nameLengthMax);
  if (harmed.of === 'mail') return `send ${email} twice`;
  if (harmed.of === 'call') return `call ${name} twice`;
  return harmed.column === undefined ? `write ${nounOf(harmed)} twice` : `move ${name} too far`;
}

/** `undefined`: the ending's own summary says it best. */
function harmOf(lead: Placed, step: string, email: string): string | undefined {
  const { ending } = lead;
  const harmed = harmedBy(ending);
  if (ending.isOfRace) return ofRace(lead, harmed);
  // An older run doesn't say whether a row is missing, or only one of its columns.
  if (harmed === undefined || ending.fix === undefined) return undefined;
  const lack = `${nounOf(harmed, email)} is ${harmed.column === undefined ? 'missing' : 'not updated'}`;
  if (harmed.is === 'doubled') return `${step} can ${actionOf(harmed, email)}`;
  if (harmed.is !== 'missing') return undefined;
  const verb = ending.brief?.outside.includes(harmed.left ?? '') ? 'called' : 'written';
  const done = harmed.left === undefined ? '' : ` after it has ${verb} ${cut(harmed.left, nameLengthMax)}`;
  switch (ending.kind) {
    case 'lost':
      return `${step} can report success although ${lack}`;
    case 'locked out':
      return `${step} can fail${done}; then ${lack}, and trying again doesn't help`;
    case 'paid for nothing':
      return `the customer has paid, but ${lack}`;
    case 'half done':
      return `${step} can fail${done}; then ${lack}`;
    default:
      return ending.told === 'success' ? `${step} can report success although ${lack}` : undefined;
  }
}

function ofRace(lead: Placed, harmed: Harmed | undefined): string {
  const actors = actorsOf(lead);
  const overlap =
    actors === undefined
      ? `the two requests of ${lead.ending.journey} overlap`
      : / and | of two customers$/.test(actors)
        ? `${cut(actors, 2 * nameLengthMax)} overlap`
        : `${cut(actors, nameLengthMax)} comes twice at once`;
  const harm =
    harmed?.is === 'doubled' && harmed.column === undefined
      ? `there is ${nounOf(harmed).replace(/^an? /, 'one ')} too many`
      : undefined;
  return `if ${overlap}, ${harm ?? lead.ending.summary}`;
}
