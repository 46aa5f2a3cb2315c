// Wraps comments and Markdown at the width that Biome uses for code, since Biome leaves them as they are. It changes
// only paragraphs that have a line that is too long, and never front matter, tables, code samples, links or the inside
// of `code`.
// Try it: node scripts/wrap-prose.mjs [--check]
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';

process.chdir(path.resolve(import.meta.dirname, '..'));
const width = JSON.parse(readFileSync('biome.json', 'utf8')).formatter.lineWidth;

const bullet = /^ *(?:[-*+]|\d+\.) +/;
/** Headings, tables, quotes, HTML, directives, and columns that are aligned with spaces. */
const fixed = /^\s*(?:[#|>@]|<\/?[a-z]|Try it:|$)|\S {3,}\S/;
/** At the start of a line, these words would begin a list or another block. */
const opensBlock = /^(?:[-*+>|]|#+|\d+[.)]|[@<].*|\*\/.*)$/;

function fill(text, first, rest) {
  const words = [];
  for (const word of text.match(/(?:`[^`]*`|\[[^\]]*\]\(|\S)+/g) ?? []) {
    if (words.length > 0 && opensBlock.test(word)) words.push(`${words.pop()} ${word}`);
    else words.push(word);
  }
  const lines = [first + words[0]];
  for (const word of words.slice(1)) {
    if (lines.at(-1).length + 1 + word.length > width) lines.push(rest + word);
    else lines.push(`${lines.pop()} ${word}`);
  }
  return lines;
}

/** Wraps `lines` of prose, each of which has `prefix` before it in the file. */
function wrapParagraphs(lines, prefix) {
  const result = [];
  let fenced = false;
  for (let at = 0; at < lines.length;) {
    const line = lines[at];
    const isFence = /^\s*```/.test(line);
    if (isFence) fenced = !fenced;
    const lead = (bullet.exec(line) ?? /^ */.exec(line))[0];
    const isProse = !isFence && !fenced && !fixed.test(line) && !line.startsWith('    ');
    const indent = ' '.repeat(lead.length);
    const continues = (next) =>
      next.search(/\S/) === lead.length && !fixed.test(next) && !bullet.test(next) && !/^\s*```/.test(next);
    let end = at + 1;
    while (isProse && end < lines.length && continues(lines[end])) end += 1;
    const paragraph = lines.slice(at, end);
    if (isProse && paragraph.some((part) => prefix.length + part.length > width))
      result.push(...fill(paragraph.map((part) => part.slice(lead.length)).join(' '), prefix + lead, prefix + indent));
    else result.push(...paragraph.map((part) => (part === '' ? prefix.trimEnd() : prefix + part)));
    at = end;
  }
  return result.join('\n');
}

function wrapComments(source, marker) {
  const opened = source.replace(/^( *)\/\*\* ((?:(?!\*\/).)*) \*\/$/gm, (line, indent, text) =>
    line.length > width ? `${indent}/**\n${indent} * ${text}\n${indent} */` : line,
  );
  return opened.replace(new RegExp(`^( *(?:${marker}))(?: .*)?$(?:\\n\\1(?: .*)?$)*`, 'gm'), (block, prefix) =>
    wrapParagraphs(
      block.split('\n').map((line) => line.slice(prefix.length + 1)),
      `${prefix} `,
    ),
  );
}

function wrap(file, text) {
  if (text.startsWith('<!-- Generated')) return text;
  if (file.endsWith('.md')) {
    // Front matter is YAML, in which line breaks have a meaning.
    const [frontMatter = ''] = /^---\n.*?\n---\n/s.exec(text) ?? [];
    return frontMatter + wrapParagraphs(text.slice(frontMatter.length).split('\n'), '');
  }
  return wrapComments(text, /\.[cm]?[jt]s$/.test(file) ? '//| \\*' : '#');
}

const patterns = ['*.md', '*.ts', '*.js', '*.mjs', '*.cjs', '*.sh', '.ci/run'];
const listed = execFileSync('git', ['ls-files', '-coz', '--exclude-standard', ...patterns], { encoding: 'utf8' });
for (const file of listed.split('\0').filter(existsSync)) {
  const text = readFileSync(file, 'utf8');
  const wrapped = wrap(file, text);
  if (wrapped === text) continue;
  if (process.argv.includes('--check')) {
    console.error(`${file} has prose that is wider than ${width} columns. Run \`npm run format\`.`);
    process.exitCode = 1;
  } else writeFileSync(file, wrapped);
}
