/**
 * Reads from a Dockerfile how its image starts. The engine judges the file when it builds, so mistakes are passed over
 * here. What a base image sets is unknown.
 */

import path from 'node:path';
import { readOptionalFile } from '../../../core/util/user-file.ts';
import { linesOfHereDocuments } from './here-documents.ts';
import { type Service, wordsIn } from './services.ts';
import { interpolate, type Values } from './variables.ts';

/** One source of `COPY` or `ADD`. */
export interface Copy {
  /** `outside`: an image or a context that is not on this machine. */
  readonly from: Stage | 'context' | 'outside';
  readonly source: string;
  /** Absolute. It ends with a slash if a file is copied into it, and not onto it. */
  readonly target: string;
}

/** One stage of a build, with what it inherits from an earlier one. */
export interface Stage {
  readonly entrypoint: readonly string[];
  readonly command: readonly string[];
  readonly shell: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly args: Values;
  readonly workdir: string;
  /** Those of TCP. Of a range, only the first. */
  readonly ports: readonly number[];
  readonly copies: readonly Copy[];
  /** The shell commands of `RUN`, with the values of the variables that the file sets. */
  readonly runs: readonly string[];
  readonly stopSignal?: string;
}

type Instruction = readonly [keyword: string, rest: string];

export const emptyStage: Stage = {
  entrypoint: [],
  command: [],
  shell: ['/bin/sh', '-c'],
  environment: {},
  args: {},
  workdir: '/',
  ports: [],
  copies: [],
  runs: [],
};

/** By `build`. Many steps ask for the stage of a service. */
const stagesRead = new WeakMap<object, Stage | undefined>();

/** The stage that `build.target` names, or else the last. `undefined`: the service has no Dockerfile here. */
export function stageOf({ given: { build }, directory }: Service): Stage | undefined {
  if (!build) return undefined;
  if (!stagesRead.has(build)) stagesRead.set(build, readStage(build, directory));
  return stagesRead.get(build);
}

function readStage(build: NonNullable<Service['given']['build']>, directory: string): Stage | undefined {
  // Containers may be built from a URL, so a file that can't be read is no mistake.
  const text =
    build.dockerfile_inline ?? readOptionalFile(path.resolve(directory, build.dockerfile ?? 'Dockerfile'), 'startup');
  const given = Object.fromEntries(Object.entries(build.args ?? {}).filter(([, value]) => value !== null)) as Values;
  const [preamble = [], ...parts] = splitAtStages(instructionsIn(text));
  const global: Values = {};
  for (const [, rest] of preamble) Object.assign(global, argumentsIn(rest, global, { given, global }));
  /** By number and by name. */
  const stages = new Map<string, Stage>();
  for (const [index, [[, from] = ['', ''], ...instructions]] of parts.entries()) {
    const [base = '', , name] = expanded(from, global)
      .filter((word) => !word.startsWith('--'))
      .map((word) => word.toLowerCase());
    const stage = built(stages.get(base) ?? emptyStage, instructions, { stages, given, global });
    stages.set(String(index), stage).set(name ?? String(index), stage);
  }
  return stages.get(build.target?.toLowerCase() || String(parts.length - 1));
}

