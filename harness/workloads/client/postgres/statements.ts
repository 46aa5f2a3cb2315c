/**
 * What the text of a statement tells about its effects. Where the text leaves a doubt, the answer is the careful one.
 */

const leadingComments = /^(?:\s|--[^\n\r]*[\n\r]|\/\*(?:(?!\/\*)[\s\S])*?\*\/)+/;

/** These happen as a whole or not at all. `CALL` and `DO` may commit what they did before their error. */
const atomic = /^(?:select|insert|update|delete|merge|with|values|table|truncate)\b/i;

/** A second statement may fail after the first was committed. */
const secondStatement = /;\s*\S/;

export function isAtomic(text: string): boolean {
  return atomic.test(text.replace(leadingComments, '')) && !secondStatement.test(text);
}

/** `ROLLBACK TO` only goes back to a savepoint. */
const ending = /^(?:commit|end|abort|prepare\s+transaction|rollback(?!\s+(?:(?:work|transaction)\s+)?to\b))\b/i;

export function mayEndTransaction(text: string): boolean {
  const statement = text.replace(leadingComments, '');
  // Comments within comments are left over, and anything may follow them.
  return ending.test(statement) || statement.startsWith('/*') || secondStatement.test(text);
}
