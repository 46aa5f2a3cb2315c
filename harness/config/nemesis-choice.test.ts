import { describe, expect, it } from 'vitest';
import { problemOf, resolveForTest, testCatalogue } from './test-support/index.ts';

const nemesesOf = (nemesis: unknown) => resolveForTest({ flags: { nemesis } }).nemeses;
const defaults = { holdMs: 8_000, times: 1, timesMs: 5, strict: false, role: 'leader' };

describe('--nemesis', () => {
  it('accepts several names, each with options, and adds the default of every other option', () => {
    expect(nemesesOf('pause-leader:hold=9s:times=2,none')).toEqual([
      { name: 'pause-leader', options: { ...defaults, holdMs: 9_000, times: 2 } },
      { name: 'none', options: {} },
    ]);
  });

  it('can be given several times', () => {
    expect(nemesesOf(['pause-leader', 'none']).map(({ name }) => name)).toEqual(['pause-leader', 'none']);
  });

  it.each([
    ['hold=9', 9_000],
    ['hold=1500ms', 1_500],
    ['hold=0', 0],
    ['hold=0s', 0],
    ['holdMs=9000', 9_000],
    ['holdMs=9s', 9_000],
  ])('reads the duration %s', (option, holdMs) => {
    expect(nemesesOf(`pause-leader:${option}`)[0]?.options['holdMs']).toBe(holdMs);
  });

  it('reads true and false, a name alone as true, and text', () => {
    expect(nemesesOf('pause-leader:strict:role=replica')[0]?.options).toEqual({
      ...defaults,
      strict: true,
      role: 'replica',
    });
    expect(nemesesOf('pause-leader:strict=false')[0]?.options).toEqual(defaults);
  });

  it('accepts objects from a file', () => {
    const file = {
      path: 'harness.config.ts',
      config: { nemesis: ['none', { name: 'pause-leader', options: { hold: '5s', times: 3 } }] },
    };
    expect(resolveForTest({ file }).nemeses).toEqual([
      { name: 'none', options: {} },
      { name: 'pause-leader', options: { ...defaults, holdMs: 5_000, times: 3 } },
    ]);
  });

  it('suggests a known name for an unknown one', () => {
    expect(problemOf(() => nemesesOf('pause-leder'))).toMatchObject({ code: 'unknown-name', advice: 'pause-leader' });
  });

  it('suggests a known option for an unknown one', () => {
    expect(problemOf(() => nemesesOf('pause-leader:hodl=8s'))).toMatchObject({
      code: 'unknown-nemesis-option',
      advice: 'pause-leader:hold=…',
    });
    expect(problemOf(() => nemesesOf('none:hold=8s'))).toMatchObject({
      code: 'unknown-nemesis-option',
      expected: 'no options',
    });
    expect(problemOf(() => nemesesOf('none:__proto__=1'))).toMatchObject({ code: 'unknown-nemesis-option' });
  });

  it.each([
    'pause-leader:hold=-8s',
    'pause-leader:hold',
    'pause-leader:times=twice',
    'pause-leader:strict=maybe',
    'pause-leader:=3',
    'pause-leader:hold=1:hold=2',
    'none,',
    ',',
    '',
  ])('rejects %j', (nemesis) => {
    expect(problemOf(() => nemesesOf(nemesis)).code).toBe('invalid-value');
  });

  it('rejects a value that an option does not have, and lists those that it has', () => {
    const options = { does: { default: 'kill', description: 'What.', values: ['kill', 'pause'] } };
    const catalogue = { ...testCatalogue, nemeses: [{ name: 'crash', description: '', provenBy: '', options }] };
    const resolve = (nemesis: string) => resolveForTest({ flags: { nemesis }, catalogue }).nemeses;
    expect(resolve('crash:does=pause')).toEqual([{ name: 'crash', options: { does: 'pause' } }]);
    expect(problemOf(() => resolve('crash:does=stop')).expected).toBe('one of kill, pause');
  });

  it('rejects the same nemesis twice', () => {
    expect(problemOf(() => nemesesOf('none,none')).code).toBe('given-twice');
  });
});

describe('--nemesis-targets', () => {
  const targeted = {
    ...testCatalogue,
    nemeses: [
      ...testCatalogue.nemeses,
      {
        name: 'kill',
        description: 'Kills.',
        provenBy: 'Exit.',
        options: { targets: { default: 'any', description: 'Whom.' } },
      },
    ],
  };
  const resolve = (flags: Readonly<Record<string, unknown>>) => resolveForTest({ flags, catalogue: targeted });

  it('selects the nodes that every fault hits', () => {
    expect(resolve({ nemesis: 'kill', 'nemesis-targets': 'leaders' }).nemeses).toEqual([
      { name: 'kill', options: { targets: 'leaders' } },
    ]);
    expect(resolve({ nemesis: 'kill' }).nemeses).toEqual([{ name: 'kill', options: { targets: 'any' } }]);
  });

  it('is overridden by the option that a nemesis is given itself', () => {
    expect(resolve({ nemesis: 'kill:targets=one', 'nemesis-targets': 'leaders' }).nemeses[0]?.options).toEqual({
      targets: 'one',
    });
  });

  it('is rejected for a nemesis without the option; the message names nemeses that have it', () => {
    expect(problemOf(() => resolve({ nemesis: 'kill,pause-leader', 'nemesis-targets': 'one' }))).toMatchObject({
      code: 'conflicting-settings',
      happened: '--nemesis-targets does not work with pause-leader',
      expected: expect.stringContaining('kill'),
    });
  });
});
