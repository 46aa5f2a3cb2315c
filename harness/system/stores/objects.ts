/** The objects of S3, from what the proxies saw. That needs no login and no library, and works for a stand-in too. */
import type { FaultPlane } from '../../../core/contracts/links.ts';
import type { Content, ObjectEvent } from '../../../core/contracts/objects.ts';
import { masked } from '../../../proxy/index.ts';
import type { Row, StoreReader, Table } from './state.ts';

export interface ObjectReader extends StoreReader {
  /** The roles and stand-ins that were seen to serve S3. */
  readonly servers: ReadonlySet<string>;
}

interface StoredObject {
  /** `undefined`: it is a copy of something that no proxy has seen. */
  readonly size: number | undefined;
  readonly isInDoubt?: boolean;
}

class ObjectServer {
  /** By `bucket/key`. */
  objects = new Map<string, StoredObject>();
  readonly #changedAt = new Map<string, number>();
  /** Sizes, by upload and number. */
  readonly #parts = new Map<string, Map<number, number | undefined>>();

  /** `at`: when the server answered. A request whose response a fault holds is recorded after later ones. */
  apply(event: ObjectEvent, at: number): void {
    if (event.does === 'put-part') {
      const parts = this.#parts.get(event.upload) ?? new Map<number, number | undefined>();
      this.#parts.set(event.upload, parts.set(event.part, this.#sizeOf(event.content)));
      return;
    }
    if (at < (this.#changedAt.get(event.object) ?? 0)) return;
    const was = this.objects.get(event.object);
    const is = this.#after(event, was);
    if (event.does !== 'read') this.#changedAt.set(event.object, at);
    if (is === undefined) this.objects.delete(event.object);
    else this.objects.set(event.object, is);
  }

  #after(event: Exclude<ObjectEvent, { does: 'put-part' }>, was: StoredObject | undefined): StoredObject | undefined {
    const { isInDoubt = false } = event;
    if (event.does === 'delete') return was && isInDoubt ? { ...was, isInDoubt } : undefined;
    if (event.does === 'read') {
      if (was?.isInDoubt !== true) return was;
      return event.isThere ? { size: was.size } : undefined;
    }
    const size = event.does === 'put' ? this.#sizeOf(event.content) : this.#sizeOfParts(event.upload, event.parts);
    return isInDoubt && was !== undefined && was.size === size ? was : { size, isInDoubt };
  }

  #sizeOf(content: Content): number | undefined {
    if ('size' in content) return content.size;
    // Where the bucket of a host was not recognised, objects are known by their keys alone.
    const key = content.source.slice(content.source.indexOf('/') + 1);
    return (this.objects.get(content.source) ?? this.objects.get(key))?.size;
  }

  #sizeOfParts(upload: string, numbers: readonly number[] | undefined): number | undefined {
    let sum = 0;
    for (const number of numbers ?? []) {
      const size = this.#parts.get(upload)?.get(number);
      if (size === undefined) return undefined;
      sum += size;
    }
    return numbers && sum;
  }
}

export function objectReader(
  plane: Pick<FaultPlane, 'onTraffic'>,
  roleOf: (node: string) => string,
  isLeftOut: (server: string) => boolean = () => false,
): ObjectReader {
  const servers = new Map<string, ObjectServer>();
  let tables: readonly Table[] | undefined;
  plane.onTraffic(({ to, respondedAt, forwardedAt, endedAt }, _mail, events) => {
    if (events === undefined) return;
    const server = servers.get(roleOf(to)) ?? new ObjectServer();
    servers.set(roleOf(to), server);
    for (const event of events) server.apply(event, respondedAt ?? forwardedAt ?? endedAt);
    tables = undefined;
  });
  return {
    get servers() {
      return new Set(servers.keys());
    },
    read() {
      tables ??= [...servers].flatMap(([name, { objects }]) => (isLeftOut(name) ? [] : tablesOf(name, objects)));
      return Promise.resolve({ tables, unread: [] });
    },
    age: () => Promise.resolve(0),
    // The server keeps what a race has written. But after a counter is set back, a key comes again, for a new object.
    save() {
      const saved = new Map([...servers].map(([name, { objects }]) => [name, new Map(objects)]));
      const restore = async (): Promise<void> => {
        for (const [name, server] of servers) server.objects = new Map(saved.get(name));
        tables = undefined;
      };
      return Promise.resolve({ restore, discard: () => Promise.resolve() });
    },
  };
}

/** One for each bucket. */
function tablesOf(server: string, objects: ReadonlyMap<string, StoredObject>): readonly Table[] {
  const bucketOf = (object: string): string => (object.includes('/') ? object.split('/', 1).join() : 'objects');
  const nameOf = (object: string): string => `${server}/${masked(bucketOf(object), '-', '*').text}`.replace(/\s/g, '_');
  return [...Map.groupBy([...objects], ([object]) => nameOf(object))].map(([name, ofBucket]) => ({
    name,
    kind: 'object',
    rows: new Map(ofBucket.map(([object, stored]) => [object, rowOf(object, stored)])),
  }));
}

/** As a row of its own form, an object in doubt proves neither a loss nor a success. */
const rowOf = (object: string, { size, isInDoubt }: StoredObject): Row => ({
  key: object.slice(object.indexOf('/') + 1),
  size,
  ...(isInDoubt && { response: 'unseen' }),
});
