/** Nodes that printed a single line. */
import { scanOutput } from '../../log-pattern/index.ts';
import { evidenceOf } from '../evidence.ts';
import type { Golden } from './golden.ts';

function printed(line: string) {
  const scan = scanOutput('order-1');
  scan.line(line);
  return evidenceOf({ output: [scan.end()] });
}
const rule = (broken: string, legal: string) => ({ broken: printed(broken), legal: { [legal]: printed(legal) } });

export const logPatternGolden: Golden = {
  clauses: {
    'a panic': rule('panic: runtime error: index out of range', 'companion: no panic, all is well'),
    'a failed assertion': rule('Assertion failed: token > highest', 'asserting leadership failed over to order-2'),
    'a broken invariant': rule('invariant violated: reserved < 0', 'checked every invariant'),
    'corrupted data': rule(
      'wal: corrupt record at offset 12',
      'checked for corrupt data, and found no data corruption',
    ),
    'an exception nobody caught': rule('Uncaught Exception: TypeError', 'caught exception: connection reset, retrying'),
    'memory that ran out or was damaged': rule('JavaScript heap out of memory', 'heap: 12 MB, memory: 80 MB'),
  },
  vacuous: { 'There are no log lines': evidenceOf() },
};
