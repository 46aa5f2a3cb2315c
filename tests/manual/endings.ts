/** The page on the laws by which an ending is judged. */

import { columnRoles, type RowRole, rowRoles } from '../../checkers/effects/index.ts';
import { excuses } from '../../checkers/effects/oracle/excuses.ts';
import { doubts, type Reach } from '../../checkers/effects/oracle/facts.ts';
import { type Law, laws, ownLaws } from '../../checkers/effects/oracle/laws.ts';
import { type EndingKind, endingKinds } from '../../core/evidence/exploration.ts';
import { code, paragraphs, table } from './markdown.ts';

const labelOf = (kind: EndingKind): string => endingKinds[kind].label ?? kind;

const introduction = `An *ending* is what one customer was told, together with what it has left in your databases and at outside services.
Each ending gets one of three verdicts:

| the ending | verdict |
|---|---|
| breaks a [law](#laws), no [doubt](#doubts) applies to that breach, and a repetition confirms it | \`invalid\` |
| is [allowed](#allowed-endings), or is [wholly undone](#undone-work) | \`valid\` |
| is anything else: each breach is in doubt, or it [differs without breaking a law](#to-review) | \`unknown\`, to review |

Every law is asked about every ending, so one sure breach is enough, whatever else is in doubt. The worst breach gives
the finding its headline. A missing effect is confirmed only after
[your system's timers](../guides/plan.md#your-systems-timers).

## Allowed endings

- A customer who saw success is left with the same data as without faults.
- A customer who got no answer to a step, or a 5xx, can't know whether it happened. So the state before that step and
  the state after it are both allowed. If the step is half done, the harness sends it again, and the ending passes if
  that [second try](../guides/plan.md#the-second-try) completes it and no money had moved.
- A job's count of tries, its errors, a row's version and a lease may differ, if runs without faults show that they are
  only [traces of a retry](compared-state.md#bookkeeping).
- After a [race](../guides/explore.md#races), the result is one that the two requests also give one after the other.
- A job may [end as a dead letter](../guides/plan.md#until-the-caller-gives-up), if no money was taken for it.

## Doubles without faults

The usual ending comes from runs without faults, but a double in them never becomes usual. It is a finding "without
faults", and trials are compared with the single effect:

| without faults | verdict |
|---|---|
| Equal refunds return more than was charged, in every run or only in some. | \`invalid\` |
| Money is there once in some of the runs that the harness learns from, and more often in others. | \`invalid\` |
| Any other row, call or email is. | to review, since customers may rightly differ |

Money must come again, for one of up to 20 further customers without faults. If it doesn't, the finding is unconfirmed,
and the verdict is \`unknown\`. Two payments with a refund each, and two partial refunds, are no double.`;

const usualNames: Readonly<Record<RowRole, string>> = {
  money: '`charges`, `payments`, `ledger`, `wallets`',
  refund: '`refunds`, `reversals`, or a row of money with `kind=refund`',
  transfer: '`payouts`, `transfers`, `credits`, `payment_intents`',
  purchase: '`orders`, `bookings`, `subscriptions`, `tickets`; if there is none, the first record that has a state',
  part: '`order_items`, `lines`, `addresses`',
  hold: '`reservations`, `holds`, `allocations`',
  delivery: '`shipments`, `deliveries`, `parcels`',
  record: 'any other name',
  notice: 'emails, topics, `notifications`, `outbox`, `events`, `sessions`',
  query: '`/quotes`, `/estimates`, `/search`',
  job: 'queues, `jobs`, `tasks`, `sagas`',
  bookkeeping: 'keys that expire, `audit_log`, `payment_attempts`, `versions`',
};

const usualColumns: Readonly<Record<keyof typeof columnRoles, string>> = {
  amount: '`amount`, `cents`, `total`',
  balance: '`balance`, `credit`',
  stock:
    '`stock`, `quantity`, `available`, `left`, or the one number that falls in a table whose name ends in `stock` or `inventory`',
  count: '`count`, `points`, `value`',
  state: '`status`, `state`, or the one column that moves from word to word',
  code: '`kind`, `type`, `code`',
  stamp: '`run_at`, `deadline`',
  bookkeeping: '`attempts`, `version`, `locked_by`',
  value: 'any other name',
};

const roles = paragraphs(
  '## Roles',
  `The laws know no names, only *roles*. The harness gives each table, each route of a stand-in and each column one role,
mostly by its name. \`--dry-run\` and the report show them, and [\`roles\`](accept-file.md#roles) in the accept file corrects
one.`,
  table(
    ['role of a table', 'what it means', 'usual names'],
    Object.entries(rowRoles).map(([role, means]) => [code(role), means, usualNames[role as RowRole]]),
  ),
  table(
    ['role of a column', 'what it means', 'usual names'],
    Object.entries(columnRoles).map(([role, means]) => [code(role), means, usualColumns[role as 'amount']]),
  ),
  `A state is \`failed\` if it says \`failed\`, \`error\`, \`declined\`, \`denied\`, \`rejected\` or \`cancelled\`. It is \`undone\` if it says
\`refunded\`, \`reversed\`, \`void\`, \`released\`, \`expired\`, \`aborted\` or \`compensated\`. In both cases, the row is *given up*.`,
);

