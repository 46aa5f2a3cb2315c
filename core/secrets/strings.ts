/** Changes the strings in data. */

/** `name`: the property that holds the string, or in a list the flag before it, as in `['--password', 'x']`. */
type Change = (text: string, name: string) => string;

/** What doesn't change is not copied. `changeName` is for data whose properties are named by users. */
export function mapStrings<Data>(data: Data, change: Change, changeName?: (name: string) => string): Data {
  const visit = (value: unknown, name: string): unknown => {
    if (typeof value === 'string') return change(value, name);
    if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return value;
    if (Array.isArray(value)) return visitList(value, name);
    if (!('toJSON' in value && typeof value.toJSON === 'function')) return visitProperties(value);
    const plain: unknown = value.toJSON();
    const changed = visit(plain, name);
    return changed === plain ? value : changed;
  };
  const visitList = (list: readonly unknown[], name: string): unknown => {
    let copy: unknown[] | undefined;
    for (let at = 0; at < list.length; at += 1) {
      const [item, before] = [list[at], at === 0 ? undefined : list[at - 1]];
      const isOfFlag = typeof before === 'string' && before.startsWith('-') && !String(item).startsWith('-');
      const changed = visit(item, isOfFlag && !before.includes('=') ? before : name);
      if (Object.is(changed, item)) continue;
      copy ??= [...list];
      copy[at] = changed;
    }
    return copy ?? list;
  };
  const visitProperties = (object: object): unknown => {
    let changes: Map<string, readonly [string, unknown]> | undefined;
    for (const name of Object.keys(object)) {
      const value = (object as Record<string, unknown>)[name];
      const [renamed, changed] = [changeName?.(name) ?? name, visit(value, name)];
      if (renamed === name && Object.is(changed, value)) continue;
      changes ??= new Map();
      changes.set(name, [renamed, changed]);
    }
    return changes ? Object.fromEntries(Object.entries(object).map((entry) => changes.get(entry[0]) ?? entry)) : object;
  };
  return visit(data, '') as Data;
}
