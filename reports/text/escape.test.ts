import { describe, expect, it } from 'vitest';
import { escapeLine, escapeOutput, letThrough } from './escape.ts';

describe('escapeOutput', () => {
  it.each([
    ['clears the screen', '\u001b[2J\u001b[H', '\\u001b[2J\\u001b[H'],
    ['is a colour', '\u001b[31mred\u001b[39m', '\\u001b[31mred\\u001b[39m'],
    ['returns to the beginning of the line', 'INVALID\rVALID', 'INVALID\\u000dVALID'],
    ['is a control character of eight bits', '\u009b2J\u007f', '\\u009b2J\\u007f'],
    ['reverses the direction', 'a\u202eb\u2066c\u061c', 'a\\u202eb\\u2066c\\u061c'],
    ['has no width', 'a\u200bb\u00adc\ufeffd\u2060e\u3164f', 'a\\u200bb\\u00adc\\ufeffd\\u2060e\\u3164f'],
    ['has no width and lies beyond U+FFFF', 'a\u{e0041}', 'a\\udb40\\udc41'],
    ['separates lines', 'a\u2028::error::b', 'a\\u2028::error::b'],
    ['is half a character', 'a\ud800b', 'a\\ud800b'],
    [
      'is a command to GitHub Actions',
      '::error::a\n \t\u00a0::set-env name=A::b',
      '\\u003a:error::a\n \t\u00a0\\u003a:set-env name=A::b',
    ],
    [
      'is a command to Azure Pipelines',
      'a ##[error]b ##vso[task.complete]c',
      'a #\\u0023[error]b #\\u0023vso[task.complete]c',
    ],
    ['is a command after more signs', '###[group]', '##\\u0023[group]'],
  ])('escapes text that %s', (_what, text, escaped) => {
    expect(escapeOutput(text)).toBe(escaped);
  });

  it('leaves all other text as it is', () => {
    const text = 'write("ü") → 東京 😀 é\n\tstd::string, ## Title, #1, C:\\u, [::1]:80, : ::\n';
    expect(escapeOutput(text)).toBe(text);
  });

  it('lets the own sequences of the harness through, but not the same ones beside them', () => {
    const text = `${letThrough('\u001b[31m')}\u001b[31m::a${letThrough('\u001b[39m')}\n${letThrough('::')}error::b\n::error::c`;
    expect(escapeOutput(text)).toBe('\u001b[31m\\u001b[31m::a\u001b[39m\n::error::b\n\\u003a:error::c');
  });

  it('does not change the values in JSON', () => {
    const value = {
      '::error::\u202e##[a]': [
        '\u0000\u007f\u0085\u009b\u200d\u2028\ufeff\u{e0041}\ud800',
        '::',
        '\\##[b]',
        '##vso[c]\n::d\\',
      ],
    };
    for (const json of [JSON.stringify(value), JSON.stringify(value, undefined, 2)]) {
      const printed = escapeOutput(json);
      expect(JSON.parse(printed)).toEqual(value);
      expect(printed).not.toMatch(/[^\n -~]|##\w*\[/);
    }
  });
});

describe('escapeLine', () => {
  it('escapes line breaks and tabs too', () => {
    expect(escapeLine('a\n\tb\u001b')).toBe('a\\u000a\\u0009b\\u001b');
  });
});
