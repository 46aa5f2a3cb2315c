/**
 * A serial number could be anybody's, and so names no customer. But a path does: once `POST /orders` has told a
 * customer the id 85, requests to `/orders/85` of that service are about that customer's order. So is any request
 * with an `orderId` of 85.
 */

/** An id at a deeper level may be that of another table, whose numbers run almost in step. */
function idIn(body: string): unknown {
  try {
    const { id, data } = JSON.parse(body.slice(body.indexOf('{'), body.lastIndexOf('}') + 1));
    return id ?? data?.id;
  } catch {
    // The rest of it may still come.
    return undefined;
  }
}

const withoutQuery = (path: string): string => path.replace(/\/?(?:\?.*)?$/s, '');

/** The path of what a POST to `path` has created. `response`: of HTTP/1, as far as it has come. */
export function createdBy(path: string, response: string): string | undefined {
  const [, head = '', body = ''] = /^(HTTP\/1\.\d 2.*?\r\n)\r\n(.*)$/s.exec(response) ?? [];
  const collection = withoutQuery(path);
  const [, parent, serial] = /^location: *(?:https?:\/\/[^/]+)?(\S*)\/(\d+)\/?\r$/im.exec(head) ?? [];
  const id = parent === collection ? serial : /^(?:[\da-f]+\r\n)?\s*\{/i.test(body) ? idIn(body) : undefined;
  return /^\d+$/.test(String(id)) ? `${collection}/${id}` : undefined;
}

/** Such as `/orders/85` for `/orders/85/pay`. */
export function resourcesIn(path: string): readonly string[] {
  const plain = withoutQuery(path);
  return [...plain.matchAll(/\/\d+(?=\/|$)/g)].map(({ index, 0: serial }) => plain.slice(0, index) + serial);
}

/** Such as `orders 85` for `/shop/orders/85`. */
export const serialOf = (created: string): string => created.toLowerCase().split('/').slice(-2).join(' ');

/** Each way in which `serialOf` may have that number of an `order`, or of a `delivery`. */
const serialsOf = (thing: string, number: string): readonly string[] =>
  [thing, `${thing}s`, `${thing}es`, thing.replace(/y$/i, 'ies')].map((things) => `${things.toLowerCase()} ${number}`);

/** Those that stand behind their names, as in `"orderId":85` or `order_id = 85`. */
export const serialsIn = (text: string): readonly string[] =>
  [...text.matchAll(/(?<![a-z])([a-z]{1,30}?)_?id["`]? ?[:=] ?["']?(\d+)\b/gi)].flatMap(([, thing = '', number = '']) =>
    serialsOf(thing, number),
  );

/**
 * Those that a statement with such parameters may have, by the columns that it gives a parameter. None if a row's own
 * id is among those, since that often runs in step with them.
 */
export function serialsAmong(statement: string, numbers: readonly string[]): readonly string[] {
  const inserted = /^\s*insert into [^(]+\(([^)]*)\)/i.exec(statement)?.[1];
  const columns = inserted?.match(/\w+/g) ?? statement.match(/\b\w+(?="? ?= ?\$)/g) ?? [];
  if (columns.some((column) => column.toLowerCase() === 'id')) return [];
  const things = new Set(columns.flatMap((column) => /([a-z]{1,30}?)_?id$/i.exec(column)?.[1] ?? []));
  return [...things].flatMap((thing) => numbers.flatMap((number) => serialsOf(thing, number)));
}
