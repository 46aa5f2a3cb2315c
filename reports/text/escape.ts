/**
 * Shows users' text as text. Values of a history, names of files, logs and responses of nodes can contain characters
 * that clear a terminal, hide or reorder what a person reads, or lines that a CI system executes as commands. They are
 * written as JSON escapes: `\u001b`.
 *
 * `harness/cli/terminal.ts` passes everything that the command prints through `escapeOutput`, so the code that makes
 * the text needn't care. JSON stays the same JSON, because there too an escape stands for the character itself.
 */

/**
 * What the harness itself prints for terminals and CI systems to act on: a colour, or the beginning of a GitHub
 * command.
 */
type OwnSequence = '::' | `\u001b[${number}m`;

const ownSequence = /^(?:::|\u001b\[\d+m)/;

/**
 * Marks a sequence as our own. A history can contain the same sequences, but it can't contain this number, because each
 * process draws a new one. The mark is itself a colour code, and one that terminals ignore, so text that was never
 * escaped is still readable.
 *
 * Node.js seeds `Math.random` from the system, and no history can learn from it. To load `node:crypto` would delay
 * every command.
 */
const ownMark = `\u001b[${1e8 + Math.floor(Math.random() * 9e8)}m`;

/**
 * Control characters, characters without a width or that change the direction of text, line separators, and halves of
 * characters.
 */
const unseenClasses = String.raw`[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}]`;
/** It is made when a text has more than ASCII, because that takes a fifth of the time of `harness --help`. */
let anyUnseen: RegExp | undefined;

function unseenIn(text: string): RegExp {
  if (!/[^\n -~]/.test(text)) return /\n/g;
  anyUnseen ??= new RegExp(unseenClasses, 'gu');
  return anyUnseen;
}

/** Makes `escapeOutput` leave this sequence as it is. */
export function letThrough(sequence: OwnSequence): string {
  return ownMark + sequence;
}

/** Escapes text that leaves the process for a terminal or a log, except for sequences marked by `letThrough`. */
export function escapeOutput(text: string): string {
  const [first = '', ...marked] = text.split(ownMark);
  const rest = marked.map((part) => {
    const own = ownSequence.exec(part)?.[0] ?? '';
    return own + escapeCommands(escapeUnseen(part.slice(own.length)));
  });
  return escapeCommands(escapeUnseen(first)) + rest.join('');
}

/** Escapes all characters that a reader can't see, except for line breaks and tabs. */
export function escapeUnseen(text: string): string {
  return text.replace(unseenIn(text), (character) =>
    character === '\n' || character === '\t' ? character : escapeCharacter(character),
  );
}

/** Like `escapeUnseen`, for text that must stay on one line. */
export function escapeLine(text: string): string {
  return text.replace(unseenIn(text), escapeCharacter);
}

/**
 * Breaks up commands to CI systems. GitHub Actions obeys lines that begin with `::`, also after spaces. `##[`, `##vso[`
 * and `##teamcity[` are commands anywhere in a line. The text must not contain other line breaks than `\n`.
 */
function escapeCommands(text: string): string {
  return text.replace(/^([^\S\n]*):(?=:)/gm, '$1\\u003a').replace(/##(?=\w*\[)/g, '#\\u0023');
}

/** JSON has only escapes of four digits, so a character beyond U+FFFF needs two. */
function escapeCharacter(character: string): string {
  const units = character.split('').map((unit) => unit.charCodeAt(0));
  return units.map((unit) => `\\u${unit.toString(16).padStart(4, '0')}`).join('');
}
