/** Turns columns into the operations that `readHistoryChunks` returns for the same file. */

import { ABSENT, type EventColumns, OTHER } from '../../../history/columns/event-columns.ts';
import { arrange } from '../../arrange.ts';
import { OperationBuilder } from '../../raw-operation.ts';
import type { HistoryReading } from '../../read.ts';
import { FastFields } from '../fields.ts';

const typeNames = ['invoke', 'ok', 'fail', 'info'];

export function readingOf(columns: EventColumns): HistoryReading {
  const { table, types, lines, processes, functions, values, indexes, times, keys, nodes, errors, intended } = columns;
  const builder = new OperationBuilder();
  const fields = new FastFields();
  const number = (column: Float64Array | undefined, at: number): number | undefined => {
    const value = column?.[at] ?? Number.NaN;
    return Number.isNaN(value) ? undefined : value;
  };
  const value = (column: Int32Array | undefined, at: number): unknown => {
    const code = column?.[at] ?? ABSENT;
    return code === ABSENT ? undefined : table.at(code);
  };
  for (let at = 0; at < columns.length; at++) {
    if (types[at] === OTHER) {
      const { raw, line } = columns.others.get(at) as { raw: object; line: number };
      builder.add(raw, line);
      continue;
    }
    fields.index = number(indexes, at);
    fields.time = number(times, at);
    fields.process = processes[at];
    fields.type = typeNames[types[at] as number];
    fields.f = value(functions, at);
    fields.value = value(values, at);
    fields.key = value(keys, at);
    fields.node = value(nodes, at);
    fields.intended = number(intended, at);
    fields.error = value(errors, at);
    builder.add(fields, lines[at] as number);
  }
  const { warnings, byTimes, ...recorded } = arrange(builder, undefined);
  return { format: 'jsonl', ...recorded, ...(byTimes === undefined ? {} : { byTimes }), warnings };
}
