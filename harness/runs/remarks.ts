/**
 * Remarks: events in a run that a reader of its verdict must know. For example: a node ended by itself, the run was
 * stopped, or the final reads failed. Some remarks prevent the verdict `valid`, through the checker `course`. No remark
 * makes a verdict `valid` or `invalid`.
 */
import type { Checker } from '../../checkers/index.ts';
import type { Evidence } from '../../core/history/index.ts';
import { defined } from '../../core/util/defined.ts';

export interface Remark {
  /**
   * What it is about, for code that must know. Decisions never read `text`. `node-died`: a node has ended by itself,
   * and no restart policy starts it again. `node-silent`: one counted as ready without a sign of life.
   * `node-restarted`: one has ended without a fault, and runs again. `stopped`: the run was interrupted.
   */
  readonly kind?: 'node-died' | 'node-restarted' | 'node-silent' | 'stopped';
  readonly node?: string;
  /** One sentence, without a full stop. */
  readonly text: string;
  /** The run did not go as planned, so it may not have tested the target properly. Its verdict can't be `valid`. */
  readonly preventsValid: boolean;
  /** It changes no decision, or the result says it elsewhere. So the last screen leaves it to the report. */
  readonly isAside?: true;
  /** A mistake in the test may have led the system astray, so no violation counts. */
  readonly preventsInvalid?: true;
  /** The last lines that a node printed, when they may show the cause. */
  readonly logLines?: Evidence['logLines'];
}

export interface Remarks {
  /** Ignores a remark whose text was added before. */
  add(remark: Remark): void;
  /** For those that the run has since found to be wrong. */
  withdraw(isWrong: (remark: Remark) => boolean): void;
  readonly all: readonly Remark[];
}

export function createRemarks(onAdded: (remark: Remark) => void): Remarks {
  const all: Remark[] = [];
  return {
    add(remark) {
      if (all.some(({ text }) => text === remark.text)) return;
      all.push(remark);
      onAdded(remark);
    },
    withdraw(isWrong) {
      for (const remark of all.filter(isWrong)) all.splice(all.indexOf(remark), 1);
    },
    all,
  };
}

/** For a journal, which has the ends of nodes as endings, and says in its own words that the run was stopped. */
export function takeRemarks(remarks: Remarks): readonly Remark[] {
  const taken = remarks.all.filter(({ kind }) => kind !== 'node-died' && kind !== 'stopped');
  remarks.withdraw(() => true);
  return taken;
}

const question = 'Did the run go as planned, and did nodes stop only because of faults?';

const ended = (text: string): string => (text.endsWith('?') ? text : `${text}.`);

/** A checker that is never `invalid`: it only prevents the verdict `valid` when the run did not go as planned. */
export function courseChecker(remarks: readonly Remark[]): Checker {
  const doubts = remarks.filter(({ preventsValid }) => preventsValid);
  const result = {
    question,
    examined: { remarks: remarks.length, spoiling: doubts.length },
    evidence: remarks.map(
      ({ text, logLines }): Evidence => ({ kind: 'context', summary: ended(text), ...defined({ logLines }) }),
    ),
  };
  return {
    name: 'course',
    question,
    subject: 'run',
    check: () =>
      doubts.length === 0
        ? { ...result, verdict: 'valid', summary: 'The run went as planned.' }
        : { ...result, verdict: 'unknown', summary: ended(doubts.map(({ text }) => text).join('; ')) },
  };
}

/** After a mistake in the test, what a checker finds is `unknown`. A refund without a route leaves any saga stuck. */
export function mindingMistakes(checker: Checker, remarks: readonly Remark[]): Checker {
  if (!remarks.some(({ preventsInvalid }) => preventsInvalid)) return checker;
  return {
    ...checker,
    async check(evidence, limits) {
      const result = await checker.check(evidence, limits);
      if (result.verdict !== 'invalid') return result;
      const summary = `A mistake in the test may have caused this: ${result.summary}`;
      return { verdict: 'unknown', question: result.question, summary, examined: result.examined, evidence: [] };
    },
  };
}
