/** Reads `invariants.sql`, and refuses what is wrong with it before any system starts. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { messageOf } from '../../../core/util/message-of.ts';
import { readUserFile } from '../../../core/util/user-file.ts';
import { UsageError } from '../../config/index.ts';

export interface Invariant {
  /** Its comment, without a full stop. */
  readonly name: string;
  readonly sql: string;
  /** As `invariants.sql:7`. */
  readonly place: string;
}

export const findInvariants = (folders: readonly string[]): string | undefined =>
  folders.map((folder) => path.relative('.', path.join(folder, 'invariants.sql'))).find((file) => existsSync(file));

export const refusal = (place: string, happened: string, advice: string): UsageError =>
  new UsageError({ code: 'config-file-unreadable', happened: `${place}: ${happened}`, advice });

/** A comment, a quoted text or name, the end of a query, or anything else up to a space. */
const token = /--.*|\/\*[\s\S]*?\*\/|'[^']*'|"[^"]*"|`[^`]*`|;|[^\s;'"`/-]+|\S/g;

export function readInvariants(file: string): readonly Invariant[] {
  const text = readUserFile(file, 'sql');
  const queries: Invariant[] = [];
  let comments: string[] = [];
  let [from, commentEnd] = [-1, 0];
  const end = (to: number): void => {
    if (from === -1) return;
    const place = `${file}:${text.slice(0, from).split('\n').length}`;
    const name = comments.join(' ').replace(/\s+/g, ' ').trim().replace(/\.$/, '');
    queries.push(checked({ name: name || `the query at ${place}`, sql: text.slice(from, to), place }));
    [from, comments] = [-1, []];
  };
  for (const { 0: found, index } of text.matchAll(token)) {
    if (found === ';') end(index);
    else if (from !== -1) continue;
    else if (!/^(?:--|\/\*)/.test(found)) from = index;
    else {
      // A comment above an empty line is a heading, and one behind a query is about that.
      if (/\n\s*\n/.test(text.slice(commentEnd, index))) comments = [];
      if (/(?:^|\n)\s*$/.test(text.slice(Math.max(0, index - 200), index)))
        comments.push(found.replace(/^--+|^\/\*+|\*+\/$/g, ''));
      commentEnd = index + found.length;
    }
  }
  end(text.length);
  if (queries.length === 0)
    throw refusal(file, 'it has no query', 'write a SELECT that must return no row, or delete the file');
  return queries;
}

/** Its tables are known only once the system runs. */
function checked(query: Invariant): Invariant {
  const { sql, place } = query;
  if (!/^(?:select|with)\b/i.test(sql))
    throw refusal(place, `an invariant only reads, but this begins with ${sql.split(/\s/, 1)}`, 'write a SELECT');
  const database = new DatabaseSync(':memory:');
  try {
    database.prepare(sql);
  } catch (error) {
    if (/syntax error|unrecognized token|incomplete input/.test(messageOf(error)))
      throw refusal(place, messageOf(error), "write it in SQLite's dialect, and end each query with a semicolon");
  } finally {
    database.close();
  }
  return query;
}
