/**
 * Explains a violation: the impossible operation, the contradiction step by step, and orders that explain everything
 * before.
 */

import { shortValue } from '../../../core/history/index.ts';
import {
  doubts,
  impossibleCall,
  instantText,
  notes,
  type painter,
  plural,
  reason,
  type Story,
  type StoryCall,
  steps,
} from '../../../reports/index.ts';

type Paint = ReturnType<typeof painter>;

/** Blocks of lines. */
export function violation(story: Story, paint: Paint): readonly (readonly string[])[] {
  return [impossible(story, paint), contradiction(story, paint), orders(story, paint)].filter(
    (lines) => lines.length > 0,
  );
}

function impossible(story: Story, paint: Paint): readonly string[] {
  const call = impossibleCall(story);
  return [
    paint('strong', '  Impossible'),
    `    ${paint('bad', call.label)} by process ${call.client ?? call.process}${story.key === undefined ? '' : ` on key ${shortValue(story.key)}`}, ${place(call, story)}`,
    `    It ${reason(story)}.`,
    ...doubts(story).map((doubt) => `    ${doubt}`),
  ];
}

function contradiction(story: Story, paint: Paint): readonly string[] {
  const all = steps(story);
  // A single step would only repeat the reason.
  if (all.length < 2) return [];
  return [
    paint('strong', '  The contradiction'),
    ...all.flatMap(({ call, text }, position) => [
      `    (${position + 1}) ${paint(call.role === 'impossible' ? 'bad' : 'strong', call.label)} ${text}`,
      paint('quiet', `        ${place(call, story)}`),
    ]),
    ...notes(story).map((note) => `    ${note}`),
  ];
}

function orders(story: Story, paint: Paint): readonly string[] {
  if (story.orders.every(({ calls }) => calls.length === 0)) return [];
  return [
    paint(
      'strong',
      `  ${story.orders.length === 1 ? 'An order that explains' : 'Orders that explain'} everything before`,
    ),
    ...story.orders.map(({ calls, earlier, state }) => {
      const labels = calls.map((id) => story.calls.find((one) => one.id === id)?.label ?? `index ${id}`);
      const before = earlier === 0 ? [] : [`… ${plural(earlier, 'operation')}`];
      return `    ${[...before, ...labels].join(', ') || 'nothing takes effect'}; then the state is ${state}`;
    }),
  ];
}

function place({ id, completion, lines, fromNs, toNs, node }: StoryCall, story: Story): string {
  const at = (timeNs: number): string => instantText(story, timeNs);
  const span = (name: string, numbers: readonly number[]): string =>
    `${name}${numbers.length > 1 ? (name === 'index' ? 'es' : 's') : ''} ${numbers.join('–')}`;
  return [
    ...(story.timed ? [toNs === undefined ? `from ${at(fromNs)}` : `${at(fromNs)}–${at(toNs)}`] : []),
    span('index', completion === undefined ? [id] : [id, completion]),
    ...(lines === undefined ? [] : [span('line', lines)]),
    ...(node === undefined ? [] : [`node ${node}`]),
  ].join(', ');
}
