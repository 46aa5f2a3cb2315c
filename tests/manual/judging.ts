/** The pages on workloads, checkers and models. */
import type { Checker } from '../../checkers/checker.ts';
import { implies, levels, promises } from '../../checkers/isolation/levels.ts';
import { type Model, models } from '../../checkers/models/index.ts';
import { goldenByChecker } from '../../checkers/test-support/golden/index.ts';
import { transactionModels } from '../../harness/commands/check/settings.ts';
import { formatDuration } from '../../harness/config/index.ts';
import { registry } from '../../harness/registry.ts';
import type { Workload } from '../../harness/workloads/kinds/index.ts';
import { code, codes, link, paragraphs, prose, table } from './markdown.ts';

const { workloads, checkers } = registry;

const registers = { read: '→ a number, or `null`', write: 'a number', cas: '`[expected, new]` → `false` if refused' };
const transactions = {
  txn: 'the steps of a [transaction](../guides/check-history.md#transactions) → the same steps, with what they read',
};
const orders = {
  'place-order': '`{ orderKey, customer, amountCents, items, wait }` → `{ orderId, status, amountCents }`',
  'read-order': '→ the order whose id is `key`, as from `place-order`',
  'cancel-order': '`{ orderId, cancelKey }` → `{ orderId, status }`',
  'read-stock': '→ `{ sku, initial, available, reserved, sold }` of the SKU `key`',
};

/** The values of operations have no types in the source, so they are described here. */
const shapes: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  orders,
  stock: orders,
  registers,
  'unique-registers': registers,
  bank: {
    transfer: '`{ from, to, amount }`',
    read: '→ the balances, as `{ 0: 100, … }` or as rows `{ id, balance }`; `setup` gets the first ones as `initial`',
  },
  set: { add: 'a number', read: '→ a list' },
  counter: { add: 'a number above zero', read: '→ a number' },
  queue: { enqueue: 'a number', dequeue: '→ what came out, or `null` if the queue is empty' },
  log: {
    append: "a number → its offset, or `null` if the client doesn't learn it",
    poll: '`{ from }` → `[[offset, value], …]`; empty only if nothing is there, or if the target says `readsMayLag`',
  },
  lock: { acquire: '→ a fencing token, or `null` if the lock has none', use: 'the token', release: 'the token' },
  'unique-ids': { generate: '→ an id' },
  append: transactions,
  wr: transactions,
};

function workloadSection({ name, description, functions, defaults, checkers: judges, needsBooks }: Workload): string {
  const operations = Object.entries(functions).map(([f, { dispensable }]) => {
    const shape = shapes[name]?.[f];
    if (shape === undefined) throw new Error(`add the operation ${f} of ${name} to \`shapes\` in this file`);
    return [code(f) + (dispensable ? ' (optional)' : ''), shape];
  });
  return paragraphs(
    `## ${name}`,
    prose(description) +
      (needsBooks ? ' Its checkers need the final state, so the target must have `finalReads`.' : ''),
    table(['operation', '`value` → result'], operations),
    [
      `- Checkers: ${judges.map((checker) => link(checker, 'checkers.md')).join(', ')}`,
      `- Defaults: ${codes([`--rate ${defaults.ratePerSecond}`, `--concurrency ${defaults.concurrency}`, `--op-deadline ${formatDuration(defaults.opDeadlineMs)}`])}`,
    ].join('\n'),
  );
}

export function workloadsPage(): string {
  return paragraphs(
    '# Workloads',
    'A workload says which operations the clients of `harness test` perform, and which checkers judge them. The target says how your system performs each operation, which has an argument `value` and, where there are several objects, a `key`. `--workload` takes a name from this page, or that of a [journey](api.md#definejourney) or [workload](api.md#defineworkload) of your own.',
    workloads.map(({ name }) => link(name)).join(' · '),
    ...workloads.map(workloadSection),
  );
}

/** What the checker says about the golden evidence that breaks this rule. */
async function exampleOf(checker: Checker, clause: string): Promise<string> {
  const broken = goldenByChecker[checker.name]?.clauses[clause]?.broken;
  const result = broken && (await checker.check(broken, { timeMs: Infinity, memoryBytes: Infinity }));
  const found = result?.evidence.find(({ data }) => data?.['clause'] === clause);
  if (found === undefined) throw new Error(`no golden evidence breaks the rule ${clause} of ${checker.name}`);
  return prose(found.summary);
}

async function checkerSection(checker: Checker): Promise<string> {
  const { name, question, clauses = [], subject } = checker;
  const judged = workloads.filter((one) => one.checkers.includes(name)).map((one) => link(one.name, 'workloads.md'));
  return paragraphs(
    `## ${name}`,
    prose(question),
    subject === 'run' && 'This checker is about the run itself. It alone never makes a run `valid`.',
    judged.length > 0 && `Workloads: ${judged.length === workloads.length ? 'all' : judged.join(', ')}.`,
    table(
      ['rule', 'example of a violation'],
      await Promise.all(clauses.map(async (clause) => [code(clause), await exampleOf(checker, clause)])),
    ),
  );
}

export async function checkersPage(): Promise<string> {
  return paragraphs(
    '# Checkers',
    "A checker answers one question about a run with `valid`, `invalid` or `unknown`. A violation names the *rule* that it breaks, as `clause` in `verdict.json`. The examples are the checkers' own messages for small test histories. `linearizable` and `isolation` judge by a [model or level](models.md) instead of rules.",
    table(
      ['checker', 'question'],
      checkers.map(({ name, question }) => [link(name), prose(question)]),
    ),
    ...(await Promise.all(checkers.map(checkerSection))),
  );
}

export function modelsPage(): string {
  const isolation = levels.map((level) => {
    const weaker = levels.filter((other) => other !== level && implies(level, other));
    const next = weaker.filter((one) => !weaker.some((other) => other !== one && implies(other, one)));
    return [code(level), promises[level], codes(next)];
  });
  return paragraphs(
    '# Models',
    'A model says how an object behaves if its operations run one at a time. `harness check` decides whether a concurrent history is linearizable with respect to it:',
    '    npx harness check history.jsonl --model cas-register --initial 0',
    table(
      ['`--model`', 'object', 'operations', 'begins as', '`--initial` takes'],
      (Object.values(models) as readonly Model<unknown>[]).map((model) => [
        code(model.name),
        prose(model.description.replace(`: ${model.functions.join(', ')}`, '')),
        codes(model.functions),
        code(model.describeState(model.init(undefined))),
        prose(model.initially?.form ?? 'any value'),
      ]),
    ),
    '## Isolation levels',
    `The models of transactions (${codes(transactionModels)}) are checked against the level that the database promises.`,
    table(['`--isolation`', 'promise', 'includes'], isolation),
  );
}
