/**
 * The docs, as far as a machine can hold them to the product: each command is one that `harness` takes, and each link
 * leads somewhere.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { commandsIn } from '../test-support/commands-in-docs.ts';
import { isPlaceholder, listCommandsAndFlags, rehearse, writeExampleFiles } from '../test-support/rehearsal.ts';
import { runHarness, temporaryDirectory } from '../test-support/whole-run.ts';

const root = path.resolve(import.meta.dirname, '../..');
const pages = [
  ...readdirSync(root),
  ...['docs', 'examples', 'skills'].flatMap((folder) =>
    readdirSync(path.join(root, folder), { recursive: true, encoding: 'utf8' }).map((name) => path.join(folder, name)),
  ),
].filter((name) => name.endsWith('.md') && !name.includes('/installed/'));
const textOf = (page: string): string => readFileSync(path.join(root, page), 'utf8');

const shown = pages
  .filter((page) => !textOf(page).startsWith('<!-- Generated'))
  .flatMap((page) => commandsIn(page, textOf(page)))
  .map((command) => ({ ...command, line: command.words.join(' ') }));
type Shown = (typeof shown)[number];
const commands = shown.filter(({ isFragment }) => !isFragment);
const fragments = shown.filter(({ isFragment }) => isFragment);

/** Prose may name a command without what it needs: `harness replay`. */
const isOnlyNamed = (words: readonly string[]): boolean => words.length === 1 && /^[a-z]+$/.test(words[0] ?? '');
const quick = ['list', 'check', 'completion', 'init', 'recover', '--version'];
const needArguments = ['list', 'check'];
const runnable = [...new Map(commands.filter(isQuick).map((command) => [command.line, command])).values()];

const stage = temporaryDirectory();
const before = process.cwd();
let known: Awaited<ReturnType<typeof listCommandsAndFlags>>;
beforeAll(async () => {
  process.chdir(stage.path);
  await writeExampleFiles(stage.path);
  known = await listCommandsAndFlags(stage.path);
});
afterAll(() => {
  process.chdir(before);
  stage.remove();
});

/** Commands that end at once and change nothing outside their directory. */
function isQuick({ words }: Shown): boolean {
  return (
    !words.some(isPlaceholder) &&
    !words.includes('kubernetes') &&
    // With a customer's command, even a dry run starts the system.
    !words.includes('--') &&
    !(isOnlyNamed(words) && needArguments.includes(words[0] ?? '')) &&
    (quick.includes(words[0] ?? '') || words.includes('--help') || words.includes('--dry-run'))
  );
}

describe('the commands in the docs', () => {
  it('are found', () => {
    expect(pages).toEqual(
      expect.arrayContaining(['README.md', 'docs/guides/ci.md', 'examples/lagging-store/README.md']),
    );
    expect(commands.length).toBeGreaterThan(50);
    expect(fragments.length).toBeGreaterThan(20);
    expect(runnable.length).toBeGreaterThan(5);
  });

  it.each(commands)('can be typed: $place: harness $line', async ({ words }) => {
    if (isOnlyNamed(words)) expect(known.commands).toContain(words[0]);
    else await rehearse(words, stage.path);
  });

  it('may negate only switches', () => {
    expect(known.flags).toContain('--no-lines');
    expect(known.flags).not.toContain('--no-horizon');
  });

  it.each(fragments)('have flags that exist: $place: $line', async ({ words }) => {
    const flags = words.filter((word) => word.startsWith('--')).map((word) => word.split('=')[0]);
    expect(known.flags).toEqual(expect.arrayContaining(flags));
    const namesSomething =
      words.length > 1 && ['--nemesis', '--bug', '--workload', '--checkers'].includes(words[0] ?? '');
    if (!namesSomething) return;
    const ofTheExample = ['test', '--target', './target.ts', '--workload', 'registers', ...words];
    await rehearse(['test', ...words], stage.path).catch(() => rehearse(ofTheExample, stage.path));
  });

  it.each(runnable)('do something: $place: harness $line', async ({ words }) => {
    // It never writes over a file.
    if (words[0] === 'init') rmSync(path.join(stage.path, 'target.ts'));
    const { code, stderr } = await runHarness(stage.path, words.join(' '));
    expect([0, 1, 2], stderr).toContain(code);
  });
});

describe('the links in the docs', () => {
  it.each(pages)('%s has none that lead nowhere', (page) => {
    const links = [...textOf(page).matchAll(/\]\((?!https?:)([^)\s]+)\)/g)].map(([, link = '']) => link);
    expect(links.filter((link) => !leadsSomewhere(page, link))).toEqual([]);
  });

  it('reach every page of the manual from its index', () => {
    const manual = pages.filter((page) => /^docs\/(?!README)/.test(page));
    const index = textOf('docs/README.md');
    expect(manual.filter((page) => !index.includes(`](${path.relative('docs', page)})`))).toEqual([]);
  });

  it('lead somewhere from messages, comments and templates too', () => {
    const mention = String.raw`docs/[a-zA-Z0-9/_-]+\.md(#[a-z0-9_-]+)?`;
    const search = ['grep', '--no-index', '--exclude-standard', '--no-color', '-InoE', mention, '--', ':!*.md'];
    const mentions = execFileSync('git', search, { cwd: root, encoding: 'utf8' }).trim().split('\n');
    expect(mentions.length).toBeGreaterThan(20);
    expect(mentions.filter((found) => !leadsSomewhere('README.md', found.split(':').at(-1) ?? ''))).toEqual([]);
  });
});

it('gives the skill the front matter that an agent needs to load it', () => {
  const [, frontMatter = ''] = /^---\n(.*?)\n---\n/s.exec(textOf('skills/seamproof/SKILL.md')) ?? [];
  expect(parse(frontMatter)).toEqual({ name: 'seamproof', description: expect.stringContaining('harness test') });
});

function leadsSomewhere(page: string, link: string): boolean {
  const [file = '', heading] = link.split('#');
  const target = file === '' ? page : path.join(path.dirname(page), file);
  if (!existsSync(path.join(root, target))) return false;
  return heading === undefined || headingsOf(target).includes(heading);
}

/** As the anchors that code hosts make of them. A repeated heading gets `-1`, `-2` and so on. */
function headingsOf(page: string): readonly string[] {
  const prose = textOf(page).replaceAll(/^```.*?^```/gms, '');
  const anchors = [...prose.matchAll(/^#+ (.*)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  );
  const seen = new Map<string, number>();
  return anchors.map((anchor) => {
    const earlier = seen.get(anchor) ?? 0;
    seen.set(anchor, earlier + 1);
    return earlier === 0 ? anchor : `${anchor}-${earlier}`;
  });
}
