import { assert, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { type Ending, endedEarly, type Trial } from '../../core/evidence/exploration.ts';
import { endingOf, explorationOf, trialOf } from '../../core/evidence/test-support/exploration.ts';
import { createGithubReporter } from '../github.ts';
import { reportPage } from '../html/page.ts';
import { jsonReport } from '../json.ts';
import { junitXml } from '../junit.ts';
import { listReport } from '../list.ts';
import { markdownReport } from '../markdown.ts';
import { runEntry } from '../runs/entry.ts';
import { explored, large, mixed, mixedWith } from '../test-support/explorations.ts';
import { collectingOutput, hostile } from '../test-support/small.ts';
import type { ReportInput } from '../types.ts';
import { rulingsFor } from './endings.ts';
import { shortFindingLines } from './finding-text.ts';
import { findingsMarkdown } from './findings-file.ts';
import { cellsOf, keyOf } from './table.ts';
import { plainStyle } from './text.ts';
import { explorationIn } from './view.ts';

const input = explored('invalid', mixed);
const struck = trialOf('late', 'POST /charges', { endings: ['a'] });
const terminal = (of: ReportInput, verbose = false): string => listReport(of, {}, { colour: false, verbose });
const page = (of: ReportInput): Promise<string> => reportPage(of, { script: '', style: '' }, [], {});
const ended = (rest: Partial<Ending>): ReportInput =>
  explored('unknown', explorationOf([struck], { endings: [endingOf(struck, rest)] }));

describe('an exploration in the terminal', () => {
  it('shows the table, then the findings with the worst first, and ends with what broke', () => {
    expect(terminal(input)).toMatchInlineSnapshot(`
      "
        place: 3 seams, 5 of 6 trials run

        lost-response: it fails
        │  error: it fails
        │  │  late: it fails
        ✗A ?B ✓   api → payments  POST /charges
        ✓C !  -   api → payments  POST /refunds

        Pairs of failures
        ✗A When POST /charges meets error, and POST /refunds meets lost-response
        Not shown: 1 seam not tried, 1 kind of failure not tried.

        ✗A 2 trials broken; the letter names the ending
        ?B 1 trial to review; the letter names the ending
        ✓C 1 trial accepted; the letter names the ending
        ✓  1 trial passed
        !  1 trial not reached: it never came
        -  2 trials skipped: only with --budget

        ? the state of broker is not read
        ? 1 required trial was not reached
        Note: the system was started 2 times
        Not compared: orders.id (different in every run)

        ✗ 1  DOUBLED: payments kind=capture is there twice
             When POST /charges meets lost-response, and the customer retries, payments kind=capture is
             there twice.
             + payments kind=capture
             Reproduced, and still there after 25 s. If the system repairs it later, raise --horizon.
             Confirmed, in 2 trials of place (A). After a fix: npx harness explore --recheck 1373e8

        ? 2  HALF DONE, TO REVIEW: something is missing in invoices
             When POST /charges meets error, something is missing in invoices.
             - invoices
             This may be intended, so a person must accept or reject it.
             In 1 trial of place (B). After a fix: npx harness explore --recheck b23fc9

        ✓ 3  UNUSUAL, ACCEPTED: payments kind=capture is there twice
             Accepted in explore.accepted.yaml: it is refunded.

        ✗ INVALID  3 findings: 1 broken, 1 to review, 1 accepted. 5 trials at 2 seams in 1.5 s.
          Doubled: payments kind=capture is there twice

        Findings   runs/register/1/findings.md
        Files      runs/register/1
        Run again  npx harness replay runs/register/1
        Review     npx harness explore --review --resume runs/register/1

      "
    `);
  });

  it.each<[string, Partial<Ending>]>([
    ['Doubled, unconfirmed', {}],
    ['Doubled, did not recur', { isConfirmed: false }],
    ['Died, rejected, unconfirmed', { kind: 'died', ruling: { is: 'rejected', because: 'it must not' } }],
  ])('calls nothing broken that is only "%s"', (label, rest) => {
    expect(terminal(ended(rest))).toContain(`${label.toUpperCase()}: payments kind=capture is there twice`);
    expect(terminal(ended(rest))).not.toMatch(/✗|✓|broken/);
  });

  it('never calls a trial passed that has an ending, even one that is not described', () => {
    expect(terminal(explored('unknown', explorationOf([struck])))).not.toContain('✓');
  });

  it('marks further reasons to skip as footnotes, which no one takes for a count', () => {
    const trials = ['budget', 'budget', 'flag'].map(
      (why) => ({ ...mixed.trials[0], status: 'skipped', isRequired: false, endings: [], why }) as Trial,
    );
    expect(keyOf(cellsOf({ ...mixed, trials }, [])).map(({ sign, meaning }) => `${sign} ${meaning}`)).toEqual([
      '- 2 trials skipped: budget',
      '-² 1 trial skipped: flag',
    ]);
  });

  it('imports what a test without a target file needs', () => {
    expect(terminal(ended({ test: "test('a', () => explore({}));" }), true)).toMatch(
      /import { explore } from 'seamproof';\s+import { expect, test } from 'vitest';/,
    );
  });

  it('makes one row of the statements of a transaction that end alike', () => {
    const trials = ['INSERT a', 'INSERT b', 'COMMIT', 'INSERT c'].map((request) =>
      trialOf('lost-request', request, { endings: request === 'INSERT b' ? [] : ['e'] }),
    );
    const { journeys, ...rest } = explorationOf(trials, { endings: trials.slice(0, 1).map((one) => endingOf(one)) });
    const numbered = journeys.map((journey) => ({
      ...journey,
      seams: journey.seams.map((seam, at) => ({ ...seam, transaction: at < 3 ? 0 : 3 })),
    }));
    const rows = terminal(explored('unknown', { ...rest, journeys: numbered })).match(/(?<=api → payments +)\S.*/g);
    expect(rows).toEqual(['COMMIT, and 1 before it in its transaction', 'INSERT b', 'INSERT c']);
  });

  it('names a charge that stands before a doubled mail', () => {
    const [mailed, charged] = [
      trialOf('late', 'POST /send', { endings: ['m'] }),
      trialOf('error', 'COMMIT', { endings: ['c'] }),
    ];
    const brief = { with: [], without: [], stoppedAt: [], outside: ['mail.example/send', 'pay.example/charges'] };
    const endings = [
      endingOf(mailed, { brief, isOutside: true, isConfirmed: true, summary: 'mail.example/send is there twice' }),
      endingOf(charged, { brief, isOutside: true, kind: 'half done', summary: 'pay.example/charges took effect' }),
    ];
    expect(terminal(explored('invalid', explorationOf([mailed, charged], { endings })))).toMatch(
      /\? 1 +HALF DONE.*✗ 2 +DOUBLED: mail\.example\/send is there twice.*INVALID/s,
    );
  });

  it('has the diagnosis, and leaves the statement to --verbose and the report', async () => {
    const rows = [{ kind: 'gap', at: 0, text: '' }];
    const story = { title: 'place', gist: 'It was sent twice, with another key.', rows, logLines: [], omitted: 0 };
    const { journeys, ...rest } = explorationOf([struck], { endings: [endingOf(struck, { story })] });
    const place = { statement: 'UPDATE a SET b', during: 'while api serves POST /orders' };
    const placed = explored('unknown', {
      ...rest,
      journeys: journeys.map((one) => ({ ...one, seams: one.seams.map((seam) => ({ ...seam, ...place })) })),
    });
    expect(terminal(placed)).toContain('It was sent twice, with another key.');
    expect(terminal(placed, true)).toContain('At: UPDATE a SET b, while api serves POST /orders');
    expect(await page(placed)).toContain('<code>UPDATE a SET b, while api serves POST /orders</code>');
  });

  it('tells a finding once and in 15 lines, with its command last, however long its parts are', () => {
    const long = 'very long words '.repeat(60);
    const story = { title: 'place', gist: long, rows: [], logLines: [], omitted: 0 };
    const more = Array.from({ length: 30 }, (_, at) => `payments n=${at} ${long}`);
    const wordy = ended({ summary: long, with: more, story, ruling: { is: 'rejected', because: long } });
    expect(terminal(wordy).match(/DOUBLED|accept:|Repeat this|as a test|The story/gi)).toEqual(['DOUBLED']);
    const [finding] = explorationIn(wordy)?.findings ?? [];
    assert(finding);
    const lines = shortFindingLines({ ...finding, headline: long, advice: long, quotes: [long] }, plainStyle);
    expect([lines.length, lines.at(-1)]).toEqual([15, expect.stringMatching(/--recheck \w{6}$/)]);
  });

  it('does not fold a seam with a question among those that held', () => {
    const trials = Array.from({ length: 30 }, (_, at) =>
      trialOf('late', `GET /${at}`, at === 7 ? { suspects: ['log'] } : {}),
    );
    expect(terminal(explored('unknown', explorationOf(trials)))).toMatch(
      /\? +api → payments +GET \/7\s.*29 seams where all/s,
    );
  });

  it('writes a link in a story as in the table, and leaves the stored story as it is', async () => {
    const rows = [{ kind: 'fault', at: 0, text: 'fault: late on api->payments', weight: 3 }];
    const told = ended({ story: { title: 'place', rows, logLines: [], omitted: 0 } });
    for (const text of [terminal(told, true), await page(told)]) expect(text).toContain('late on api → payments');
    expect(JSON.stringify(jsonReport(told))).toContain('late on api->payments');
  });

  it('says where the table is if it has no room for it', () => {
    const note = /--verbose have the table of seams/;
    const trials = large.trials.map((trial, at) => ({ ...trial, journey: `j${at % 40}`, endings: [] }));
    const journeys = large.journeys.flatMap((one) =>
      trials.slice(0, 40).map(({ journey }) => ({ ...one, name: journey })),
    );
    const crowded = explored('valid', { ...large, trials, journeys, endings: [] });
    expect(terminal(crowded)).toMatch(note);
    for (const text of [terminal(crowded, true), terminal(input)]) expect(text).not.toMatch(note);
  });

  it('names crashes with their stacks, and has the lines that answer its questions', () => {
    const trials = [trialOf('error', 'GET /a', { crashes: ['c'] }), trialOf('late', 'GET /a', { suspects: ['log'] })];
    const crashes = [{ id: 'c', role: 'api', exit: '1', stack: ['Error: reset', 'at pay (a.js:1)'] }];
    expect(terminal(explored('unknown', explorationOf(trials, { crashes })))).toMatch(
      /✓† \?.*log differs after 1 trial.*ignore:\s+log: say why.*† 1 +CRASH: api exits with Error: reset.*│ at pay.*In 1 trial/s,
    );
  });

  it('has one question for a table, with a line for each of its columns', () => {
    const trials = [trialOf('late', 'GET /a', { suspects: ['jobs.hits', 'jobs.seq'] })];
    const journeys = [{ name: 'place', seams: [], effects: ['jobs id=$id'] }];
    expect(terminal(explored('unknown', explorationOf(trials, { journeys })))).toMatch(
      /jobs.hits and jobs.seq differ.* 1 question\..*ignore:\s+jobs.hits: say why.*jobs.seq: say why/s,
    );
  });

  it('tells what fails the run, and only the title of a finding about money, if there is room for one', () => {
    const other = trialOf('late', 'POST /mails', { endings: ['b'] });
    const endings = [
      endingOf(struck, { id: 'a', kind: 'half done', harm: 'money' }),
      endingOf(other, { id: 'b', with: ['mails'], harm: 'record', isConfirmed: true }),
    ];
    const doubts = Array.from({ length: 80 }, (_, at) => `doubt ${at}`);
    const text = terminal(explored('invalid', explorationOf([struck, other], { endings, doubts })));
    expect(text).toMatch(/\? 1 +HALF DONE.*\(\w{6}\)\n\n +✗ 2 +DOUBLED.*--recheck \w{6}/s);
  });

  it('has one doubt about a run that was stopped', () => {
    const left = trialOf('late', 'POST /mails', { status: 'skipped', why: endedEarly });
    const text = terminal(explored('unknown', explorationOf([left], { doubts: ['it was stopped'] })));
    expect(text.match(/.*(?:stopped|trial was skipped).*/g)).toEqual(['    No trial was run: it was stopped']);
  });

  it('fits 100 seams and 16 failures into 80 lines, and with --verbose into 100 columns', () => {
    const [short, whole] = [terminal(explored('invalid', large)), terminal(explored('invalid', large), true)];
    expect(short.split('\n').length).toBeLessThanOrEqual(80);
    expect(short).toMatch(/✗ 1 +DOUBLED.*Confirmed, in 29 trials of place \(A to AC\)/s);
    expect(whole.split('api → payments').length - 1).toBe(100);
    expect(whole.split('\n').filter((line) => line.length > 100 && !line.includes('only'))).toEqual([]);
  });
});

describe('the other reports of an exploration', () => {
  it('have a JUnit case for each trial, which passes only if it was made', () => {
    const cases = [...junitXml(input).matchAll(/<testcase [^>]*?(?:\/>|><(\w+))/g)];
    expect(cases.map(([, outcome = 'passed']) => outcome).join(' ')).toBe(
      'failure error passed passed error skipped skipped failure error',
    );
  });

  it('annotate each open finding and each doubt for GitHub', async () => {
    const out = collectingOutput('.');
    await createGithubReporter({}, {}).report(input, out);
    expect(out.errors.map((line) => line.split('::')[1])).toEqual([
      'error title=Doubled%3A payments kind=capture is there twice',
      'warning title=Half done%3A something is missing in invoices',
      'warning title=not decided',
      'warning title=not decided',
    ]);
  });

  it('put a finding on its line, and quote the code around it', async () => {
    const site = { file: 'shop/api.js', line: 8, excerpt: { firstLine: 7, lines: ['try {', '  await charge();'] } };
    const journeys = mixed.journeys.map((one) => ({
      ...one,
      seams: one.seams.map((seam) => ({ ...seam, sites: [site] })),
    }));
    const withLines = explored('invalid', { ...mixed, journeys });
    const out = collectingOutput('.');
    await createGithubReporter({}, {}).report(withLines, out);
    expect(out.errors[0]).toMatch(/::error file=shop\/api.js,line=8,title=Doubled/);
    for (const text of [terminal(withLines, true), findingsMarkdown(withLines), await page(withLines)])
      expect(text).toMatch(/shop\/api.js:8.*7 {2}try \{.*(>|&gt;) 8 {4}await charge/s);
  });

  it('tell a coding agent how to recheck each open finding, and to accept none', () => {
    const text = findingsMarkdown(input) ?? '';
    expect(text.match(/^ {4}npx harness explore --recheck \w{6}$/gm)).toHaveLength(2);
    expect(text).toContain("a person's decision");
  });

  it('give programs the exploration, and the list of runs its trials', () => {
    expect(jsonReport(input).exploration).toEqual(input.evidence.exploration);
    expect(runEntry(input, {})).toMatchObject({ trials: 5, headline: expect.stringMatching(/^Doubled: /) as string });
  });

  it('say why there was no trial, and nothing of a load', async () => {
    const early = explored('unknown', explorationOf([], { doubts: ['place fails without faults'] }));
    for (const text of [terminal(early), markdownReport(early, {}), await page(early)]) {
      expect(text).toContain('No trial was run: place fails without faults');
      expect(text).not.toMatch(/operations|held|Load/);
    }
    expect(junitXml(early)).toContain('<error type="unknown" message="place fails without faults"');
  });

  it('keep hostile text as text', async () => {
    const bad = explored('invalid', mixedWith(`${hostile}\n# forged\n\`\`\``));
    const [markup, markdown] = [(await page(bad)) + junitXml(bad), markdownReport(bad, {}) + findingsMarkdown(bad)];
    for (const unseen of ['\u001b', '\u0000', '\u202e'])
      expect(markup + markdown + terminal(bad, true)).not.toContain(unseen);
    expect(markup).not.toMatch(/<img|<script>alert/);
    expect(markdown.replace(/^ {4}.*/gm, '')).not.toMatch(/<img|^ *# forged/m);
  });

  it('offer no entry that accepts a broken promise', () =>
    expect([rulingsFor(endingOf(struck), ''), rulingsFor(endingOf(struck, { kind: 'review' }), '').length > 0]).toEqual(
      [[], true],
    ));

  it('quote the name of a table where YAML needs it', () => {
    const ignorable = ['db/log', '*', 'cache/order: #1', 'redis/*', 'redis/rate:*', 'redis/end:'];
    const { ignore } = parse(rulingsFor(endingOf(struck, { kind: 'review', ignorable }), '')[1]?.code ?? '') as {
      ignore: object;
    };
    expect(Object.keys(ignore)).toEqual(ignorable.map((name) => name.replace('*', '\\*')));
  });
});
