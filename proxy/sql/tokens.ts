/** Splits SQL without values into statements, and each into words and signs. */
import type { Dialect } from './mask.ts';

export interface Token {
  /** In upper case, and with its quotes, so that a quoted name equals no keyword. */
  readonly word: string;
  /** What it names, as the server would spell it. Absent for signs and values. */
  readonly name: string | undefined;
  /** How many brackets are open around it. */
  readonly depth: number;
}

const token = /(?:"[^"]*")+|(?:`[^`]*`)+|[a-z_\u0080-\uffff][\w$\u0080-\uffff]*|\*\/|\S/gi;
const startsName = /^[a-z_\u0080-\uffff]/i;
/** Both servers allow no longer names. */
const nameLengthMax = 64;

export interface Split {
  readonly statements: readonly (readonly Token[])[];
  /** The last statement has a body with semicolons of its own, so other statements may follow in it unseen. */
  readonly hasBody: boolean;
}

export function split(masked: string, dialect: Dialect): Split {
  const statements: Token[][] = [];
  let tokens: Token[] = [];
  let depth = 0;
  let hasBody = false;
  for (const text of masked.match(token) ?? []) {
    if (text === ';' && depth === 0 && !hasBody) {
      if (tokens.length > 0) statements.push(tokens);
      tokens = [];
    } else if (text !== '*/') {
      const word = text.toUpperCase();
      if (text === ')' && depth > 0) depth -= 1;
      hasBody ||= word === 'ATOMIC' ? ['BEGIN', 'NOT'].includes(tokens.at(-1)?.word ?? '') : opensBody(word, tokens);
      tokens.push({ word, name: nameOf(text, dialect), depth });
      if (text === '(') depth += 1;
    }
  }
  return { statements: tokens.length > 0 ? [...statements, tokens] : statements, hasBody };
}

const compounds: readonly string[] = ['IF', 'CASE', 'LOOP', 'WHILE', 'REPEAT', 'FOR'];

/** The body of a stored program, or a compound statement of MariaDB. */
const opensBody = (word: string, before: readonly Token[]): boolean =>
  before.length === 0 ? compounds.includes(word) : word === 'BEGIN' && before[0]?.word === 'CREATE';

function nameOf(text: string, dialect: Dialect): string | undefined {
  if (text.length > 2 && (text.startsWith('"') || text.startsWith('`')))
    return text.slice(1, -1).slice(0, nameLengthMax);
  if (!startsName.test(text)) return undefined;
  return (dialect.name === 'postgres' ? text.toLowerCase() : text).slice(0, nameLengthMax);
}
