/**
 * What a passing command gets is its baseline. But `curl` without `-f` also passes against a wrong route or one that
 * hangs, and then the trials pass because nothing happens. Such a step is a question, which prevents `valid`.
 */

import { withoutCodes } from '../../../checkers/effects/index.ts';
import type { Question } from '../../../core/evidence/exploration.ts';
import type { ToldStep } from '../../../core/evidence/steps.ts';
import { hasNoRoute } from '../../runs/index.ts';

export function questionsOnSteps(journey: string, steps: readonly ToldStep[], isBrowser: boolean): readonly Question[] {
  const served = steps.filter(({ outcome, status }) => outcome === 'ok' && status).map(({ name }) => name);
  const questions = new Map<string, string>();
  for (const step of steps.filter(({ name }) => !served.includes(name))) {
    const route = withoutCodes(step.name);
    const ask = (kind: string, doubt: string): void => {
      const name = `${kind}-of-${route.replace(/\W+/g, '-').replace(/-$/, '')}`;
      questions.set(name, `${journey} passes, but ${route} ${doubt}, or ignore ${name} if the test expects that`);
    };
    if (hasNoRoute(step))
      ask(
        `status-${step.status}`,
        `gets ${step.status} and never succeeds, so the route may be wrong; fix the request`,
      );
    else if (step.isAbandoned && step.status === undefined && !isBrowser)
      ask('no-response', 'is abandoned before it responds, so it may hang; let the test wait longer');
  }
  return [...questions].map(([name, text]) => ({ name, text }));
}
