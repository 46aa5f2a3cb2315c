/** Ageing is a write of the harness, and must not look like a difference between two trials. */
import { differingRows } from './pages.ts';
import type { Ageing, Row, Snapshot, StoreReader } from './state.ts';
import { hourMs, isStep, liesAhead, timeIn, typedTime } from './times.ts';

/** Its snapshots say which times it has set back, and how far. */
export function rememberingAgeing(reader: StoreReader): StoreReader {
  let aged: NonNullable<Snapshot['aged']> = new Map();
  const { save } = reader;
  return {
    ...reader,
    ...(save && {
      async save() {
        const [{ restore, discard }, agedThen] = [await save(), aged];
        return {
          discard,
          async restore(isKept) {
            await restore(isKept);
            const ofKept = ([id]: readonly [string, Ageing]): boolean => isKept(id.slice(0, id.indexOf('\n')));
            aged = new Map([...[...agedThen].filter((entry) => !ofKept(entry)), ...[...aged].filter(ofKept)]);
          },
        };
      },
    }),
    read: async () => ({ ...(await reader.read()), aged }),
    async age(rows) {
      if (rows.length === 0) return 0;
      // The caller takes such a change back by itself.
      if (rows.every(({ cell }) => cell)) return reader.age(rows);
      const before = await reader.read();
      const count = await reader.age(rows);
      if (count === 0) return 0;
      const known = new Map(aged);
      for (const table of (await reader.read()).tables) {
        const keys = rows.filter((row) => row.table === table.name).map(({ key }) => key);
        if (keys.length === 0) continue;
        const earlier = before.tables.find(({ name }) => name === table.name);
        const [was, is] = differingRows(earlier, table);
        for (const key of keys) {
          const id = `${table.name}\n${key}`;
          known.set(id, agedFurther(known.get(id) ?? new Map(), was.get(key) ?? {}, is.get(key) ?? {}));
        }
      }
      aged = known;
      return count;
    },
  };
}

function agedFurther(earlier: Ageing, was: Row, is: Row): Ageing {
  const ageing = new Map(earlier);
  for (const [column, value] of Object.entries(is)) {
    const [from, to] = [timeIn(was[column]), timeIn(value)?.ms];
    if (from === undefined || to !== from.ms - hourMs) continue;
    const lagMs = lagOf(earlier, column, from.ms);
    // All of the past looks the same.
    if (liesAhead({ ...from, ms: from.ms + lagMs }, Date.now())) ageing.set(column, { toMs: to, byMs: lagMs + hourMs });
    else ageing.delete(column);
  }
  return ageing;
}

/** A time that the application has extended since still lags. One that it has set anew doesn't. */
function lagOf(ageing: Ageing, column: string, ms: number): number {
  const aged = ageing.get(column);
  return aged !== undefined && (ms === aged.toMs || isStep(ms - aged.toMs)) ? aged.byMs : 0;
}

/** A row of this snapshot as it would be without ageing. */
export function withoutAgeing({ aged }: Snapshot, table: string, key: string, row: Row): Row {
  const ageing = aged?.get(`${table}\n${key}`);
  if (ageing === undefined) return row;
  const restored = [...ageing.keys()].flatMap((column) => {
    const time = timeIn(row[column]);
    if (time === undefined) return [];
    const text = new Date(time.ms + lagOf(ageing, column, time.ms)).toISOString();
    return [[column, typedTime(time.form === 'zoned' ? text : text.slice(0, -1))]];
  });
  return { ...row, ...Object.fromEntries(restored) };
}
