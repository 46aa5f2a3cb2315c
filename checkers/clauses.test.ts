/**
 * Tests every rule of every checker with golden evidence. If only this rule is broken, the checker names it. If the
 * evidence comes close to breaking it but is legal, the verdict is valid. If the run did not put the rule to the test,
 * the verdict is unknown.
 */
import { describe, expect, it } from 'vitest';
import { registry } from '../harness/registry.ts';
import { endings } from './effects/checker.ts';
import { clausesOf, evidenceOf, noLimits } from './test-support/evidence.ts';
import { goldenByChecker } from './test-support/golden/index.ts';

/**
 * `linearizable` has only one rule, and `isolation` has levels: both are tested against an oracle instead. The others
 * never find a violation.
 */
const withoutClauses = [
  'linearizable',
  'isolation',
  'efficacy',
  'leadership',
  'signals',
  'availability',
  'latency',
  'stats',
];
const judging = [...registry.checkers, endings].filter(({ name }) => !withoutClauses.includes(name));

it.each(registry.checkers.map((checker) => [checker.name, checker] as const))(
  '%s is unknown, and says why, when the evidence is empty',
  async (_name, checker) => {
    expect(await checker.check(evidenceOf(), noLimits)).toMatchObject({
      verdict: 'unknown',
      summary: expect.stringMatching(/./) as string,
    });
  },
);

describe.each(judging)('$name', (checker) => {
  const { clauses = [] } = checker;
  const golden = goldenByChecker[checker.name] ?? { clauses: {}, vacuous: {} };
  const judge = async (evidence: Parameters<typeof checker.check>[0]) => {
    const result = await checker.check(evidence, noLimits);
    return { verdict: result.verdict, clauses: clausesOf(result), summary: result.summary };
  };

  it('has golden evidence for each of its clauses, and for nothing else', () => {
    expect(Object.keys(golden.clauses).sort()).toEqual([...clauses].sort());
    expect(clauses).not.toEqual([]);
    expect(golden.vacuous).not.toEqual({});
  });

  it.each(Object.entries(golden.clauses))(
    'finds %s broken, and otherwise only rules that depend on it',
    async (clause, entry) => {
      const { broken, follows = [] } = entry;
      expect(await judge(broken)).toMatchObject({ verdict: 'invalid', clauses: [clause, ...follows].sort() });
    },
  );

  const legal = Object.entries(golden.clauses).flatMap(([clause, entry]) =>
    Object.entries(entry.legal).map(([what, evidence]) => [clause, what, evidence] as const),
  );
  it.each(legal)('does not report %s for legal evidence: %s', async (_clause, _what, evidence) => {
    expect(await judge(evidence)).toMatchObject({ verdict: 'valid', clauses: [] });
  });

  it.each(Object.entries(golden.vacuous))(
    'is unknown when the rules were not put to the test, and says why: %s',
    async (reason, evidence) => {
      expect(await judge(evidence)).toMatchObject({
        verdict: 'unknown',
        summary: expect.stringContaining(reason) as string,
      });
    },
  );
});
