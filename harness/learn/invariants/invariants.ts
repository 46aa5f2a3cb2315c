/** Asks the invariants about snapshots, and says which rows are new. */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { wordOf } from '../../../checkers/effects/index.ts';
import { brokenInWords } from '../../../core/evidence/explored/invariants.ts';
import { namesCredential } from '../../../core/secrets/index.ts';
import { messageOf } from '../../../core/util/message-of.ts';
import type { Snapshot } from '../../system/index.ts';
import { withNamesOfIds } from '../effects/index.ts';
import type { Content } from './database.ts';
import { type Invariant, refusal } from './file.ts';
import { contentOf, type Routes, shapesFor, tablesIn } from './tables.ts';
import type { Answer, Question } from './worker.ts';

/** As an observation has it. */
export interface Breakage {
  /** It has no values, since endings with the same words are one finding. */
  readonly failedCheck: string;
  readonly brokenRows: readonly string[];
}

/** Each is the values of one row, by their columns. */
type Rows = readonly string[];

export interface RowScope {
  /** Is it the row of another customer? Takes its values. */
  isOfOther?(values: string): boolean;
  /** The customer's ids, by the names under which they are shown. */
  readonly ids?: ReadonlyMap<string, string>;
}

const [rowsShown, valueLengthMax] = [5, 60];

export class Invariants {
  readonly #queries: readonly Invariant[];
  readonly #routes: Routes;
  readonly #queryMs: number;
  #child: { readonly process: ChildProcess; readonly has: Map<string, Content> } | undefined;
  /** One question at a time. */
  #turn: Promise<unknown> = Promise.resolve();
  readonly #results = new WeakMap<Snapshot, Promise<readonly Rows[]>>();
  /** The last rows of each query, and what it has read for them. */
  readonly #last = new Map<Invariant, { readonly read: readonly unknown[]; readonly rows: Rows }>();

  constructor(queries: readonly Invariant[], routes: Routes, queryMs = 10_000) {
    this.#queries = queries;
    this.#routes = routes;
    this.#queryMs = queryMs;
  }

  get count(): number {
    return this.#queries.length;
  }

  /** The invariants that have new rows, in the order of the file. Rejects with a `UsageError` if a query fails. */
  async brokenBetween(
    before: Snapshot,
    after: Snapshot,
    { isOfOther, ids = new Map() }: RowScope = {},
  ): Promise<readonly Breakage[]> {
    const now = await this.#rowsAt(after);
    if (now.every(({ length }) => length === 0)) return [];
    // A collection or a field may exist only since the first customer.
    const earlier = await this.#rowsAt(before, after);
    return this.#queries.flatMap(({ name }, at) => {
      const old = Map.groupBy(earlier[at] ?? [], String);
      const fresh = (now[at] ?? []).filter((row) => old.get(row)?.pop() === undefined && !isOfOther?.(row));
      const brokenRows = fresh.slice(0, rowsShown).map((row) => lineOf(withNamesOfIds(row, ids)));
      return fresh.length === 0 ? [] : { failedCheck: brokenInWords(name), brokenRows };
    });
  }

  /** Throws a `UsageError` unless each query runs, and the customers without faults have kept it. */
  async requireKept(before: Snapshot, after: Snapshot): Promise<void> {
    const [broken] = await this.brokenBetween(before, after);
    const query = this.#queries.find(({ name }) => broken?.failedCheck === brokenInWords(name));
    if (broken === undefined || query === undefined) return;
    const happened = `${broken.failedCheck} even without faults, by ${broken.brokenRows[0]}`;
    throw refusal(
      query.place,
      happened,
      'a query must return only the rows that are wrong; if this one is, fix that bug first',
    );
  }

  close(): void {
    this.#child?.process.kill('SIGKILL');
    this.#child = undefined;
  }

  #rowsAt(snapshot: Snapshot, shaping = snapshot): Promise<readonly Rows[]> {
    const results =
      this.#results.get(snapshot) ??
      this.#turn.then(async () => {
        const all: Rows[] = [];
        for (const query of this.#queries) all.push(await this.#rowsOf(query, snapshot, shaping));
        return all;
      });
    this.#results.set(snapshot, results);
    this.#turn = results.catch(() => undefined);
    return results;
  }

  async #rowsOf(query: Invariant, snapshot: Snapshot, shaping: Snapshot): Promise<Rows> {
    try {
      const shapes = shapesFor(query.sql, shaping, this.#routes);
      const tables = tablesIn(snapshot);
      const read = shapes.map(({ source }) => {
        const table = tables.find(({ name }) => name === source);
        return [source, table === undefined ? nothing : contentOf(table)] as const;
      });
      const last = this.#last.get(query);
      if (last?.read.length === read.length && read.every(([, content], at) => content === last.read[at]))
        return last.rows;
      const rows = await this.#ask({ sql: query.sql, shapes, contents: new Map(read) });
      this.#last.set(query, { read: read.map(([, content]) => content), rows });
      return rows;
    } catch (error) {
      throw refusal(query.place, messageOf(error), 'see docs/guides/invariants.md');
    }
  }

  async #ask({ contents, ...question }: Question): Promise<Rows> {
    this.#child ??= { process: start(), has: new Map() };
    const { process: child, has } = this.#child;
    const news = new Map([...contents].filter(([source, content]) => has.get(source) !== content));
    for (const [source, content] of news) has.set(source, content);
    child.send({ ...question, contents: news } satisfies Question);
    const ended = new AbortController();
    const signal = AbortSignal.any([ended.signal, AbortSignal.timeout(this.#queryMs)]);
    const killed = once(child, 'exit', { signal }).then(() => Promise.reject(new Error('it has ended')));
    const [answer] = (await Promise.race([once(child, 'message', { signal }), killed])
      .catch(() => {
        this.close();
        return [
          {
            error: signal.aborted
              ? `it has not ended after ${this.#queryMs / 1000} s`
              : 'it needs more than 1 GiB of memory',
          },
        ];
      })
      .finally(() => ended.abort())) as [Answer];
    if ('error' in answer) throw new Error(answer.error);
    return answer.rows.map((row) => JSON.stringify(row));
  }
}

const nothing: Content = { columns: [], numeric: [], rows: [] };

function start(): ChildProcess {
  const extension = import.meta.url.endsWith('.ts') ? 'ts' : 'js';
  // In a group of its own, so that Ctrl-C leaves it to the run, which ends in order.
  return fork(new URL(`./worker.${extension}`, import.meta.url), {
    serialization: 'advanced',
    execArgv: [],
    stdio: 'ignore',
    detached: true,
  });
}

const lineOf = (row: string): string =>
  (JSON.parse(row) as [string, string][])
    .map(
      ([column, value]) =>
        `${wordOf(column, valueLengthMax)}=${namesCredential(column) ? '***' : wordOf(value, valueLengthMax)}`,
    )
    .join(' ');