const sectionOf = ({ name, ways }: Law): string =>
  paragraphs(
    `### ${name}`,
    table(
      ['it is broken if', 'example', 'finding', 'usual fix'],
      ways.map(({ means, example, kind, fix }) => [
        means,
        example,
        labelOf(kind),
        `[${fix.replaceAll('-', ' ')}](../guides/fixes.md#${fix})`,
      ]),
    ),
  );

const undone = `## Undone work

"Nothing" includes "undone", which is what a saga is for. An ending passes, and the report lists it as *compensated*, if
all of this is true:

1. It says that it has failed: its \`purchase\` is given up, or its row of \`money\` if there is no purchase. For a customer
   who was refused, or got no answer, that row or a refund is enough. A failed \`job\` is not enough.
2. Each payment has one refund of the same amount, or nothing was taken. A refund that is still \`pending\` doesn't count.
3. Nothing else stays of that work, except rows that are given up, the \`part\`s of the purchase, queries, finished jobs
   and notices. A notice that a customer without faults gets too may tell of success. It may not stay if it has left
   your system, as an email does, if it is that customer's last effect, or if it follows the payment and no further notice
   in its table takes it back.
4. No message still waits, and no other step of the customer has lost its work.

The laws *What was acknowledged is done* and *All or nothing* then hold, and the others are still asked. If what stays
is a \`hold\`, a \`delivery\`, a moved \`stock\` or \`balance\`, or a \`purchase\` that looks successful, the work is only partly
undone, and \`invalid\`. If any other row stays, or a refund is smaller than its payment, the ending is to review: a fee
may be kept on purpose.

In \`--json\`, its finding has \`isCompensated\`. To forbid a compensation, [\`reject\`](accept-file.md#accept-and-reject) its ending.`;

const reachInWords = (reach: Reach): string =>
  typeof reach === 'string'
    ? { absences: 'what is missing or left over', rows: 'what is doubled, missing or left over', all: 'all laws' }[
        reach
      ]
    : reach.map(labelOf).join(', ');

const doubtsIntroduction = `## Doubts

There are five reasons to doubt a breach. The harness knows each by some signs, called *excuses*. An excuse is a guess,
so it never makes an ending pass: it turns \`invalid\` into *to review*, and is printed with the ending. Time can repair an
absence, but not a surplus. So after a failure, neither of the first two doubts applies to a second row or call.

If an excuse is never true of your system, name it under [\`overrule\`](accept-file.md#overrule) in the accept file, and
continue the run with \`--resume\`:

\`\`\`yaml
overrule:
  route-only-asks: our /tax/charges moves money
\`\`\`

Most excuses of the last doubt apply only where many customers run at once, as in a storm.`;

const toReview = `## To review

These endings break no law, but aren't allowed either:

| label | the ending |
|---|---|
| half done | The customer got no answer, the work has stopped part of the way, and a second try didn't settle it. |
| unfinished | The customer has every effect, but a job or a row is left in a passing state. |
| died | A service has exited, and has no restart policy. |
| overwritten | A paused node has overwritten a value of its successor that differs in every run. |
| orphaned, to review | Some other row stays, although the rest of its work was undone. |
| unusual | The data, a response or a read differ in any other way, your command has failed, or the system never became quiet. |

Running again won't settle them, because only you know what your system should do. \`npx harness test --review\` shows each,
and saves your decision in the [accept file](accept-file.md):

| you think that the ending | what to do | the result |
|---|---|---|
| is right | Accept it. | It passes, now and in later runs. |
| is a bug | Reject it. | It is \`invalid\` until you fix it. |
| is a bug that can wait | Record it as [known](accept-file.md#known-findings). | It is still reported, but doesn't fail CI. |`;

export const endingsPage = (): string =>
  paragraphs(
    '# How an ending is judged',
    introduction,
    roles,
    '## Laws',
    ...[...laws, ownLaws].map(sectionOf),
    undone,
    doubtsIntroduction,
    ...doubts.flatMap((doubt) => [
      `### ${doubt}`,
      table(
        ['excuse', 'the sign', 'example', 'it applies to'],
        excuses
          .filter((one) => one.doubt === doubt)
          .map((one) => [code(one.id), one.because, one.example, reachInWords(one.reach)]),
      ),
    ]),
    toReview,
  );
