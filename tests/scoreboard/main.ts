/** `npm run scoreboard`. See docs/project/scoreboard.md. */
import { existsSync, realpathSync, writeFileSync } from 'node:fs';
import { stringify } from 'yaml';
import { z } from 'zod';
import { boardOfApplications, boardOfCases, itemsOf } from './board.ts';
import { recordingOf, withoutTexts } from './record.ts';
import { labelsFileOf, type Recording, writeRecording } from './recording.ts';
import { replay } from './replay.ts';

async function recordApplication(name: string, whole: Recording): Promise<void> {
  const recording = withoutTexts(whole);
  const [before, after] = [itemsOf(await replay(whole), {}), itemsOf(await replay(recording), {})];
  const verdictsIn = (items: typeof after): string => items.map(({ verdict }) => verdict).join();
  if (verdictsIn(before) !== verdictsIn(after))
    console.log('Without its texts, it is judged differently:', before, after);
  writeRecording('applications', name, recording);
  const labels = Object.fromEntries(after.map(({ id, text }) => [id, { is: '?', why: text }]));
  if (!existsSync(labelsFileOf(name))) writeFileSync(labelsFileOf(name), stringify({ source: '?', labels }));
  console.log(`Recorded. Label its findings and questions in ${labelsFileOf(name)}.`);
}

const [action, run = '', name = '', ...verdicts] = process.argv.slice(2);
const right = z.array(z.enum(['valid', 'invalid', 'unknown'])).safeParse(verdicts).data;
if (action === undefined) {
  console.log(`${await boardOfCases()}\n${await boardOfApplications()}`);
} else if (action !== 'record' || !existsSync(`${run}/trials.jsonl`) || !/^[\w.-]+$/.test(name) || !right) {
  console.error('Usage: npm run scoreboard [-- record <run of harness explore> <name> [<right verdicts of a case>…]]');
  process.exitCode = 64;
} else if (right.length > 0) {
  writeRecording('cases', name, { ...recordingOf(realpathSync(run)), right });
} else {
  await recordApplication(name, recordingOf(realpathSync(run)));
}