function instructionsIn(text: string): readonly Instruction[] {
  const continued = /^(?:#.*\n)*#\s*escape\s*=\s*`/i.test(text) ? /`\s*$/ : /\\\s*$/;
  const instructions: Instruction[] = [];
  const lines = text.split(/\r?\n/);
  let whole = '';
  for (let at = 0; at < lines.length; at++) {
    const line = lines[at] ?? '';
    if (/^\s*(?:#|$)/.test(line)) continue;
    whole += line.replace(continued, '');
    if (continued.test(line)) continue;
    const [, keyword = '', rest = ''] = /^(\S*)\s*(.*)$/s.exec(whole.trim()) ?? [];
    instructions.push([keyword.toUpperCase(), rest]);
    at += linesOfHereDocuments(whole.trim(), lines, at + 1);
    whole = '';
  }
  return instructions;
}

/** The first part is what comes before any `FROM`. */
function splitAtStages(instructions: readonly Instruction[]): readonly (readonly Instruction[])[] {
  const parts: Instruction[][] = [[]];
  for (const instruction of instructions) {
    if (instruction[0] === 'FROM') parts.push([]);
    parts.at(-1)?.push(instruction);
  }
  return parts;
}

interface Around {
  readonly stages: ReadonlyMap<string, Stage>;
  /** The values of `build.args`. */
  readonly given: Values;
  /** The values of `ARG` before the first stage. */
  readonly global: Values;
}

function built(base: Stage, instructions: readonly Instruction[], around: Around): Stage {
  // These grow in place, because a copy for each instruction takes quadratic time.
  const [args, environment] = [{ ...base.args }, { ...base.environment }];
  const [copies, runs] = [[...base.copies], [...base.runs]];
  const values = { ...args, ...environment };
  let stage: Stage = { ...base, args, environment, copies, runs };
  const change = ([keyword, rest]: Instruction): Partial<Stage> => {
    const words = (): readonly string[] => expanded(rest, values);
    switch (keyword) {
      case 'ARG':
        for (const [name, value] of Object.entries(argumentsIn(rest, args, around))) {
          args[name] = value;
          values[name] = environment[name] ?? value;
        }
        return {};
      case 'ENV':
        for (const [name, value] of Object.entries(variablesIn(words()))) values[name] = environment[name] = value;
        return {};
      case 'WORKDIR':
        return { workdir: path.posix.resolve(stage.workdir, words().join(' ')) };
      case 'EXPOSE':
        return { ports: [...stage.ports, ...words().flatMap(portIn)] };
      case 'STOPSIGNAL':
        return { stopSignal: words().join('') };
      case 'SHELL':
        return { shell: execForm(rest) ?? stage.shell };
      case 'CMD':
        return { command: execForm(rest) ?? [...stage.shell, rest] };
      case 'ENTRYPOINT':
        // It drops an inherited CMD, but not one of its own stage.
        return {
          entrypoint: execForm(rest) ?? [...stage.shell, rest],
          command: stage.command === base.command ? [] : stage.command,
        };
      case 'RUN': {
        const command = rest.replace(/^(?:--\S+\s+)*/, '');
        const script = execForm(command)?.join(' ') ?? command;
        runs.push(script.replace(/\$(?:(\w+)|\{(\w+)\})/g, (whole, bare, name = bare) => values[name] ?? whole));
        return {};
      }
      case 'COPY':
      case 'ADD':
        copies.push(...copiesIn(rest, values, stage.workdir, around.stages));
        return {};
      default:
        return {};
    }
  };
  for (const instruction of instructions) stage = { ...stage, ...change(instruction) };
  return stage;
}

/** Single quotes and `\$` keep a `$` as it is. */
function expanded(text: string, values: Values): readonly string[] {
  const literal = text.replace(/\\\$|\\.|"(?:[^"\\]|\\.)*"|'[^']*'/g, (part) =>
    part.startsWith("'") ? part.replaceAll('$', '$$$$') : part.replaceAll('\\$', '$$$$'),
  );
  return wordsIn(literal).map((word) => interpolate(word.replace(/(\$\{\w+):?\?[^}]*/g, '$1'), values));
}

function argumentsIn(rest: string, known: Values, { given, global }: Omit<Around, 'stages'>): Values {
  const declared = expanded(rest, known).map((word) => {
    const [name = '', value] = word.split(/=(.*)/s);
    return [name, given[name] ?? value ?? global[name] ?? known[name]] as const;
  });
  return Object.fromEntries(declared);
}

/** `A=1 B=2`, or the older `A 1`. */
function variablesIn([first = '', ...rest]: readonly string[]): Stage['environment'] {
  if (!first.includes('=')) return { [first]: rest.join(' ') };
  return Object.fromEntries(
    [first, ...rest].map((word) => word.split(/=(.*)/s)).map(([name = '', value = '']) => [name, value]),
  );
}

function portIn(word: string): readonly number[] {
  const port = Number(/^(\d+)(?:-\d+)?(?:\/tcp)?$/i.exec(word)?.[1]);
  return port > 0 && port < 65_536 ? [port] : [];
}

/** As for the engine, whatever is no JSON list of strings is the shell form. */
function execForm(text: string): readonly string[] | undefined {
  try {
    const words: unknown = JSON.parse(text);
    return Array.isArray(words) && words.every((word) => typeof word === 'string') ? words : undefined;
  } catch {
    return undefined;
  }
}

function copiesIn(text: string, values: Values, workdir: string, stages: Around['stages']): readonly Copy[] {
  const [, flags = '', rest = ''] = /^((?:--\S+\s+)*)(.*)$/s.exec(text) ?? [];
  const name = expanded(flags, values).find((flag) => flag.startsWith('--from='));
  const from = name === undefined ? 'context' : (stages.get(name.slice('--from='.length).toLowerCase()) ?? 'outside');
  const words =
    execForm(rest)?.map((word) => expanded(JSON.stringify(word), values).join('')) ?? expanded(rest, values);
  const last = words.at(-1) ?? '';
  const target = path.posix.resolve(workdir, last);
  const isFolder = /(?:^|\/)\.{0,2}$/.test(last) || target === workdir || /\/s?bin$/.test(target);
  return words
    .slice(0, -1)
    .map((source) => ({ from, source, target: isFolder ? path.posix.join(target, '/') : target }));
}
