/** Runs the queries. It is a process, since only a signal can end a query of `node:sqlite` that never returns. */
import { Worker } from 'node:worker_threads';
import { messageOf } from '../../../core/util/message-of.ts';
import { type Content, openDatabase, type Shape } from './database.ts';

export interface Question {
  readonly sql: string;
  readonly shapes: readonly Shape[];
  /** Those that have changed since the last question. */
  readonly contents: ReadonlyMap<string, Content>;
}

export type Answer =
  { readonly rows: readonly (readonly (readonly [string, string])[])[] } | { readonly error: string };

const [rowsMax, bytesMax, valueLengthMax] = [10_000, 2 ** 30, 1000];
const known = new Map<string, Content>();

function answer({ sql, shapes, contents }: Question): Answer {
  for (const [source, content] of contents) known.set(source, content);
  using database = openDatabase(shapes, known);
  const query = database.prepare(sql, { readBigInts: true, returnArrays: true });
  const names = query.columns().map(({ name }) => name);
  const rows = (query.iterate() as unknown as IteratorObject<unknown[]>)
    .take(rowsMax + 1)
    .map((values) => names.map((name, at) => [name, String(values[at]).slice(0, valueLengthMax)] as const))
    .toArray();
  return rows.length > rowsMax ? { error: `it returns more than ${rowsMax} rows` } : { rows };
}

// During a query, this thread is all that still runs. The harness may have been killed meanwhile.
const mustEnd = `process.ppid !== ${process.ppid} || process.memoryUsage.rss() > ${bytesMax}`;
const watch = `setInterval(() => (${mustEnd}) && process.kill(process.pid, 'SIGKILL'), 100)`;
new Worker(watch, { eval: true }).unref();

process.on('message', (question: Question) => {
  try {
    process.send?.(answer(question));
  } catch (error) {
    process.send?.({ error: messageOf(error) } satisfies Answer);
  }
});
