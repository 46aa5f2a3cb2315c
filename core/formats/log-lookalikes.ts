/**
 * Tells a damaged operation from the other lines of a Jepsen log. The reader skips other lines. If it also skipped an
 * operation with a misspelt column, it would judge another history than the recorded one.
 */

/** The columns of an operation come early in its line. */
const sampleCharacters = 1000;

const typeWord = /^:?(?:invoke|ok|fail|info)$/i;
const beforeMessage = /^(?:-|jepsen\.[\w.-]+:?)$/;
const isKeyword = (word: string): boolean => word.startsWith(':');

/** For a line that isn't a proper operation. `functions`: those of the operations before it. */
export function resemblesOperation(line: string, functions: ReadonlySet<unknown>): boolean {
  // Words and the white space between them take turns. Maps and lists in reports and messages have the same keywords as
  // operations.
  const [beforeMaps = ''] = line.slice(0, sampleCharacters).split(/(?:^|\s)(?:[[(#]*\{|[[(]+:)/, 1);
  const parts = beforeMaps.trim().split(/(\s+)/);
  const isOfOperationLogger = /\bjepsen\.(?:util|print)\b/.test(beforeMaps);
  const isFunction = (word: string): boolean => isKeyword(word) && functions.has(word.slice(1));
  for (let at = 0; at + 2 < parts.length; at += 2) {
    const [client = '', gap = '', type = '', , f = ''] = parts.slice(at, at + 5);
    if (client === ':nemesis') return false;
    const before = parts[at - 2];
    const isNumber = /^\d+$/.test(client);
    const isType = typeWord.test(type);
    const hasTab = gap.includes('\t');
    const beginsMessage = before === undefined || beforeMessage.test(before);
    // A map that is printed over several lines has pairs such as `:f :read`.
    if (client === ':type' || type === ':type' || type === ':f') return false;
    // Other messages name functions too: `Sending :invoke :read to n1`.
    const mayBeOperation = hasTab || (beginsMessage && (isNumber || before === undefined || isOfOperationLogger));
    if (mayBeOperation && isFunction(f) && !isFunction(type) && (isKeyword(type) || isType)) return true;
    if (hasTab && (isKeyword(type) ? isNumber || isType : isNumber && beginsMessage && (isKeyword(f) || isType)))
      return true;
    if (beginsMessage && isNumber && (isKeyword(type) ? isKeyword(f) || isType : isType && isKeyword(f))) return true;
  }
  return false;
}

const beginningOfType = String.raw`:(?:i|in|inv|invo|invok|inf|o|f|fa|fai|(?:invoke|ok|fail|info)(?:\s+:?)?)?`;
const endsInType = new RegExp(String.raw`(?:(?:^|\s)\d+\s+|\t)${beginningOfType}$`);

/** Does this line end before the function of an operation? `sample`: the line of an earlier operation. */
export function endsBeforeFunction(line: string, sample: string): boolean {
  if (line.length > sampleCharacters) return false;
  const shapeOf = (text: string): string => text.replace(/\d+/g, '0').replace(/\s+/g, ' ');
  return endsInType.test(line) || shapeOf(sample.slice(0, sampleCharacters)).startsWith(shapeOf(line));
}
