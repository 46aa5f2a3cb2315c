/** The lexer: replaces the values in SQL by `?`, and comments by a space. What is left can be split into words. */

export interface Dialect {
  readonly name: 'postgres' | 'mysql';
  /** A backslash escapes the next character in every string. */
  readonly hasEscapes: boolean;
}

export const postgresDialect: Dialect = { name: 'postgres', hasEscapes: false };
export const mysqlDialect: Dialect = { name: 'mysql', hasEscapes: true };
/** With the SQL mode NO_BACKSLASH_ESCAPES. */
export const mysqlDialectWithoutEscapes: Dialect = { name: 'mysql', hasEscapes: false };

const number = String.raw`(?<![\w$\u0080-\uffff])\d[\w.]*`;
/** Where something begins that is not a word or a sign. */
const beginnings = {
  postgres: new RegExp(
    String.raw`["']|--|/\*|${number}|(?<![\w$\u0080-\uffff])(?:[EeXxBbNn]'|\$\d+|\$[\w\u0080-\uffff]*\$)`,
    'g',
  ),
  mysql: new RegExp(String.raw`["'\x60#]|--(?=\s|$)|/\*(?:M?!\d*)?|${number}|(?<![\w$])[XxBbNn]'`, 'g'),
} as const;

export function maskValues(sql: string, { name, hasEscapes }: Dialect): string {
  const beginning = beginnings[name];
  const isPostgres = name === 'postgres';
  let masked = '';
  let from = 0;
  beginning.lastIndex = 0;
  for (let found = beginning.exec(sql); found !== null; found = beginning.exec(sql)) {
    const [text] = found;
    const inside = beginning.lastIndex;
    let end = inside;
    let replacement = '?';
    if (text === (isPostgres ? '"' : '`')) {
      beginning.lastIndex = endOf(sql, text, inside);
      continue;
    }
    if (text === '"') end = endOfString(sql, text, inside, hasEscapes);
    else if (text.endsWith("'")) end = endOfString(sql, "'", inside, hasEscapes || text === "E'" || text === "e'");
    else if (text.endsWith('$')) end = endOf(sql, text, inside);
    else if (text === '--' || text === '#' || text.startsWith('/')) {
      replacement = ' ';
      // MySQL executes what stands in `/*! … */`, so only its opening is dropped.
      if (text === '/*') end = isPostgres ? endOfNestedComment(sql, inside) : endOf(sql, '*/', inside);
      else if (!text.startsWith('/')) end = endOf(sql, '\n', inside);
    }
    masked += sql.slice(from, found.index) + replacement;
    from = end;
    beginning.lastIndex = end;
  }
  return masked + sql.slice(from);
}

function endOf(sql: string, closing: string, from: number): number {
  const at = sql.indexOf(closing, from);
  return at === -1 ? sql.length : at + closing.length;
}

function endOfString(sql: string, quote: string, from: number, hasEscapes: boolean): number {
  for (let at = sql.indexOf(quote, from); at !== -1; at = sql.indexOf(quote, at + 1)) {
    let backslashes = 0;
    if (hasEscapes) while (sql[at - 1 - backslashes] === '\\') backslashes += 1;
    if (backslashes % 2 === 1) continue;
    if (sql[at + 1] !== quote) return at + 1;
    at += 1;
  }
  return sql.length;
}

function endOfNestedComment(sql: string, from: number): number {
  const mark = /\/\*|\*\//g;
  mark.lastIndex = from;
  for (let depth = 1; depth > 0;) {
    const found = mark.exec(sql);
    if (found === null) return sql.length;
    depth += found[0] === '/*' ? 1 : -1;
  }
  return mark.lastIndex;
}
