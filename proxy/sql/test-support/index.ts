import type { Reading } from '../../messages/test-support/conversation.ts';

/** One line for each request, as its record would have it. Transactions are numbered from 1. */
export function linesOf({ requests }: Reading): readonly string[] {
  const transactions = [
    ...new Set(requests.flatMap(({ head, answer }) => answer?.transaction ?? head.transaction ?? [])),
  ];
  return requests.map(({ head, answer }) => {
    const { name, purpose, effect, transaction, problem } = { ...head, ...answer };
    const within = transaction === undefined ? [] : [`in ${transactions.indexOf(transaction) + 1}`];
    return `${name}: ${[purpose, effect, ...within, problem ?? []].flat().join(', ')}`;
  });
}
