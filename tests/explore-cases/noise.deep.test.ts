/** What differs from run to run must neither raise an alarm nor hide one. */
import { describe, expect, it } from 'vitest';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { explore, patient } from './support/project.ts';
import { diffsIn, expectFinding, expectVerdict, questionsIn, trialsMade } from './support/verdicts.ts';

describe.runIf(hasOwnNetworksAnd('psql'))('a correct service is valid', patient, () => {
  it('if only its first request changes a seeded row', async () => {
    expectVerdict(await explore('first-run-updates-a-row', { horizon: '1s' }), 'valid');
  });

  it('if its job is due a moment after it is queued, and its worker gets trials', async () => {
    const report = await explore('delayed-job-varies');
    expectVerdict(report, 'valid');
    expect(questionsIn(report)).toEqual([]);
    expect(trialsMade(report)).toContainEqual(expect.stringContaining('worker>db'));
  });

  it.each(['x-seamproof-journey', 'accept'])('if it stores the header %s', async (MODE) => {
    // Fewer trials don't show it: our header has the customer's number, whose shape changes after the first few.
    const only = ['lost-', 'kill-'];
    expectVerdict(await explore('own-header-stored', { horizon: '1s', options: { MODE }, only }), 'valid');
  });

  it.each([
    ['keys in the body of an outside call', 'hook', ['lost-request api>db']],
    ['keys of a JSON column', 'key', ['lost-request api>db']],
    ['parts of a path', 'path', []],
  ])('if its short ids look like words, and are %s', async (_, MODE, only) => {
    expectVerdict(await explore('short-ids', { options: { MODE }, only }), 'valid');
  });

  it('if it reports the failures of GraphQL with status 200', async () => {
    expectVerdict(await explore('graphql-refusal-is-success'), 'valid');
  });
});

describe.runIf(hasOwnNetworksAnd('psql'))('a column', patient, () => {
  it('that depends on the connection is named, and trials are run', async () => {
    const report = await explore('pooled-column', { target: 'retrying.ts', horizon: '1s' });
    expectVerdict(report, 'valid', 'unknown');
    const leftOut = (report.exploration.notCompared ?? []).map(({ name }) => name);
    expect([...leftOut, ...questionsIn(report)]).toContain('audit.backend');
  });

  it('with a serial number does not split an ending, also in a table that only failures write', async () => {
    const only = ['error*>mail.example', 'lost-response api>mail'];
    const report = await explore('serial-id-splits-one-ending', { target: 'mailing.ts', only });
    expectVerdict(report, 'invalid', 'unknown');
    expect(diffsIn(report)).toContain('+parked');
    const entries = report.exploration.endings.map(({ acceptance }) => acceptance);
    expect([diffsIn(report), ...entries].join('\n')).not.toMatch(/invite=\d/);
  });
});

describe.runIf(hasOwnNetworksAnd('psql'))('a check whose requests the service logs to a table', patient, () => {
  const only = ['lost-response api>db INSERT paid'];

  it('fails with its own message', async () => {
    const report = await explore('check-makes-noise', { only });
    expectFinding(report, 'check');
    expect(report.exploration.endings[0]?.summary).toContain('the API shows a stale state');
  });

  it('raises no alarm once the service is repaired', async () => {
    expectVerdict(await explore('check-makes-noise', { only, options: { FIX: 'on' } }), 'valid', 'unknown');
  });
});
