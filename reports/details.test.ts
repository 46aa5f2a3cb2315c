import { describe, expect, it } from 'vitest';
import { detailedReport } from './details.ts';
import { historyOf, hostile, operation, smallInput, smallResult } from './test-support/small.ts';

const invalid = smallResult({
  verdict: 'invalid',
  question: 'Was every stale write refused?',
  summary: 'replica-2 accepted token 7 after token 8.',
  examined: { 'stale writes': 1200 },
  evidence: [
    { kind: 'context', summary: 'The others refused.' },
    {
      kind: 'violation',
      summary: 'It answered 200.',
      operations: [0, 1],
      logLines: [{ node: 'replica-2', line: 'fence.accepted token=7' }],
      data: { token: 7 },
    },
  ],
});

describe('the details of a run', () => {
  it('list invalid checkers before valid ones, each with its question', () => {
    const text = detailedReport(smallInput({ stats: smallResult(), fencing: invalid }), false);
    expect(text.indexOf('✗ fencing')).toBeLessThan(text.indexOf('✓ stats'));
    expect(text).toContain('Was every stale write refused?');
    expect(text).toContain('examined stale writes 1,200');
  });

  it('show a violation with its operations and log lines', () => {
    const history = historyOf(
      operation(3, 1e9, 2.5e9, 'info', { f: 'write', key: 'x', error: { code: 'timeout', message: 'no answer' } }),
    );
    const text = detailedReport(smallInput({ fencing: invalid }, { evidence: { history } }), false);
    expect(text).toContain('✗ fencing: replica-2 accepted token 7 after token 8.');
    expect(text).toContain('#1 2.500 s process 3 info write x timeout: no answer');
    expect(text).toContain('replica-2 │ fence.accepted token=7');
    expect(text.indexOf('It answered 200.')).toBeLessThan(text.indexOf('The others refused.'));
  });

  it('say why a checker is unknown, and mark it with neither ✓ nor ✗', () => {
    const text = detailedReport(
      smallInput({ fencing: smallResult({ verdict: 'unknown', summary: 'No stale write arrived.', examined: {} }) }),
      false,
    );
    expect(text).toContain('? fencing');
    expect(text).toContain('Not decided\n  fencing: No stale write arrived.');
    expect(text).toContain('examined nothing');
    expect(text).not.toMatch(/[✓✗]/);
  });

  it('use colours only if asked to', () => {
    const input = smallInput({ fencing: invalid });
    expect(detailedReport(input, false)).not.toContain('\u001b');
    expect(detailedReport(input, true)).toContain('\u001b[31m');
  });

  it('never print an escape sequence from a log to the terminal', () => {
    const text = detailedReport(
      smallInput({
        fencing: smallResult({
          ...invalid,
          evidence: [
            {
              kind: 'violation',
              summary: hostile,
              logLines: [{ node: hostile, line: hostile }],
              data: { [hostile]: hostile },
            },
          ],
        }),
      }),
      false,
    );
    expect(text).not.toMatch(/[\u0000-\u0009\u000b-\u001f\u202e]/);
    expect(text).toContain('\\u001b[31m');
  });

  it('say how many records they leave out', () => {
    const operations = Array.from({ length: 40 }, (_unused, index) => index);
    const history = historyOf(...operations.map((index) => operation(index, index, index + 0.5, 'ok')));
    const text = detailedReport(
      smallInput(
        { fencing: { ...invalid, evidence: [{ kind: 'violation', summary: 'Many.', operations }] } },
        { evidence: { history } },
      ),
      false,
    );
    expect(text).toContain('and 32 more operations');
  });

  it('list unplanned events even if the run is valid, and count operations that never started', () => {
    const run = { remarks: ['order-3 ended by itself (SIGKILL)'], stats: { ops: {}, opsPerSecond: 0, missed: 1234 } };
    const text = detailedReport(smallInput({ saga: smallResult() }, { run }), false);
    expect(text).toMatch(/Remarks\n {2}order-3 ended by itself \(SIGKILL\)\n/);
    expect(text).toMatch(/Not started +1,234 of the planned operations/);
    expect(detailedReport(smallInput({ saga: smallResult() }), false)).not.toMatch(/Remarks|Not started/);
  });

  it('say for every threshold what was measured and whether it held', () => {
    const thresholds = [
      { text: 'quorum_write_seconds:p(99)<0.2', value: 0.31416, crossed: true },
      { text: 'leader_changes_total:count<3', value: 2, crossed: false },
      { text: 'breaker_state:max<2', crossed: true },
    ];
    const text = detailedReport(smallInput({ saga: smallResult() }, { run: { thresholds } }), false);
    expect(text).toContain(
      [
        'Thresholds',
        '  quorum_write_seconds:p(99)<0.2 was crossed: 0.3142',
        '  leader_changes_total:count<3 held: 2',
        '  breaker_state:max<2 was crossed: nothing was measured',
      ].join('\n'),
    );
  });
});
