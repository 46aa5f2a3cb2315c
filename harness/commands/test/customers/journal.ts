/** Writes the journal of a run, and tells at once what an entry means for the user and the other lanes. */
import type { KnownEndings } from '../../../rulings/index.ts';
import {
  addToJournal,
  confirmedBy,
  type Entry,
  entriesOf,
  estimateIn,
  type Log,
  resultAfter,
  roughly,
  timeLeftOf,
  waitingIn,
} from '../../../trials/index.ts';
import { planInWords } from '../coverage/index.ts';
import type { Share } from '../parts/index.ts';
import type { CustomerLoad } from './load.ts';

/** With less left, an estimate is no news. */
const notableMs = 60_000;

export function followJournal(
  share: Share,
  load: CustomerLoad | undefined,
  known: KnownEndings,
): (entry: Entry, log: Log) => void {
  const { secrets, seen, config, observer } = share.run;
  const journal = (entries: Log): void => addToJournal(share.run, entries);
  let [isPlanned, isMeasured] = [false, false];

  function onPlanned(log: Log): void {
    isPlanned = true;
    const estimate = estimateIn(log);
    const { total, done } = estimate;
    const time = `about ${roughly(timeLeftOf(estimate, 1))} in one lane if all pass, and longer for each finding`;
    const passed = entriesOf(log, 'began')[0]?.held.length ?? 0;
    const text = `the plan: ${total} trials, ${passed > 0 ? `of which ${passed} have passed earlier; the rest takes ` : ''}${time}`;
    const { onPlanned: print } = share.wishes;
    share.markPlanned();
    print?.(secrets.shown(`${load ? planInWords(load.planned) : `${waitingIn(log).join('\n')}\n`}\n${text}\n`));
    if (print) share.stop('it is a dry run');
    // An exploration announces its plan by itself.
    else if (load && total - done > 1) observer.note(text);
  }

  function onTried({ trial, atMs }: Entry<'tried'>, log: Log): void {
    if (load === undefined || load.screeningOf(trial) === 'undecided') return;
    const ids = entriesOf(log, 'attempted').flatMap((one) => (one.trial === trial ? (one.faults ?? []) : []));
    const { result, violations = [] } = load.storms.judgementOf(trial) ?? {};
    const faults = seen.faults.filter(({ id }) => ids.includes(id));
    if (result?.verdict === 'invalid') journal([{ is: 'refuted', atMs, trial }]);
    if (trial !== load.soak && (result?.verdict ?? 'valid') === 'valid')
      journal([{ is: 'proven', atMs, trial, faults, ...(result && { results: { storms: result } }) }]);
    const news = violations.filter((one) => !known.hasViolation(one));
    for (const { summary } of news)
      share.tell({ is: 'confirmed', ending: summary, text: `found, confirmed: ${summary}` });
    if (news.length > 0 && config.failFast) share.stop('a storm is a finding (--fail-fast)');
    if (isMeasured) return;
    const estimate = estimateIn(log);
    const leftMs = timeLeftOf(estimate, share.others?.count ?? 1);
    isMeasured = estimate.isMeasured;
    if (isMeasured && leftMs > notableMs) observer.note(`each kind of fault has run: about ${roughly(leftMs)} left`);
  }

  return (entry, log) => {
    journal([entry]);
    if (entry.is === 'planned' && load?.hasPlanned !== false && !isPlanned) onPlanned(log);
    if (entry.is === 'end of trials' && entry.isLast) share.markOver();
    if (entry.is === 'tried') onTried(entry, log);
    const confirmed = confirmedBy(entry, log, known.has);
    if (confirmed !== undefined) share.tell(confirmed);
    const result = config.verbose && load === undefined ? resultAfter(entry, log) : undefined;
    if (result !== undefined) observer.note(result);
  };
}
