import { describe, expect, it } from 'vitest';
import { loadRules } from '../harness/registry.ts';
import { listReport } from './list.ts';
import { fixtureInput } from './test-support/fixture.ts';
import { historyOf, hostile, operation, smallInput, smallResult } from './test-support/small.ts';
import type { ReportInput } from './types.ts';

const rules = await loadRules();
const end = (input: ReportInput, colour = false): string =>
  listReport(input, rules, { colour, reporters: ['list', 'html'] });

const fault = (number: number, from: number, to: number) => ({
  id: `kill-${number}`,
  nemesis: 'kill',
  targets: [`node-${number}`],
  startedAt: from * 1e9,
  healedAt: to * 1e9,
  proofs: [{ claim: 'it was killed', holds: true }],
  facts: {},
});
const history = historyOf(operation(0, 1e9, 2.5e9, 'ok'), operation(1, 4e9, 6e9, 'ok'));
const lost = smallResult({
  verdict: 'invalid',
  summary: 'Two are lost.',
  evidence: [
    { kind: 'violation', summary: 'Order 7977d914a62aece79fc5 is gone.', operations: [0, 1], data: { clause: 'lost' } },
  ],
  violations: [{ clause: 'lost', count: 2, operations: [1, 3], traffic: [] }],
});

describe('the end of a run in the terminal', () => {
  it('says once that a run was stopped, and how to go on', () => {
    const why = 'interrupted by SIGINT; continue with: harness test --resume runs/1';
    const stop = 'the run was stopped early: interrupted by SIGINT';
    const undecided = (summary: string) => smallResult({ verdict: 'unknown', summary });
    const input = smallInput({
      recovery: undecided('POST /orders was not served again before the run was stopped.'),
      efficacy: undecided(`The plan is not done: 0 of its 1 trials hit. Not hit: a, because ${why}.`),
      effects: undecided('A table is too large.'),
      course: undecided(stop),
    });
    const entries = [{ name: 'a', nemesis: 'kill', seam: 'POST /orders', state: 'not hit', why, faults: [] }] as const;
    const text = end({
      ...input,
      run: { ...input.run, remarks: [stop] },
      evidence: { ...input.evidence, coverage: { isAll: true, scope: [], entries } },
    });
    expect(text.match(/(?<=^ {2}\? )(?!UNKNOWN).*/gm)).toEqual([
      `The run was stopped early: ${why}.`,
      'A table is too large.',
    ]);
    expect(text.match(/SIGINT|stopped/g)).toEqual(['stopped', 'SIGINT']);
  });

  it('keeps the spelling of a name that begins a remark', () => {
    const input = smallInput({ fencing: smallResult() });
    const remarks = ['orders.attempts differs after a fault', 'a trial was aged'];
    expect(end({ ...input, run: { ...input.run, remarks } }).match(/(?<=Note: ).*/g)).toEqual([
      'orders.attempts differs after a fault.',
      'A trial was aged.',
    ]);
  });

  it('names a busy machine before what the checkers could not tell', () => {
    const input = smallInput({ fencing: smallResult({ verdict: 'unknown', summary: 'No stale write arrived.' }) });
    const busyMachine = 'this machine was too busy; try --rate 15';
    const text = end({
      ...input,
      run: { ...input.run, busyMachine, remarks: [busyMachine, 'the final reads failed'] },
    });
    expect(text.match(/(?<=^ {2}\? )(?!UNKNOWN).*/gm)).toEqual([
      'This machine was too busy; try --rate 15.',
      'The final reads failed.',
      'No stale write arrived.',
    ]);
  });

  it.each([
    ['this lane', ['worker ended by itself']],
    ['a further lane', []],
  ])('puts a remark of %s first if it keeps the run from being valid', (_, own) => {
    const course = smallResult({ verdict: 'unknown', summary: 'worker ended by itself.' });
    const remarks = [...Array.from({ length: 9 }, (_, number) => `notice ${number}`), ...own];
    const text = end(smallInput({ shop: lost, course }, { evidence: { history }, run: { remarks } }));
    expect(text).toContain('\n\n  Note: Worker ended by itself.\n  Note: Notice 0.\n');
  });

  it('says what was violated, when, and during which fault; then the verdict, the report and the command', () => {
    const text = end(
      smallInput(
        { shop: lost, stock: smallResult() },
        { evidence: { history, faults: [fault(1, 2, 3), fault(2, 8, 9)] } },
      ),
    );
    expect(text).toBe(
      [
        '',
        '  kill on node-1    2.0 s to   3.0 s    2 violations (1 after it)',
        '  kill on node-2    8.0 s to   9.0 s',
        '',
        '  ✗ Order 7977d914 is gone',
        '    2.5 s into the run, during kill on node-1',
        '    2 × lost',
        '',
        '  ✓ 1 other property held (see --verbose)',
        '',
        '  ✗ INVALID  2 violations. 0 operations in 1.5 s, 2 faults, each proven.',
        '',
        '  Report     runs/register/1/report.html',
        '  Run again  npx harness replay runs/register/1',
        '',
        '',
      ].join('\n'),
    );
  });

  it.each([
    [[fault(1, 2, 3)], 'during kill on node-1'],
    [[fault(1, 3, 4)], '500 ms before kill on node-1'],
    [[fault(1, 0, 1), fault(2, 3, 4)], '500 ms before kill on node-2'],
    [[fault(1, 1, 2), fault(2, 5, 6)], '500 ms after kill on node-1 had ended'],
  ])('places a loss at the operation whose effect is gone, beside the nearest fault: %#', (faults, cause) => {
    const gone = {
      kind: 'violation',
      summary: 'It is gone.',
      operations: [0, 1, 2, 3],
      data: { clause: 'lost', originIndex: 1 },
    } as const;
    const text = end(
      smallInput({ shop: smallResult({ ...lost, evidence: [gone] }) }, { evidence: { history, faults } }),
    );
    expect(text).toContain(`was acknowledged 2.5 s into the run, ${cause}\n`);
  });

  it('credits a fault with the damage to an operation before it, but not with what was seen before it', () => {
    const textWith = (data: Record<string, unknown>): string => {
      const evidence = [{ kind: 'violation', summary: 'It is gone.', operations: [0, 1], data }] as const;
      const violations = [{ clause: 'lost', count: 1, operations: [1], traffic: [] }];
      const shop = smallResult({ ...lost, evidence, violations });
      return end(smallInput({ shop }, { evidence: { history, faults: [fault(1, 3, 4)] } }));
    };
    expect(textWith({ clause: 'lost', originIndex: 1 })).toContain('4.0 s     1 violation (begun before it)\n');
    expect(textWith({ clause: 'lost' })).toContain('3.0 s to   4.0 s\n');
  });

  it('says "at least" of a fault if the time of some violations is unknown', () => {
    const shop = smallResult({ ...lost, violations: [{ clause: 'lost', count: 2, operations: [1], traffic: [] }] });
    const text = end(smallInput({ shop }, { evidence: { history, faults: [fault(1, 2, 3)] } }));
    expect(text).toContain('3.0 s  at least 1 violation\n');
  });

  it('puts lasting damage before more frequent violations, and says after which fault one came', () => {
    const stale = smallResult({
      ...lost,
      evidence: [
        { kind: 'violation', summary: 'A stale read.', operations: [0, 1], data: { clause: 'stale' } },
        { kind: 'violation', summary: 'Money is missing.', data: { clause: 'money' } },
      ],
      violations: [
        { clause: 'stale', count: 9, operations: [3], traffic: [] },
        { clause: 'money', count: 1, operations: [], traffic: [] },
      ],
    });
    const text = end(smallInput({ shop: stale }, { evidence: { history, faults: [fault(1, 0.5, 1)] } }));
    expect(text).toContain('✗ Money is missing\n    seen in the final state\n    1 × money, 9 × stale');
    const later = end(smallInput({ shop: lost }, { evidence: { history, faults: [fault(1, 0.5, 1)] } }));
    expect(later).toContain('2.5 s into the run, 1.5 s after kill on node-1 had ended');
  });

  it('fits on a screen of 100 by 30, however much went wrong', () => {
    const long = `${'Something happened that is hard to explain in a few words, '.repeat(12)}and so on.`;
    const checkers = Object.fromEntries(
      Array.from({ length: 12 }, (_, number) => [
        `checker-${number}`,
        smallResult({
          ...lost,
          evidence: [
            { kind: 'violation', summary: `${long} ${long}`, operations: [1], data: { clause: `c${number}` } },
          ],
        }),
      ]),
    );
    const faults = Array.from({ length: 40 }, (_, number) => fault(number, number, number + 1));
    const run = { remarks: Array.from({ length: 30 }, (_, number) => `${number} ${long}`) };
    const lines = end(smallInput(checkers, { run, evidence: { history, faults } })).split('\n');
    expect(lines.length).toBeLessThanOrEqual(30);
    expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(100);
    expect(lines).toContain('  40 × kill, 1 with violations');
  });

  it('names the replica that accepted a stale write, and those that refused it', () => {
    const input = fixtureInput({ seed: 1, outcome: 'invalid', seconds: 60, ratePerSecond: 20 });
    const fencing = input.verdict.checkers['fencing'] ?? smallResult();
    const stale = input.evidence.traffic.find(({ to, faults }) => to === 'replica-2' && faults.includes('held'));
    const evidence = [
      {
        kind: 'violation' as const,
        summary: 'A long sentence.',
        traffic: [stale?.id ?? 0],
        data: { clause: 'stale-write-accepted', replica: 'replica-2', token: stale?.fencingToken },
      },
    ];
    const verdict = { ...input.verdict, checkers: { fencing: { ...fencing, evidence } } };
    const text = end({ ...input, verdict });
    expect(text).toContain('✗ replica-2 accepted a write from a replaced leader\n');
    expect(text).toMatch(/\d s into the run, during pause-leader on order-1/);
    expect(text).toMatch(
      /order-2 had been the leader for [\d.]+ m?s\. replica-1 and replica-3 refused the same write\./,
    );
  });

  it('says what a valid run showed, and what it could not tell', () => {
    const slow = Array.from({ length: 20 }, (_, number) => operation(number, 1e9, 2e9, number < 10 ? 'ok' : 'info'));
    const windows = [{ name: 'clean-before', from: 0, to: 3e9 }] as const;
    const text = end(
      smallInput(
        { saga: smallResult({ summary: 'All 5 orders ended. More.' }) },
        { evidence: { history: historyOf(...slow), windows, faults: [fault(1, 5, 6)] } },
      ),
    );
    expect(text).toContain('✓ All 5 orders ended.\n');
    expect(text).toContain(
      'Note: 50.0 % of operations failed before the first fault, so when customers noticed is unknown.',
    );
    expect(text).toMatch(/✓ VALID {2}.*, 1 fault, proven\./);
  });

  it('does not say that operations failed before a fault that found them open, and shows why there is no baseline', () => {
    const open = Array.from({ length: 20 }, (_, number) => operation(number, 1e9, 5.5e9, 'info'));
    const windows = [{ name: 'clean-before', from: 0, to: 3e9 }] as const;
    const evidence = { history: historyOf(...open), windows, faults: [fault(1, 5, 6)] };
    const remarks = ['before the first fault, only 0 of 20 operations were served and 20 were still open'];
    const text = end(smallInput({ saga: smallResult() }, { evidence, run: { remarks } }));
    expect(text).toContain('Note: Before the first fault, only 0 of 20 operations were served and 20 were still open.');
    expect(end(smallInput({ saga: smallResult() }, { evidence }))).not.toContain('first fault');
  });

  it('never shows an unknown run as valid, and gives the reasons', () => {
    const text = end(smallInput({ saga: smallResult({ verdict: 'unknown', summary: 'No order was acknowledged.' }) }));
    expect(text).toContain('? No order was acknowledged.');
    expect(text).toContain('? UNKNOWN');
    expect(text).not.toMatch(/[✓✗]/);
  });

  it('uses colours only if asked to, and never prints an escape sequence of a target', () => {
    const input = smallInput({
      [hostile]: smallResult({
        ...lost,
        evidence: [{ kind: 'violation', summary: hostile, data: { clause: hostile } }],
      }),
    });
    expect(end(input)).not.toMatch(/[\u0000-\u0009\u000b-\u001f\u202e]/);
    expect(end(input)).toContain('\\u001b[31m');
    expect(end(input, true)).toContain('\u001b[31m');
  });
});
