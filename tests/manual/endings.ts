/** The page on endings, and on the rules and excuses that judge them. */

import { excuses } from '../../checkers/effects/oracle/excuses.ts';
import { type Rule, rules } from '../../checkers/effects/oracle/rules.ts';
import { breaksPromise, endingKinds } from '../../core/evidence/exploration.ts';
import { code, codes, paragraphs, table } from './markdown.ts';

const whenOf = ({ always, afterFailure, afterRace, afterSecondTry }: Rule): string =>
  always || (afterFailure && afterRace) ? 'both' : afterRace ? 'race' : afterSecondTry ? 'second try' : 'failure';

const introduction = `An *ending* is the result of one customer's [journey](../guides/journeys.md), which is what that customer does from
beginning to end. It has two parts: what the customer was told, and what was left in your databases and at outside
services. This page lists the rules by which \`harness test\` and \`harness explore\` judge an ending.

## An example

For each order, an API charges the card, and then asks a stock service to hold the goods. If the stock service can't be
reached, the API refunds the charge. It has a bug: each retry of the refund has a new idempotency key. The file
\`target.ts\` describes this system, and has one journey that places an order.

    npx harness test --target ./target.ts --workload journeys --nemesis all

In one trial, the harness drops every request to the stock service. \`+\` marks what a run without faults doesn't leave,
and \`-\` what is missing:

\`\`\`text
? 2  UNUSUAL, TO REVIEW: pay.example/charges took effect, and something is missing in
     stock.example/holds; something differs in orders.state; there is more in pay.example/refunds
     …
     This would be LOST, but a row or a call for this customer that no allowed ending has may make
     up for it. If that doesn't apply, add "overrule: { compensation: why }" to
     explore.accepted.yaml.
     …
       pay.example/charges cents=1250 id=$order
     + pay.example/refunds cents=1250
     - stock.example/holds cents=1250 id=$order
     - orders id=$order state=confirmed
     + orders id=$order state=refunded
\`\`\`

The customer saw success, and the hold is missing, so the *rule* \`lost-row\` applies. But there is also a refund, which
may be just what the shop intends. The harness can't know that, so the *excuse* \`compensation\` applies, and you are
asked to review the ending.

In a second trial, the harness also drops the response to the refund:

\`\`\`text
✗ 1  DOUBLED: POST /orders can call pay.example/refunds twice
     …
       pay.example/charges cents=1250 id=$order
     + pay.example/refunds cents=1250
     + pay.example/refunds cents=1250
\`\`\`

Here the rule \`doubled-compensation\` applies, and no excuse does. The run is \`invalid\`.

## How an ending is judged

1. **The harness works out which endings are allowed.** After a fault, a customer who saw success must be left with the
   same data as without faults. A customer who got no answer to a step can't know whether it happened, so the state
   before that step and the state after it are both allowed. After a [race](../guides/races.md) between two requests,
   the result must be one that they also give when they run one after the other, in a *serial order*.
2. **For any other ending, a [rule](#rules) names how it differs** from the nearest allowed one. Some rules describe a
   broken promise, such as a second charge. Others describe something that you may intend, and only ask for a review.
3. **An [excuse](#excuses) can turn a broken promise into an ending to review**, if there is a sign that it is harmless.
4. **A broken promise is confirmed before it counts.** The harness repeats the trial, and waits for one *horizon*, the
   time that it allows for late work (25 s by default, or \`--horizon\`). So a slow retry isn't reported as a loss.

## If the run is unknown

An ending to review makes the run \`unknown\` (exit code 2), unless another makes it \`invalid\`. Waiting or running again
won't settle it, because only you know what your system should do. Run \`npx harness test --review\`, or
\`npx harness explore --review\` after an exploration. It shows each ending, and saves your decision in the
[accept file](accept-file.md).

| you think that the ending | what to do | the result |
|---|---|---|
| is right, like the single refund above | Accept it. | It passes, now and in later runs. |
| is a bug | Reject it. | It is \`invalid\` until you fix it. |
| is a bug that can wait | Record it as [known](accept-file.md#known-findings). Don't accept it, since it would then count as correct. | It is still reported, but doesn't fail CI. |
| was repaired, only later than the horizon | Raise \`--horizon\`, and run again. | The harness waits for the repair. |`;

export const endingsPage = (): string =>
  paragraphs(
    '# Endings, rules and excuses',
    introduction,
    '## Rules',
    `The rules are tried in this order. The ending is named after the first rule that applies and has no excuse. A later rule wins if it finds a more harmful broken promise: a lost payment outranks a doubled row.

The column *after a* says when a rule is used: after an injected *failure*, after a *race*, after *both*, or after the
customer's [*second try*](customers.md#the-second-try) of a step that got no answer. The column *ending* has the label
that the output prints. A *stand-in* is a [mock of an outside service](../guides/stand-ins.md).`,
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
    `An excuse is a guess that a broken promise may be harmless, often made from a name or from work that is still waiting.
A guess can be wrong, so an excuse never makes an ending pass. It only turns \`invalid\` into *review*, and is printed
with the ending. If the customer's second try then completes the step, the trial passes because of that evidence.

If an excuse is never true of your system, name it under \`overrule\` in the [accept file](accept-file.md#overrule), with
your reason. Then continue the run with \`--resume\`, so that the harness confirms the endings that it had excused:`,
    '```yaml\noverrule:\n  route-only-asks: our /tax/charges moves money\n```',
    `The last column lists the rules that each excuse can soften. The excuses from \`also-without-faults\` on apply only in
\`harness test\`, where many customers run at once.`,
    table(
      ['excuse', 'the ending is only to review, because', 'example', 'rules'],
      excuses.map((one) => [code(one.id), one.because, one.example, codes(one.rules)]),
    ),
  );
