import { describe, expect, it } from 'vitest';
import { escapeMarkdown } from './markdown.ts';

describe('escapeMarkdown', () => {
  it.each([
    ['a link', '[a](b)', '\\[a\\](b)'],
    ['an image', '![a](b)', '!\\[a\\](b)'],
    [
      'a link from an address',
      'see https://a.example or _WWW.a.example',
      'see https:&#8203;//a.example or \\_WWW&#8203;.a.example',
    ],
    ['a mention', 'ask @everyone, a@b.example', 'ask @&#8203;everyone, a@&#8203;b.example'],
    ['a reference to an issue', 'fixes #1, a/b#2 and gh-3', 'fixes \\#&#8203;1, a/b\\#&#8203;2 and gh-&#8203;3'],
    ['an emoji', 'a:b:c', 'a:&#8203;b:c'],
    ['an element', '<img src=x>&#64;a', '&lt;img src=x&gt;&amp;\\#&#8203;64;a'],
    ['a formula', '$x$', '<span>$</span>x<span>$</span>'],
    ['a row, or another paragraph', 'a\r\n\n| b |\t# c', 'a\\\\u000d \\| b \\| \\# c'],
    ['code', '`a` ~~~ ```', '\\`a\\` \\~\\~\\~ \\`\\`\\`'],
    ['an indented block', '    a', 'a'],
    ['a list', '- a', '\\- a'],
    ['a list with numbers', '1. a', '1\\. a'],
    ['hidden', 'a\u202eb\u200b', 'a\\\\u202eb\\\\u200b'],
  ])('does not let text become %s', (_what, text, escaped) => {
    expect(escapeMarkdown(text)).toBe(escaped);
  });

  it('leaves plain sentences as they are', () => {
    const text = '2 orders were half done, 100% wrong: p(99)=3 – "x" → 1.5 (index 3).';
    expect(escapeMarkdown(text)).toBe(text);
  });
});
