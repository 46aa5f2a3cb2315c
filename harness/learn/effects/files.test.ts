import { expect, test } from 'vitest';
import { type Change, linesOf } from '../../../checkers/effects/index.ts';
import { SteadyFiles } from './files.ts';

/** Such as `added uploads/a.txt 3`. */
function fileOf(text: string): Change {
  const [is, path = '', size = '1'] = text.split(' ');
  const cells = new Map(Object.entries({ path, size }));
  return { table: 'api/data', kind: 'file', key: `api/${path}`, is: is as Change['is'], cells };
}

/** `run` gives the files of the fault-free runs 1 to 3. */
function effectsOf(run: (number: number) => readonly string[], ...later: readonly string[]): readonly string[] {
  const files = new SteadyFiles();
  files.learn([1, 2, 3].map((number) => run(number).map(fileOf)));
  return linesOf(files.among(later.map(fileOf)));
}

test('masks what is new in each run, also where a later name has no digit or another date', () => {
  const run = (number: number): string[] => [`added uploads/2026/ab/x${number}y/avatar.png 3`];
  expect(effectsOf(run, 'added uploads/2027/cd/xyz/avatar.png 3', 'added uploads/2027/cd/xyz/avatar.part 3')).toEqual([
    'api/data path=uploads/*/*/*/avatar.png size=3',
  ]);
});

test('compares the removal of a file that counts, as by a late clean-up', () => {
  const run = (number: number): string[] => [`added uploads/${number}.pdf 3`];
  expect(effectsOf(run, 'removed uploads/4.pdf 3', 'removed uploads/4.part 3')).toEqual([
    'api/data removed path=uploads/*.pdf size=3',
  ]);
});

test('leaves out a size that varies', () => {
  expect(effectsOf((number) => [`added ${number}.pdf ${number}`], 'added 4.pdf 9')).toEqual(['api/data path=*.pdf']);
});

test.each<[string, (number: number) => readonly string[]]>([
  ['only grows', () => ['changed data/4.bin']],
  ['only some runs add', (number) => (number === 2 ? [] : [`added data/${number}.bin`])],
  [
    'a run merges with older ones',
    (number) => [`added data/${number}.bin`, ...(number === 3 ? ['removed data/1.bin'] : [])],
  ],
])('a file that %s is no effect', (_, run) => {
  expect(effectsOf(run, 'added data/4.bin', 'changed data/4.bin')).toEqual([]);
});
