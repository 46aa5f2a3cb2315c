/** Says in one sentence what a customer suffers, in words that need no glossary. It claims only what was seen. */

import { type Crash, type Ending, endingKinds, type Harmed, hasNoFault } from '../../core/evidence/exploration.ts';
import { counted } from '../../core/util/counted.ts';
import { actorsOf, nameOfHarmed, type Placed } from './causes.ts';

/** Two lines of a terminal. */
const quoteLengthMax = 176;

/** Only for the message of a crash or a check, which may have any length. The user decides by names and differences. */
const cut = (text: string): string =>
  text.length <= quoteLengthMax ? text : `${[...text].slice(0, quoteLengthMax - 1).join('')}…`;

const labels: Partial<Record<Ending['kind'], string>> = { review: 'unusual', torn: 'partly stored' };

/** `all`: the endings of one finding, the worst first. */
export function headlineOf(all: readonly Placed[], crash: Crash | undefined): string {
  const [lead] = all;
  if (lead === undefined) return cut(`Crash: ${crash?.role} exits with ${crash?.stack[0]?.trim() ?? crash?.exit}`);
  const { kind, summary, declinedCharge, acceptance } = lead.ending;
  const undoing = lead.ending.ruling?.is === 'rejected' ? 'Rejected compensation' : 'Compensated';
  if (lead.ending.isUndone) return `${undoing}: ${stepsOf(all)} can fail, and is then wholly undone`;
  if (declinedCharge !== undefined) return `Charged, but declined: ${declinedCharge}`;
  const alike = all.filter(({ ending }) => ending.kind === kind);
  const label = (lead.ending.harmed?.stays && 'orphaned') || (labels[kind] ?? endingKinds[kind].label ?? kind);
  const harm = harmOf(lead, stepsOf(alike), emailOf(alike));
  const headline = `${label.charAt(0).toUpperCase()}${label.slice(1)}: ${harm ?? summary}`;
  const quotesCheck = kind === 'check' || (harm === undefined && acceptance === undefined);
  return quotesCheck ? cut(headline) : headline;
}

function stepsOf(alike: readonly Placed[]): string {
  const [first = '', ...others] = new Set(alike.map(({ step, ending }) => step ?? ending.journey));
  return first + (others.length === 0 ? '' : counted` and ${others.length} other step[s]`);
}

/** By its subject, which a line has with underscores for spaces. */
function emailOf(alike: readonly Placed[]): string {
  const subjects = alike.flatMap(({ ending }) => {
    const { harmed } = ending;
    const lines = harmed?.is === 'missing' ? ending.without : ending.with;
    return lines.flatMap((line) =>
      line.startsWith(`${harmed?.table} `) ? (/ subject=(\S+)/.exec(line)?.[1] ?? '') : [],
    );
  });
  const [first, ...others] = new Set(subjects);
  if (!first) return 'an email';
  return `${others.length === 0 ? 'the email' : 'an email such as'} "${first.replaceAll('_', ' ')}"`;
}

function nounOf(harmed: Harmed, email = 'an email'): string {
  const name = nameOfHarmed(harmed);
  if (harmed.of === 'mail') return email;
  if (harmed.of === 'call') return `a call of ${name}`;
  return harmed.of === 'row' && harmed.column === undefined
    ? `a ${harmed.isRefund ? 'refund' : 'row'} in ${name}`
    : name;
}

function actionOf(harmed: Harmed, email: string): string {
  const name = nameOfHarmed(harmed);
  if (harmed.of === 'mail') return `send ${email} twice`;
  if (harmed.of === 'call') return `call ${name} twice`;
  return harmed.column === undefined ? `write ${nounOf(harmed)} twice` : `move ${name} too far`;
}

/** `undefined`: the ending's own summary says it best. */
function harmOf(lead: Placed, step: string, email: string): string | undefined {
  const { ending } = lead;
  const { harmed } = ending;
  if (ending.isOfRace) return ofRace(lead, harmed);
  // Only the judge, which also gives the fix, tells whether a row is missing, or only one of its columns.
  if (harmed === undefined || ending.fix === undefined) return undefined;
  const lack = `${nounOf(harmed, email)} is ${harmed.column === undefined ? 'missing' : 'not updated'}`;
  const cause = lead.trials.some(hasNoFault) ? ' without faults' : '';
  if (harmed.is === 'doubled') return `${step} can ${actionOf(harmed, email)}${cause}`;
  if (harmed.is !== 'missing') return undefined;
  const verb = ending.brief?.outside.includes(harmed.left ?? '') ? 'called' : 'written';
  const done = harmed.left === undefined ? '' : ` after it has ${verb} ${harmed.left}`;
  switch (ending.kind) {
    case 'lost':
      return `${step} can report success although ${lack}`;
    case 'locked out':
      // Its summary names the lock.
      if (ending.fix === 'lease') return undefined;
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
        ? `${actors} overlap`
        : `${actors} comes twice at once`;
  const harm =
    harmed?.is === 'doubled' && harmed.column === undefined
      ? `there is ${nounOf(harmed).replace(/^an? /, 'one ')} too many`
      : undefined;
  return `if ${overlap}, ${harm ?? lead.ending.summary}`;
}
