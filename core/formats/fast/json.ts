/** Reads an entry of JSON whose fields have their usual names and simple values. */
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
} from './characters.ts';
import type { FastFields } from './fields.ts';
import type { FastScanner } from './text.ts';

const deepest = 20;

/** False: the entry needs the slow path. */
export function readJsonFast(text: FastScanner, fields: FastFields): boolean {
  if (!text.take(OPEN_BRACE)) return false;
  do {
    text.skipSpaces();
    if (text.next !== QUOTE) return false;
    const name = text.quoted();
    if (!text.take(COLON)) return false;
    text.skipSpaces();
    const value = readValue(text, 0);
    if (value === undefined || !fields.set(name, value)) return false;
  } while (text.take(COMMA));
  return text.take(CLOSE_BRACE);
}

/** `undefined`: the value needs the slow path. */
function readValue(text: FastScanner, depth: number): unknown {
  const { next } = text;
  if (isDigit(next) || next === MINUS) return text.number();
  if (next === QUOTE) return text.quoted();
  if (next === OPEN_BRACKET && depth < deepest) return readList(text, depth + 1);
  switch (text.name()) {
    case 'null':
      return null;
    case 'true':
      return true;
    case 'false':
      return false;
    default:
      return text.giveUp();
  }
}

function readList(text: FastScanner, depth: number): unknown {
  text.take(OPEN_BRACKET);
  if (text.take(CLOSE_BRACKET)) return [];
  const first = readValue(text, depth);
  if (text.take(CLOSE_BRACKET)) return [first];
  if (!text.take(COMMA)) return text.giveUp();
  text.skipSpaces();
  const second = readValue(text, depth);
  // Unlike a list that grows, a list that is written like this takes no more memory than it needs.
  if (text.take(CLOSE_BRACKET)) return [first, second];
  const values = [first, second];
  while (text.take(COMMA)) {
    text.skipSpaces();
    values.push(readValue(text, depth));
  }
  return text.take(CLOSE_BRACKET) ? values.slice() : text.giveUp();
}
