/** After a change of the oracle: `npx vitest run --project unit scoreboard --update`, and read the diff. */
import { expect, it } from 'vitest';
import { boardOfApplications, boardOfCases } from './board.ts';
import { withoutTexts } from './record.ts';
import { namesIn, type Recording, readRecording } from './recording.ts';

it('judges the real applications as the saved board says, and each finding has a label', async () => {
  const board = await boardOfApplications();
  await expect(board).toMatchFileSnapshot('applications.md');
  expect(board.split('\n').filter((line) => line.includes('UNLABELLED'))).toEqual([]);
});

it('judges the cases as the saved board says', async () => {
  await expect(await boardOfCases()).toMatchFileSnapshot('cases.md');
});

it('has no source line, statement or log of another project', () => {
  const ofProject = /"(?:excerpt|statement|story|sites|logLines)":|"stories":\{"|"stack":\["/;
  const offenders = namesIn('applications').filter((name) =>
    ofProject.test(JSON.stringify(readRecording('applications', name))),
  );
  expect(offenders).toEqual([]);
});

it('replaces a text, and keeps names, states, numbers and masks', () => {
  const log = [{ text: 'mail_log_entry subject=Your_site_is_down_$id state=payment_failed left=-1 at=*' }];
  expect(withoutTexts({ log } as unknown as Recording)).toEqual({
    log: [
      { text: expect.stringMatching(/^mail_log_entry subject=text[a-z]{6}_\$id state=payment_failed left=-1 at=\*$/) },
    ],
  });
});

it('replaces what a doubt quotes', () => {
  const log = [{ is: 'doubt', text: 'the last customers were not served: Please come back later' }];
  expect(withoutTexts({ log } as unknown as Recording).log).toEqual([
    { is: 'doubt', text: expect.stringMatching(/^the last customers were not served: text[a-z]{6}$/) },
  ]);
});
