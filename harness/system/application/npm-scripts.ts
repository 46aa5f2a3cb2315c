/**
 * Takes apart scripts of package.json that do the work of the harness too, such as `docker compose up -d && next dev`.
 * They can't run as they are, because Docker is out of reach and the ports are taken. The parts are only suggested.
 */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { entriesOf } from '../../../drivers/volumes/entries.ts';
import { wordsIn } from '../compose/services.ts';
import { scriptsIn, textOf, withScripts } from './process.ts';

const startsContainers = /\bdocker[ -]compose\b[^&;]* up\b/;
const startsServer = /\b(?:concurrently|start-server-and-test|start-test|server-test)\b/;
const ofRunner = /^(?:jest|vitest|mocha|ava|playwright|cypress|newman)$/;

/** The compose file that the scripts start with `-f`, if it is only one. */
export function composeFileOfScripts(directory: string): string | undefined {
  const calls = [...scriptsIn(directory).values()].flatMap((script) => script.match(startsContainers) ?? []);
  const names = calls.flatMap((call) => call.match(/(?<= (?:-f|--file)[ =])[\w./-]+/g) ?? []);
  const [file, other] = new Set(names.map((name) => path.normalize(name)));
  return file !== undefined && other === undefined && existsSync(path.resolve(directory, file)) ? file : undefined;
}

/** Of a command that first starts containers, only the last step. Those between wait for them, or migrate. */
export function serverIn(command: string, directory: string): string {
  const whole = withScripts(command, directory);
  const last = whole.split('&&').at(-1)?.trim() ?? '';
  return startsContainers.test(whole) && !startsContainers.test(last) ? last : command;
}

/** The test runner alone. `undefined`: the command starts nothing else, or has no runner that we know. */
export function runnerIn(argv: readonly string[], directory: string): readonly string[] | undefined {
  const whole = withScripts(argv.join(' '), directory);
  if (!startsContainers.test(whole) && !startsServer.test(whole)) return undefined;
  const scripts = scriptsIn(directory);
  const runner = whole
    .split(/&&|;/)
    // Such a tool takes commands, or names of scripts, as its arguments.
    .flatMap((step) =>
      startsServer.test(step) ? wordsIn(step).map((word) => scripts.get(word.replace(/^npm:/, '')) ?? word) : step,
    )
    .map((step) => wordsIn(step.trim().replace(/^npx /, '')))
    .findLast(([program = '']) => ofRunner.test(program));
  return runner && ['npx', ...runner];
}

function testFilesIn(folder: string): readonly string[] {
  // Runners take a path as a pattern, so one such as `[id]` would not match itself.
  const plain = entriesOf(folder).filter(({ name }) => /^\w[\w.-]*$/.test(name) && name !== 'node_modules');
  return plain.flatMap((entry) => {
    const file = path.join(folder, entry.name);
    if (entry.isDirectory()) return testFilesIn(file);
    return /[.-](?:test|spec)\.[cm]?[jt]s$/.test(entry.name) ? file : [];
  });
}

/**
 * The harness can't split a suite of Jest or Vitest, so each trial would run all of it. Unless the command chooses
 * tests itself, this gives the file with the most writing requests, to begin with.
 */
export function firstTestFileFor([, runner = '', ...rest]: readonly string[], directory: string): string | undefined {
  if (!/^(?:jest|vitest)$/.test(runner) || rest.some((word) => !/^(?:-[\w-]+|run)$/.test(word))) return undefined;
  const [best] = ['test', 'tests', '__tests__', 'e2e']
    .flatMap((name) => testFilesIn(path.join(directory, name)))
    .map((file) => ({ file, writes: textOf(file).match(/["'.](?:post|put|patch)["'(]/gi)?.length ?? 0 }))
    .filter(({ writes }) => writes > 0)
    .sort((a, b) => b.writes - a.writes);
  return best && path.relative(directory, best.file);
}
