// For action.yml: splits its argument into words as a POSIX shell does, and prints each with a NUL after it. Quotes,
// backslashes and comments have their meaning. Nothing is expanded or run, and a line break only separates words.

/** In this order: continued line, blanks, escaped character, 'text', "text", plain character. */
const part = /(\\\r?\n)|([ \t\r\n]+)|\\([\s\S])|'([^']*)'|"((?:[^"\\]|\\[\s\S])*)"|([^'"])/y;

function wordsOf(line) {
  const words = [];
  let isInWord = false;
  for (let at = 0; at < line.length; at = part.lastIndex) {
    if (!isInWord && line[at] === '#') at = `${line}\n`.indexOf('\n', at);
    if (at === line.length) break;
    part.lastIndex = at;
    const found = part.exec(line);
    if (found === null) refuse(`the quote ${line[at]} in the action's flags is never closed; add the second one`);
    const [, continued, blanks, escaped, single, double, plain] = found;
    if (continued !== undefined) continue;
    if (blanks === undefined) {
      const text = escaped ?? single ?? plain ?? double.replace(/\\(?:\n|([$`"\\]))/g, '$1');
      words.push(isInWord ? words.pop() + text : text);
    }
    isInWord = blanks === undefined;
  }
  return words;
}

function refuse(reason) {
  process.stderr.write(`harness: ${reason}\n`);
  // The exit code of the command for a mistake in its flags.
  process.exit(64);
}

for (const word of wordsOf(process.argv[2] ?? '')) process.stdout.write(`${word}\0`);
