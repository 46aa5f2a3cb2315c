import { describe, expect, it } from 'vitest';
import { junitXml } from './junit.ts';
import { hostile, smallInput, smallResult } from './test-support/small.ts';

describe('junit.xml', () => {
  it('has a test case for each checker: invalid ones are failures, unknown ones are errors', () => {
    const xml = junitXml(
      smallInput({ a: smallResult(), b: smallResult({ verdict: 'invalid' }), c: smallResult({ verdict: 'unknown' }) }),
    );
    expect(xml).toContain('tests="3" failures="1" errors="1"');
    expect(xml).toMatch(/name="a" time="0"\/>/);
    expect(xml).toMatch(/name="b" time="0"><failure type="invalid"/);
    expect(xml).toMatch(/name="c" time="0"><error type="unknown"/);
    expect(xml).toContain('Replay: npx harness replay');
  });

  it('marks an unknown checker as skipped only if the run accepts it', () => {
    const xml = junitXml(smallInput({ c: smallResult({ verdict: 'unknown' }) }, { run: { exitCode: 0 } }));
    expect(xml).toContain('<skipped');
    expect(xml).toContain('errors="0"');
  });

  it('has an error for a run that failed although no checker did, for example in its clean-up', () => {
    const xml = junitXml(smallInput({ a: smallResult() }, { run: { exitCode: 5 } }));
    expect(xml).toMatch(/name="run" time="0"><error .*exit code 5/);
  });

  it('has a test case for each threshold, with its limit and the figure', () => {
    const thresholds = [
      { text: 'a:p(99)<0.2', value: 0.314, crossed: true },
      { text: 'b<1', value: 0, crossed: false },
    ];
    const xml = junitXml(smallInput({ a: smallResult() }, { run: { exitCode: 3, thresholds } }));
    expect(xml).toContain('tests="3" failures="1" errors="0"');
    expect(xml).toContain('<failure type="threshold" message="threshold a:p(99)&lt;0.2 was crossed: 0.314"');
  });

  it('is never an empty suite, which would look like a pass, even if no checker ran', () => {
    expect(junitXml(smallInput({}))).toContain('tests="1" failures="0" errors="1"');
    expect(junitXml(smallInput({}, { run: { exitCode: 0 } }))).toContain('tests="1" failures="0" errors="0"');
  });

  it('escapes all text, and replaces characters that XML cannot contain', () => {
    const result = smallResult({
      verdict: 'invalid',
      summary: hostile,
      evidence: [
        {
          kind: 'violation',
          summary: hostile,
          logLines: [{ node: hostile, line: hostile }],
          data: { [hostile]: hostile },
        },
      ],
    });
    const xml = junitXml(smallInput({ [hostile]: result }, { run: { name: hostile, replayCommand: hostile } }));
    expect(xml).not.toContain('<script');
    // The characters that XML 1.0 forbids (section 2.2).
    expect(xml).not.toMatch(/[^\t\n\r\u{20}-\u{D7FF}\u{E000}-\u{FFFD}\u{10000}-\u{10FFFF}]/u);
    const tagsOnly = xml.replace(/"[^"<]*"/g, '""').replace(/>[^<>]*</g, '><');
    expect(tagsOnly).not.toMatch(/[&']/);
    expect(tagsOnly.match(/<testcase /g)).toHaveLength(1);
  });
});
