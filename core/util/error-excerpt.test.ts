import { describe, expect, it } from 'vitest';
import { errorExcerpt } from './error-excerpt.ts';

const many = (line: string) => Array.from({ length: 30 }, (_, at) => line.replaceAll('%', String(at))).join('\n');

describe('the excerpt of a failed program', () => {
  it.each([
    ['Node.js, in colour', `\x1b[31mno key\x1b[39m\n${many('\x1b[31m    at f (a.js:%:1)\x1b[39m')}\n\nNode.js v20.1.0`],
    ['a logger with a prefix', `no key\n${many('12:00 [api]     at f (a.js:%:1)')}`],
    ['Java', `no key\r\n${many('\tat a.B.c(B.java:%)\r')}\n\t... 3 more`],
    ['Python', `Traceback (most recent call last):\n${many('  File "a.py", line %, in f\n    g(%)\n    ^^^')}\nno key`],
    ['Go', `no key\n\n${many('main.f%()\n\t/src/main.go:% +0x1d')}`],
    ['Ruby', `no key\n${many("\tfrom a.rb:%:in 'f'")}`],
    ['PHP', `no key\nStack trace:\n${many('#% /app/a.php(3): f()')}`],
    ['a program that is restarted', many('no key')],
  ])('has the message and no stack: %s', (_, output) => {
    expect(errorExcerpt(output, 5)).toEqual(['no key']);
  });

  it('takes no sentence for a frame', () => {
    expect(errorExcerpt('  at least one key is needed', 5)).toHaveLength(1);
  });

  it('has an error that other lines have buried', () => {
    const output = `starting\nerror: no table\n${many("  field%: 'ERROR',")}\n${many('npm error %')}`;
    expect(errorExcerpt(output, 1)).toEqual(['error: no table', 'npm error 29']);
  });
});
