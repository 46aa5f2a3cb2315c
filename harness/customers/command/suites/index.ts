/** Makes each test of a suite a journey. A further runner is a file here, and a word in `runners`. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { defined } from '../../../../core/util/defined.ts';
import { messageOf } from '../../../../core/util/message-of.ts';
import { UsageError } from '../../../config/index.ts';
import type { JourneySource } from '../../source.ts';
import { inViewOf, type Listing } from './in-run.ts';
import { playwright } from './playwright.ts';
import { pytest } from './pytest.ts';
import type { ListedTest, Program, TestRunner } from './runner.ts';
import { type Naming, whatNames } from './whole.ts';

const runners: readonly TestRunner[] = [playwright, pytest];

export interface Command extends Program, Pick<JourneySource, 'suite'> {
  /** Of its journey. */
  readonly name: string;
  /** It is left out if it writes nothing. */
  readonly isOfSuite?: true;
  /** Absent: it may run several tests. */
  readonly isOneTest?: true;
  readonly notice?: string;
}

const placeholder = '{test}';
/** Each runs once before the first trial. */
const testsMax = 1000;
const nameLengthMax = 60;

export async function commandsIn(
  argv: readonly string[],
  {
    test = [],
    listing = { folders: [process.cwd()], unfenced: undefined },
    ...naming
  }: { readonly test?: readonly string[] | undefined } & Naming & { readonly listing?: Listing },
  known = runners,
): Promise<readonly Command[]> {
  const script = argv.find((word) => /^[\w./-]+\.\w{1,3}$/.test(word)) ?? argv[0] ?? '';
  const whole: Command = { name: path.parse(script).name.replace(/[^\w-]/g, '-') || 'command', argv };
  if (test.length > 0) return named([...new Set(test)].map((title) => testNamed(title, argv)));
  const runner = known.find((one) => one.runs(argv));
  if (runner === undefined) return [whole];
  const folder = mkdtempSync(path.join(tmpdir(), 'seamproof-suite-'));
  const remove = (): void => rmSync(folder, { recursive: true, force: true });
  process.once('exit', remove);
  const tests = await inViewOf(listing, folder, (enter) => runner.list(argv, folder, enter)).catch(messageOf);
  process.off('exit', remove);
  remove();
  const asWhole = (why: string): readonly Command[] => [
    { ...whole, notice: `all tests are one journey, since ${why}` },
  ];
  if (typeof tests === 'string') return asWhole(`the command has not listed them (${tests}); --test can name them`);
  if (tests.length > testsMax)
    return asWhole(`there are ${tests.length}; if the command chooses at most ${testsMax}, each is a journey`);
  const commands = named(tests);
  const [first = whole, second] = commands;
  if (second === undefined)
    return [
      {
        ...whole,
        argv: first.argv,
        ...defined({ variables: first.variables, setUp: first.setUp, isOneTest: first.isOneTest }),
      },
    ];
  const names = commands.map(({ name }) => name);
  // As with `test_pay` in test_pay.py. The name then means that test.
  const name = names.includes(whole.name) ? `${whole.name}-suite` : whole.name;
  const namer = whatNames([name], naming);
  // The command that repeats a trial of the whole suite goes on working.
  if (namer === '--only') return [{ ...whole, name }];
  const mayBeWhole = whatNames(names, naming) === undefined;
  if (namer !== undefined && mayBeWhole) return asWhole(`${namer} names ${name}`).map((one) => ({ ...one, name }));
  return commands.map((one) => ({ ...one, suite: { name, mayBeWhole } }));
}

function testNamed(title: string, argv: readonly string[]): ListedTest {
  if (
    !argv.some((word) => word.includes('SEAMPROOF_TEST') || word.includes(placeholder)) &&
    !/\.\w+$/.test(argv[0] ?? '')
  )
    throw new UsageError({
      code: 'conflicting-settings',
      happened: `the command doesn't use the name that --test gives`,
      advice: `put ${placeholder} where it belongs: harness explore --test checkout --test refund -- npx jest -t ${placeholder}`,
    });
  return {
    title,
    place: '',
    argv: argv.map((word) => word.replaceAll(placeholder, () => title)),
    variables: { SEAMPROOF_TEST: title },
  };
}

const slugOf = (text: string): string =>
  text.normalize('NFKD').replace(/\p{M}/gu, '').match(/\w+/g)?.join('-').slice(0, nameLengthMax) ?? 'test';

/** By their titles. Equal ones get their place too, and then a number. */
export function named(tests: readonly ListedTest[]): readonly Command[] {
  const isShared = (title: string): boolean => tests.filter((one) => slugOf(one.title) === slugOf(title)).length > 1;
  const names = tests.map(({ title, place }) =>
    place && isShared(title) ? `${slugOf(place)}-${slugOf(title)}` : slugOf(title),
  );
  const taken = new Set<string>();
  return tests.map(({ title: _, place: __, ...program }, at) => {
    let name = names[at] ?? '';
    for (let number = 2; taken.has(name); number += 1) name = `${names[at]}-${number}`;
    taken.add(name);
    return { ...program, name, isOfSuite: true, isOneTest: true };
  });
}
