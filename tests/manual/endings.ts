/** The page on the endings of an exploration. */
import { breaksPromise, endingKinds } from '../../core/evidence/exploration.ts';
import { excuses } from '../../harness/baseline/logic/oracle/excuses.ts';
import { type Rule, rules } from '../../harness/baseline/logic/oracle/rules.ts';
import { code, codes, paragraphs, table } from './markdown.ts';

const whenOf = ({ always, afterFailure, afterRace, afterSecondTry }: Rule): string =>
  always || (afterFailure && afterRace) ? 'both' : afterRace ? 'race' : afterSecondTry ? 'second try' : 'failure';

export const endingsPage = (): string =>
  paragraphs(
    '# Endings, rules and excuses',
    `An [ending](../concepts/seams.md#endings) is right if it is one of the *allowed endings*. After a failure, these are the
run without faults, and its prefixes that fit what the customer was told. After a [race](../guides/races.md), they are its
serial orders. For any other ending, a rule names the difference from the nearest allowed one.`,
    '## Rules',
    'The first rule that finds something without an excuse names the ending. An ending is `invalid` only once it is confirmed.',
    table(
      ['rule', 'after a', 'ending', 'verdict', 'meaning', 'example', 'usual fix'],
      rules.map((rule) => [
        code(rule.id),
        whenOf(rule),
        endingKinds[rule.kind].label ?? rule.kind,
        breaksPromise(rule) ? '`invalid`' : 'review',
        rule.means,
        rule.example,
        `[${rule.fix.replaceAll('-', ' ')}](../guides/fixes.md#${rule.fix})`,
      ]),
    ),
    '## Excuses',
    `An excuse is a guess. It only turns \`invalid\` into *review*, and is printed with the ending. If a second try then
completes the step, the trial passes. To take an excuse away for all
endings, name it in the [accept file](accept-file.md#overrule), and go on with \`--resume\`:`,
    '```yaml\noverrule:\n  route-only-asks: our /tax/charges moves money\n```',
    table(
      ['excuse', 'the ending is only to review, because', 'example', 'rules'],
      excuses.map((one) => [code(one.id), one.because, one.example, codes(one.rules)]),
    ),
  );
