/**
 * Histories as people, other recorders and spreadsheets write them, each with its right verdict. They are not part of
 * this project.
 */

import { closeSync, openSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { answerTo } from '../../harness/cli/check/test-support/answer.ts';
import { hasSharedData, sharedData } from '../test-support/needs.ts';
import { startHarness } from '../test-support/whole-run.ts';

const cases = path.resolve(sharedData.cases, 'check');
const index = path.join(cases, 'INDEX.tsv');
const present = hasSharedData('cases', 'check/INDEX.tsv');
const exitCodes: Readonly<Record<string, number>> = { valid: 0, invalid: 1, unknown: 2, refused: 64 };

interface Case {
  readonly file: string;
  readonly args: string;
  readonly verdicts: readonly string[];
  /**
   * Words that the output must contain. `a|b` means one of the two, `a & b` both, and `!a` that it must not contain
   * `a`. `within 15 s` says how long it may take.
   */
  readonly named: string;
}

function readCases(): readonly Case[] {
  const [, ...rows] = readFileSync(index, 'utf8').trimEnd().split('\n');
  return rows.map((row) => {
    const [file = '', args = '', verdict = '', named = ''] = row.split('\t');
    return { file, args, verdicts: verdict.split('|'), named };
  });
}

const within = /^within (\d+) s$/;

function names(output: string, wanted: string): boolean {
  const text = output.toLowerCase();
  return wanted.split(' & ').every((part) => {
    const isUnwanted = part.startsWith('!');
    const found = (isUnwanted ? part.slice(1) : part).split('|').some((word) => text.includes(word.toLowerCase()));
    return found !== isUnwanted;
  });
}

describe.runIf(present)('harness check is right about', () => {
  for (const { file, args, verdicts, named } of present ? readCases() : []) {
    // Against a hang: the test itself runs out of time.
    const seconds = within.exec(named)?.[1];
    const options = seconds === undefined ? {} : { timeout: Number(seconds) * 1000 };
    it(file, options, async () => {
      const piped = file.startsWith('< ') ? openSync(path.join(cases, file.slice(2)), 'r') : undefined;
      // Only a process has standard input, can be stopped at a time limit, and prints every kind of check.
      const needsProcess = piped !== undefined || seconds !== undefined || !args.includes('--model');
      const line = `${piped === undefined ? file : '-'} ${args}`;
      const { code, stdout, stderr } = await (needsProcess
        ? startHarness(cases, `check ${line}`, {}, piped).finished
        : answerTo(cases, line));
      if (piped !== undefined) closeSync(piped);
      expect(
        verdicts.map((verdict) => exitCodes[verdict]),
        stdout + stderr,
      ).toContain(code);
      if (named !== '-' && seconds === undefined)
        expect(names(stdout + stderr, named), `${named} in: ${stdout}${stderr}`).toBe(true);
    });
  }
});
