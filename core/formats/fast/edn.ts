/** Reads an entry of EDN whose fields have their usual names and simple values. */
import {
  CLOSE_BRACE,
  CLOSE_BRACKET,
  COLON,
  COMMA,
  isDigit,
  MINUS,
  OPEN_BRACE,
  OPEN_BRACKET,
  QUOTE,
  SPACE,
} from './characters.ts';
import type { FastFields } from './fields.ts';
import type { FastScanner } from './text.ts';

const deepest = 20;

/** False: the entry needs the slow path. */
export function readEdnFast(text: FastScanner, fields: FastFields): boolean {
  if (!text.take(OPEN_BRACE)) return false;
  do {
    if (!text.take(COLON)) return false;
    const name = text.name();
    if (!text.take(SPACE)) return false;
    const value = readFormFast(text);
    // The full parser ignores this field in EDN.
    if (value === undefined || name === 'intended' || !fields.set(name, value)) return false;
  } while (nextForm(text));
  return text.take(CLOSE_BRACE);
}

/** True if another form comes after a comma or a space. */
function nextForm(text: FastScanner): boolean {
  const hasComma = text.take(COMMA);
  const hasSpace = text.take(SPACE);
  return hasComma || hasSpace;
}

/** `undefined`: the form needs the slow path. A keyword becomes its name. */
export function readFormFast(text: FastScanner, depth = 0): unknown {
  const { next } = text;
  if (isDigit(next) || next === MINUS) return text.number();
  if (text.take(COLON)) return text.name();
  if (next === QUOTE) return text.quoted();
  if (next === OPEN_BRACKET && depth < deepest) return readVector(text, depth + 1);
  switch (text.name()) {
    case 'nil':
      return null;
    case 'true':
      return true;
    case 'false':
      return false;
    default:
      return text.giveUp();
  }
}

function readVector(text: FastScanner, depth: number): unknown {
  text.take(OPEN_BRACKET);
  if (text.take(CLOSE_BRACKET)) return [];
  const first = readFormFast(text, depth);
  if (text.take(CLOSE_BRACKET)) return [first];
  if (!nextForm(text)) return text.giveUp();
  const second = readFormFast(text, depth);
  // Unlike a list that grows, a list that is written like this takes no more memory than it needs.
  if (text.take(CLOSE_BRACKET)) return [first, second];
  const values = [first, second];
  while (nextForm(text)) values.push(readFormFast(text, depth));
  return text.take(CLOSE_BRACKET) ? values.slice() : text.giveUp();
}
