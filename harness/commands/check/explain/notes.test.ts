import { expect, it } from 'vitest';
import { parseHistory } from '../../../../core/formats/index.ts';
import { readCheckOptions } from '../../../cli/check/options.ts';
import { judgeHistory } from '../model.ts';
import { notesOn } from './notes.ts';

async function warningsOf(pushes: readonly (readonly [key: string, value: number])[], kind: 'time-limit' | 'vacuous') {
  const lines = pushes.flatMap(([key, value]) =>
    ['invoke', 'ok'].map((type) => JSON.stringify({ process: 0, type, f: 'push', key, value })),
  );
  const { settings } = readCheckOptions({ model: 'stack' });
  const judged = await judgeHistory(
    { reading: parseHistory(lines.join('\n')), partition: 'key', isRun: false },
    settings,
  );
  return notesOn({ ...judged, result: { ...judged.result, reason: { kind, message: '' } } }, settings);
}

it('advises distinct values only if a collection with repeated ones reached a limit', async () => {
  const twice = (key: string) => [['a', 7] as const, [key, 7] as const];
  expect(await warningsOf(twice('a'), 'time-limit')).toEqual([
    'Values repeat, such as 7. If each push has a value of its own, the check is far quicker.',
  ]);
  expect(await warningsOf(twice('b'), 'time-limit')).toEqual([]);
  expect(await warningsOf(twice('a'), 'vacuous')).toEqual([]);
});
