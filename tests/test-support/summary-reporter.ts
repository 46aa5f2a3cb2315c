/**
 * Ends the output with what was skipped or repeated. If `TEST_RESULTS` names a folder, it also leaves its counts and
 * times there, for `scripts/summarize-tests.mjs`: CI runs several Vitest processes, and sums them up.
 */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import type { Reporter, TestModule } from 'vitest/node';
import { notePattern } from './notes.ts';

export class SummaryReporter implements Reporter {
  readonly #notes = new Set<string>();
  readonly #began = new Map<TestModule, number>();
  readonly #seconds = new Map<TestModule, number>();

  onUserConsoleLog({ content }: { readonly content: string }): void {
    for (const [line] of content.matchAll(notePattern)) this.#notes.add(line);
  }

  // Vitest's own duration of a file leaves out `beforeAll`, where many real runs take place.
  onTestModuleStart(file: TestModule): void {
    this.#began.set(file, performance.now());
  }

  onTestModuleEnd(file: TestModule): void {
    const now = performance.now();
    this.#seconds.set(file, (now - (this.#began.get(file) ?? now)) / 1000);
  }

  onTestRunEnd(modules: readonly TestModule[]): void {
    const notes = [...this.#notes].sort();
    for (const line of notes) console.log(line);
    const folder = process.env['TEST_RESULTS'];
    if (folder === undefined) return;
    const files = modules.map((file) => ({
      name: file.relativeModuleId,
      seconds: this.#seconds.get(file) ?? 0,
      passed: [...file.children.allTests('passed')].length,
      skipped: [...file.children.allTests('skipped')].length,
      failures: failuresOf(file),
    }));
    writeFileSync(path.join(folder, `tests-${process.pid}.json`), JSON.stringify({ files, notes }));
  }
}

/** The failed tests, and the errors outside of tests: in a hook, or while the file was loaded. */
function failuresOf(file: TestModule): readonly string[] {
  const ofTests = [...file.children.allTests('failed')].map((test) => {
    // The message abbreviates objects, and with them the reason for a run's verdict.
    const { message, diff = '' } = test.result().errors?.[0] ?? {};
    const received = stripVTControlCharacters(diff).match(/^\+ (?!Received).*/gm) ?? [];
    return [test.fullName, message, ...received].join('\n');
  });
  const others = [file, ...file.children.allSuites()].flatMap((suite) => suite.errors().map(({ message }) => message));
  return [...ofTests, ...others];
}
