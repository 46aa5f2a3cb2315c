/**
 * Reads the output of the nodes. The target parses structured lines, and every line is searched for errors such as
 * panics.
 */
import { createReadStream, existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import path from 'node:path';
import { scanOutput } from '../../../checkers/log-pattern/index.ts';
import { assertionReader, type LogRecord, type RunEvidence } from '../../../core/evidence/index.ts';
import type { Target } from '../../system/index.ts';
import { runFiles } from '../stored/files.ts';
import { asPrinted } from '../stored/unmasked.ts';
import { excusedLines } from './excused-crashes.ts';

/** Longer lines are cut, in characters. Otherwise a node that prints without line breaks would fill the memory. */
export const longestLine = 1024 * 1024;

/** Reads one node after the other. The records of a node are in the order in which it printed them. */
export async function readNodeLogs(
  runDirectory: string,
  { parseLog }: Pick<Target, 'parseLog'>,
): Promise<Required<Pick<RunEvidence, 'logs' | 'output'>>> {
  const directory = path.join(runDirectory, 'logs');
  const logs: LogRecord[] = [];
  const output = [];
  for (const file of (await readdir(directory).catch(() => [])).sort()) {
    if (!file.endsWith('.log')) continue;
    const node = file.slice(0, -'.log'.length);
    const scan = scanOutput(node);
    const assertionIn = assertionReader(node);
    const log = asPrinted(path.join(directory, file));
    const excused = await excusedLines(runDirectory, node, log);
    let number = 0;
    for await (const line of linesOf(log)) {
      number += 1;
      scan.line(line, excused.has(number));
      const record = assertionIn(line) ?? parseLog(node, line);
      if (record !== undefined) logs.push(record);
    }
    output.push(scan.end());
  }
  const ofClients = assertionReader('client');
  const clientLog = path.join(runDirectory, runFiles.clientLog);
  if (existsSync(clientLog)) {
    for await (const line of linesOf(asPrinted(clientLog))) {
      const record = ofClients(line);
      if (record !== undefined) logs.push(record);
    }
  }
  return { logs, output };
}

export async function* linesOf(file: string): AsyncGenerator<string> {
  let rest = '';
  for await (const chunk of createReadStream(file, { encoding: 'utf8', highWaterMark: 64 * 1024 })) {
    const lines = String(chunk).split('\n');
    lines[0] = rest + (lines[0] ?? '');
    rest = (lines.pop() ?? '').slice(0, longestLine);
    for (const line of lines) yield withoutReturn(line.slice(0, longestLine));
  }
  if (rest !== '') yield withoutReturn(rest);
}

function withoutReturn(line: string): string {
  return line.endsWith('\r') ? line.slice(0, -1) : line;
}
