/** A team that follows every `ignore` that the harness prints must still see its bugs. */
import { expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { ignoreKeyOf } from '../../core/evidence/exploration.ts';
import { namesIn, type Recording, readLabels, readRecording } from './recording.ts';
import { type Replayed, replay } from './replay.ts';

/** A recording, of any command, in which a fault shows a real bug. */
interface Buggy {
  readonly name: string;
  /** The text of its accept file. */
  readonly accepted: string;
  /** The ids of the findings that are labelled as real. */
  readonly real: readonly string[];
  rejudge(accepted: string): Promise<Replayed>;
}

function buggyOf(name: string, recording: Recording, real: readonly string[] = []): Buggy {
  // The stored verdict of another checker would keep a load from becoming valid, whatever the advice hides.
  const rejudge: Buggy['rejudge'] = (accepted) => replay({ ...recording, accepted, unreplayed: {} });
  return { name, real, accepted: recording.accepted, rejudge };
}

/** The accept file has no say in a retry storm. */
const isOfStorm = (recording: Recording): boolean => recording.unreplayed?.['storms'] === 'invalid';

/**
 * No recorded trial reaches these bugs, so they have no harm that an `ignore` could hide. The board counts them as
 * wrong, and docs/project/scoreboard.md says what the recordings lack.
 */
const unreached = ['clevis-253--bug'];

const buggy: readonly Buggy[] = [
  ...namesIn('cases').flatMap((name) => {
    const recording = readRecording('cases', name);
    const hasBug = recording.right?.includes('invalid') && !recording.right.includes('valid');
    return hasBug && !isOfStorm(recording) && !unreached.includes(name) ? buggyOf(name, recording) : [];
  }),
  ...namesIn('applications').flatMap((name) => {
    const real = Object.entries(readLabels(name)).flatMap(([id, { is }]) => (is === 'real' ? id : []));
    return real.length > 0 ? buggyOf(name, readRecording('applications', name), real) : [];
  }),
];

const adviceIn = ({ questions, findings }: Replayed): readonly string[] => [
  ...questions.map(({ name }) => name),
  ...findings.flatMap(({ endings }) => endings.flatMap(({ ignorable }) => ignorable)),
];

it.each(buggy)('$name keeps its bugs when every proposed `ignore` is followed', async ({ accepted, real, rejudge }) => {
  // An id may change with the tables that are compared.
  const harmsIn = (findings: Replayed['findings']) =>
    findings.flatMap(({ endings }) => endings.slice(0, 1).map(({ kind, trial }) => `${kind} at ${trial}`));
  const file = parse(accepted) ?? {};
  const ignore: Record<string, string> = { ...file.ignore };
  const newKeysIn = (judged: Replayed) =>
    adviceIn(judged)
      .map(ignoreKeyOf)
      .filter((key) => !(key in ignore));
  const first = await rejudge(accepted);
  let last = first;
  while (newKeysIn(last).length > 0) {
    for (const key of newKeysIn(last)) ignore[key] = 'as proposed';
    last = await rejudge(stringify({ ...file, ignore }));
  }
  const followed = `after ignoring ${Object.keys(ignore).join(', ')}`;
  expect(last.verdict, followed).not.toBe('valid');
  // A doubt or another bug may keep the verdict from being valid, although the advice has hidden a bug.
  if (first.verdict === 'invalid') expect(last.verdict, followed).toBe('invalid');
  const bugs = harmsIn(first.findings.filter(({ id }) => real.includes(id)));
  expect(harmsIn(last.findings), followed).toEqual(expect.arrayContaining(bugs));
});
