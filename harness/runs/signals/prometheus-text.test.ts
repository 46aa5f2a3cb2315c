import { describe, expect, it } from 'vitest';
import { parsePrometheusText } from './prometheus-text.ts';

const all = () => true;

describe('parsePrometheusText', () => {
  it('reads names, labels and values, and skips comments', () => {
    const text =
      '# HELP a_total Help.\n# TYPE a_total counter\na_total{scope="orders",node="x"} 3\nb 1.5e-3 1700000000000\n';
    expect(parsePrometheusText(text, all)).toEqual([
      { name: 'a_total', labels: { scope: 'orders', node: 'x' }, value: 3 },
      { name: 'b', labels: {}, value: 0.0015 },
    ]);
  });

  it('decodes label values that contain escapes, commas and braces', () => {
    expect(parsePrometheusText('m{a="x,\\"y\\"}",b="\\\\n\\n"} +Inf', all)).toEqual([
      { name: 'm', labels: { a: 'x,"y"}', b: '\\n\n' }, value: Number.POSITIVE_INFINITY },
    ]);
  });

  it('returns only the wanted metrics', () => {
    expect(parsePrometheusText('a 1\nb 2\n', (name) => name === 'b')).toEqual([{ name: 'b', labels: {}, value: 2 }]);
  });

  it('treats `__proto__` like any other label', () => {
    expect(Object.keys(parsePrometheusText('m{__proto__="x"} 1', all)[0]?.labels ?? {})).toEqual(['__proto__']);
  });

  it('reads OpenMetrics: times with a fraction, exemplars and the last line', () => {
    const text = [
      'a_total{scope="x"} 3 1700000000.25 # {trace_id="b}c"} 0.5 1700000000.1',
      'b_total 4 # {trace_id="d"} 1',
      'c_total{scope="# {"} 5',
      '# EOF',
    ].join('\n');
    expect(parsePrometheusText(text, all).map(({ name, labels, value }) => [name, labels['scope'], value])).toEqual([
      ['a_total', 'x', 3],
      ['b_total', undefined, 4],
      ['c_total', '# {', 5],
    ]);
  });

  it('leaves out metrics without a value, and reads infinite ones in any spelling', () => {
    expect(parsePrometheusText('a NaN\nb nan\nc text\nd inf\ne -Inf\n', all).map(({ value }) => value)).toEqual([
      Number.POSITIVE_INFINITY,
      Number.NEGATIVE_INFINITY,
    ]);
  });
});
