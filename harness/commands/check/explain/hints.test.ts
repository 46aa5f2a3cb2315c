import { describe, expect, it } from 'vitest';
import { parseHistory } from '../../../../core/formats/index.ts';
import { readCheckOptions } from '../../../cli/check/options.ts';
import { type Judging, judgeHistory } from '../model.ts';
import { findHint } from './hints.ts';

/** Operations of one client, one after another: `write 3`, `read 3`, `x read null`. */
function historyOf(...steps: readonly string[]): string {
  return steps
    .flatMap((step) => {
      const [, key, f = '', value = 'null'] = /^(?:(\w) )?(\S+)(?: (.+))?$/.exec(step) ?? [];
      const record = (type: string, content: string) =>
        `{"process":0,"type":"${type}","f":"${f}","value":${content}${key === undefined ? '' : `,"key":"${key}"`}}`;
      const returns = ['read', 'get', 'dequeue', 'pop', 'contains'].includes(f);
      return [record('invoke', returns ? 'null' : value), record('ok', returns ? value : 'null')];
    })
    .join('\n');
}

async function hintFor(text: string, args: Record<string, string> = {}, isRun = false) {
  const { settings } = readCheckOptions(args);
  const judging: Judging = { reading: parseHistory(text), partition: 'key', isRun };
  const judged = await judgeHistory(judging, settings);
  expect(judged.result.verdict).toBe('invalid');
  return findHint(judging, settings, judged, 60_000);
}

describe('a hint names the setting with which an invalid history is valid:', () => {
  it.each<[string, string[], Record<string, string>, string]>([
    ['an initial value', ['cas [0,3]', 'read 3'], {}, '--initial 0'],
    ['an initial text', ['read "it\'s"'], {}, `--initial '"it'\\''s"'`],
    ['one initial value for several keys', ['x read 0', 'y write 2', 'z read 0'], {}, '--initial 0'],
    ['several initial values', ['x read 7', 'y read 3'], {}, '--initial any'],
    ['reads that saw nothing', ['write 3', 'read 3', 'read null'], {}, '--nil-reads any'],
    ['both', ['cas [0,3]', 'read null'], {}, '--initial 0 --nil-reads any'],
    ['a counter that began above 0', ['add 2', 'read 7'], { model: 'counter' }, '--initial 5'],
    [
      'values left in a queue',
      ['dequeue "x"', 'enqueue "a"', 'dequeue "y"', 'dequeue "a"'],
      { model: 'fifo-queue' },
      `--initial '["x","y"]'`,
    ],
    ['values left in a stack', ['push 1', 'pop 1', 'pop 9', 'pop 8'], { model: 'stack' }, "--initial '[8,9]'"],
    ['values left in sets', ['a add 1', 'a read [7,1]', 'b read []'], { model: 'set' }, `--initial-by-key '{"a":[7]}'`],
    ['values left in a log', ['append 1', 'read [7,8,1]'], { model: 'append-log' }, "--initial '[7,8]'"],
    [
      'registers that began with 0',
      ['read {"x":0}', 'write {"x":1}', 'read {"x":1,"y":0}'],
      { model: 'multi-register' },
      `--initial '{"x":0,"y":0}'`,
    ],
    ['a lock that was held', ['release', 'acquire'], { model: 'mutex' }, '--initial true'],
  ])('%s', async (_, steps, args, flags) => {
    expect((await hintFor(historyOf(...steps), args))?.flags?.join(' ')).toBe(flags);
  });

  it('a verdict that is only unknown is not called valid', async () => {
    expect((await hintFor(historyOf('write 3', 'read null')))?.message).toBe(
      'With --nil-reads any, the verdict on this history is unknown, not invalid. Use it if a read that returned null saw nothing.',
    );
  });
});

describe('there is no hint', () => {
  it.each<[string, string[], Record<string, string>]>([
    ['if the history is invalid under all settings', ['write 1', 'write 2', 'read 1', 'read null'], {}],
    [
      'if a value left a queue twice',
      ['dequeue "x"', 'enqueue "a"', 'dequeue "a"', 'dequeue "a"'],
      { model: 'fifo-queue' },
    ],
    ['if one of several keys stays invalid', ['x read 7', 'y write 1', 'y read 2'], {}],
    ['about an initial value that the user gave', ['read 0'], { initial: '1' }],
  ])('%s', async (_, steps, args) => {
    expect(await hintFor(historyOf(...steps), args)).toBeUndefined();
  });

  it('for a run of the harness, whose initial state is known', async () => {
    expect(await hintFor(historyOf('x read 0'), {}, true)).toBeUndefined();
  });
});
