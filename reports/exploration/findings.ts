/** The findings of an exploration in the words that all reports use, the worst first. */
import { type Exploration, ignoreKeyOf, isCompensated, type Trial } from '../../core/evidence/exploration.ts';
import { fixes } from '../../core/evidence/fixes.ts';
import type { CallSite } from '../../core/evidence/index.ts';
import { type Finding, findingsOf, type SeamSite } from '../findings/index.ts';
import { listOf, plural, shellWord, shortenIds, upperFirst } from '../text/format.ts';
import { shortPath } from '../text/short-path.ts';
import { keyLine, reachOf, type ShownEnding, type Snippet, sentenceOf, showEndings, whenOf } from './endings.ts';

export interface ShownFinding extends Omit<Finding, 'endings'> {
  /** From 1. */
  readonly number: number;
  readonly endings: readonly ShownEnding[];
  /** The failure and the harm of its simplest trial, without a full stop. */
  readonly sentence: string;
  /** `Confirmed, in 11 trials of place (A, B)` */
  readonly extent: string;
  /** Under load: what the checker that has found it says. */
  readonly quotes?: readonly string[];
  /** A whole sentence. */
  readonly advice: string | undefined;
  /** Absent: no trial has led to it, or it needs no fix. */
  readonly recheckCommand: string | undefined;
  /** The line of the accept file that settles it, if teams often mean it to be so. */
  readonly settlement: Snippet | undefined;
}

const lettersMax = 6;

export const commandOf = ({ isUnderLoad }: Exploration): string => `npx harness ${isUnderLoad ? 'test' : 'explore'}`;

export function showFindings(exploration: Exploration, runDirectory: string): readonly ShownFinding[] {
  const findings = findingsOf(exploration);
  const shown = showEndings({ ...exploration, endings: findings.flatMap(({ endings }) => endings) });
  const run = shortPath(runDirectory);
  const ofRun = run.startsWith('runs/') ? '' : ` --resume ${shellWord(run)}`;
  return findings.map((finding, at) => {
    const { id, fix, trials, crash, headline } = finding;
    const endings = shown.filter((one) => finding.endings.some((own) => own.id === one.id));
    const [lead] = endings;
    const [first] = trials;
    const usual = fix && fixes[fix];
    return {
      ...finding,
      number: at + 1,
      headline: shortenIds(headline),
      endings,
      sentence: lead
        ? sentenceOf(lead)
        : `${first ? whenOf(first) : 'Between two trials'}, ${crash?.role} crashes (${crash?.exit})`,
      extent: (exploration.isUnderLoad || lead?.customers ? extentUnderLoad : extentOf)(endings, trials),
      advice: usual && `Usual fix: ${usual}.`,
      recheckCommand: first && !isUndone(finding) ? `${commandOf(exploration)} --recheck ${id}${ofRun}` : undefined,
      settlement: settlementOf(finding, exploration.acceptFile),
    };
  });
}

function extentOf(endings: readonly ShownEnding[], trials: readonly Trial[]): string {
  const journeys = [...new Set(trials.map(({ journey }) => journey))];
  const where = journeys.length > 2 ? plural(journeys.length, 'journey') : listOf(journeys);
  const letters = endings.map(({ letter }) => letter);
  const signs = letters.length > lettersMax ? `${letters[0]} to ${letters.at(-1)}` : letters.join(', ');
  const [lead] = endings;
  // Any other status is in the headline.
  const seen =
    lead?.verdict === 'invalid' ? `${upperFirst(lead.status)}, in` : isUndone({ endings }) ? 'Passes, in' : 'In';
  return trials.length === 0
    ? 'In no trial'
    : `${seen} ${plural(trials.length, 'trial')} of ${where}${signs && ` (${signs})`}`;
}

function extentUnderLoad(endings: readonly ShownEnding[], trials: readonly Trial[]): string {
  const [lead] = endings;
  const status = lead?.verdict === 'invalid' && lead.status !== 'broken' ? `${lead.status}, ` : '';
  return upperFirst(`${isUndone({ endings }) ? 'passes, ' : status}${reachOf(endings, trials)}`);
}

function settlementOf({ policy, endings: [lead], isSettled }: Finding, acceptFile: string): Snippet | undefined {
  if (lead === undefined)
    return {
      title: `A crash drops the other customers too. To forbid it, add to ${acceptFile}`,
      code: 'crashes: invalid',
    };
  const { harmed } = lead;
  if (policy === undefined || isSettled || !(harmed?.isNotification || harmed?.of === 'call')) return undefined;
  const may = policy.is === 'best-effort' ? 'be lost' : 'be repeated';
  return {
    title: `If that may ${may}, say so once in ${acceptFile}`,
    code: [`${policy.is}:`, ...policy.names.map((name) => keyLine(ignoreKeyOf(name), `say why it may ${may}`))].join(
      '\n',
    ),
  };
}

/** It passes by itself, so there is nothing to fix or to decide. */
export const isUndone = ({ endings: [lead] }: Pick<Finding, 'endings'>): boolean =>
  lead !== undefined && isCompensated(lead);

/** What is not proven must not read like a fact. */
export const headlineWithStatus = ({ verdict, headline, endings: [lead] }: ShownFinding): string =>
  verdict === 'invalid' || lead === undefined || lead.status === 'compensated'
    ? headline
    : headline.replace(':', () => `, ${lead.status}:`);

export const placeOfSite = ({ file, line }: CallSite): string => `${file}:${line}`;

export const callersOf = ({ callers }: SeamSite): string =>
  callers.length === 0 ? '' : `, called from ${callers.map(placeOfSite).join(' and ')}`;

/** The lines around a site, each with its number. */
export function excerptOf({ excerpt, line }: CallSite): readonly { readonly text: string; readonly isOwn: boolean }[] {
  const { firstLine = line, lines = [] } = excerpt ?? {};
  const width = String(firstLine + lines.length).length;
  return lines.map((text, at) => {
    const isOwn = firstLine + at === line;
    return {
      text: `${isOwn ? '>' : ' '} ${String(firstLine + at).padStart(width)}  ${text.replaceAll('\t', '  ')}`,
      isOwn,
    };
  });
}
