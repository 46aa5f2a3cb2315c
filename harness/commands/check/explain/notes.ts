/** Facts that a reader needs to judge the result of a check. */
import { shortValue } from '../../../../core/history/index.ts';
import type { ModelOutcome } from '../model.ts';
import { modelFor } from '../model-for.ts';
import type { CheckSettings } from '../settings.ts';

export function notesOn(judged: ModelOutcome, settings: CheckSettings): readonly string[] {
  return [
    ...(judged.events.notes ?? []),
    ...unusedInitials(judged, settings),
    ...unclearAnswer(judged),
    ...initialOfExplanation(judged, settings),
    ...repeatedValue(judged, settings),
  ];
}

export const tuplesFound =
  'The invocations show that values are pairs [key value], so each key was judged alone. If the pairs are plain values, use --partition key.';

function unusedInitials({ events }: ModelOutcome, { initialByKey }: CheckSettings): readonly string[] {
  if (initialByKey === undefined) return [];
  const keys = new Set(events.operations.map(({ key }) => key));
  const unused = Object.keys(initialByKey).filter((key) => !keys.has(key));
  return unused.map((key) => `No operation has the key ${shortValue(key)} of --initial-by-key.`);
}

function unclearAnswer({ events, result: { unclearAnswer: answer } }: ModelOutcome): readonly string[] {
  if (answer === undefined) return [];
  const position = events.operations.findIndex(({ index }) => index === answer.completion);
  const place =
    events.lines[position] === undefined
      ? answer.description
      : `${answer.description} (line ${events.lines[position]})`;
  return [
    `${place} has two meanings. Choose with --write-answers ignore if such an answer only confirms the operation, otherwise with --write-answers value.`,
  ];
}

function initialOfExplanation(
  { result: { verdict, key }, initialStates }: ModelOutcome,
  { anyInitial }: CheckSettings,
): readonly string[] {
  if (verdict !== 'invalid' || anyInitial !== true || initialStates === undefined) return [];
  const object = key === undefined ? 'The object' : `Key ${shortValue(key)}`;
  return [
    `${object} begins with ${shortValue(initialStates.get(key) ?? null)} in the explanation: no initial state explains more.`,
  ];
}

/** More time rarely decides such a history. A small change to the workload does. */
function repeatedValue({ events, result: { reason } }: ModelOutcome, settings: CheckSettings): readonly string[] {
  const { collection } = modelFor(settings);
  if (collection === undefined || (reason?.kind !== 'time-limit' && reason?.kind !== 'memory-limit')) return [];
  const seen = new Set<string>();
  for (const { type, f, key, value: input } of events.operations) {
    const action = type === 'invoke' ? collection.as({ f, key, input, output: null }) : undefined;
    if (action?.kind !== 'insert') continue;
    const name = JSON.stringify([key ?? null, action.value]);
    if (seen.has(name))
      return [
        `Values repeat, such as ${shortValue(action.value)}. If each ${f} has a value of its own, the check is far quicker.`,
      ];
    seen.add(name);
  }
  return [];
}
