/** The page on the sight test. */
import { drops, guards } from '../../harness/learn/sight/drops.ts';
import { code, paragraphs, table } from './markdown.ts';

export const sightPage = (): string =>
  paragraphs(
    '# The sight test',
    `A trial passes if no difference is seen. So before the first trial, the harness tests what it can see. It takes each
write of a fault-free run out of the final state, and puts it in twice, and asks its own masks and rules whether they
notice. An exploration's verdict line has the result, such as *The comparison sees 14 of 15 writes*.`,
    `A write is one change of one row, one message, or one outside effect. One that is harmless when it is repeated, such as
\`SET status = 'paid'\`, is only taken out. One that a later write replaces is neither taken out nor repeated. A statement
for a table that is not read is unseen too, and so is a file that changes with every customer and is no log.`,
    `Unless it is bookkeeping that a plain read changes too, an unseen write is a question, so the verdict can't be \`valid\`. Let the test use a steady value there, or put the name in
the question under [\`ignore\`](accept-file.md#ignore) and judge that write with a [\`check\`](../guides/journeys.md#checks).`,
    '## Where a difference is dropped',
    table(
      ['id', 'a difference is dropped, because', 'what guards the verdict'],
      Object.entries(drops).map(([id, { because, guard }]) => [code(id), because, guards[guard]]),
    ),
  );
