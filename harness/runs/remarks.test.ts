import { describe, expect, it } from 'vitest';
import { composeVerdict } from '../../checkers/index.ts';
import type { RunEvidence } from '../../core/evidence/index.ts';
import type { CheckResult } from '../../core/history/index.ts';
import { courseChecker, createRemarks, type Remark } from './remarks.ts';

const evidence: RunEvidence = {
  history: [],
  traffic: [],
  logs: [],
  faults: [],
  windows: [],
  signals: [],
  nodes: [],
  replicas: [],
  workload: 'orders',
  nemeses: ['none'],
};
const limits = { timeMs: 1000, memoryBytes: 1e9 };
const crash: Remark = {
  text: 'order-3 ended by itself (SIGKILL)',
  preventsValid: true,
  logLines: [{ node: 'order-3', line: 'out of memory' }],
};

function verdictWith(found: CheckResult['verdict'], remarks: readonly Remark[]) {
  const result: CheckResult = {
    verdict: found,
    question: 'Does it hold?',
    summary: 'It holds.',
    examined: {},
    evidence: [],
  };
  return composeVerdict(
    evidence,
    [{ name: 'saga', question: 'Does it hold?', check: () => result }, courseChecker(remarks)],
    limits,
  );
}

describe('the checker of the course of a run', () => {
  it('prevents the verdict valid when a node ended by itself, and shows the last lines of that node', async () => {
    const { verdict, summary, checkers } = await verdictWith('valid', [crash]);
    expect(verdict).toBe('unknown');
    expect(summary).toContain('order-3 ended by itself (SIGKILL)');
    expect(checkers['course']?.evidence).toEqual([expect.objectContaining({ logLines: crash.logLines })]);
  });

  it('puts no full stop after a question', async () => {
    const { checkers } = await verdictWith('valid', [{ text: 'is the port right?', preventsValid: true }]);
    expect(checkers['course']).toMatchObject({
      summary: 'is the port right?',
      evidence: [{ summary: 'is the port right?' }],
    });
  });

  it('never hides a violation', async () => {
    expect((await verdictWith('invalid', [crash])).verdict).toBe('invalid');
  });

  it('allows the verdict valid when a remark only explains figures', async () => {
    const { verdict, checkers } = await verdictWith('valid', [
      { text: '7 of 10 operations were not started', preventsValid: false },
    ]);
    expect(verdict).toBe('valid');
    expect(checkers['course']?.evidence).toHaveLength(1);
  });

  it('is not enough for the verdict valid: another checker must have tested something', async () => {
    expect((await composeVerdict(evidence, [courseChecker([])], limits)).verdict).toBe('unknown');
  });
});

describe('remarks', () => {
  it('are announced once, even when they are added twice', () => {
    const announced: string[] = [];
    const remarks = createRemarks(({ text }) => announced.push(text));
    remarks.add(crash);
    remarks.add(crash);
    expect(announced).toEqual([crash.text]);
    expect(remarks.all).toEqual([crash]);
  });
});
