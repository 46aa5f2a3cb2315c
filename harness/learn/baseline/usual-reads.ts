/** The reads of one journey that are sent again after each trial, and what they show without faults. */

import { type ReadBack, tableOfRead } from '../../../checkers/effects/index.ts';
import type { Reads } from '../../customers/index.ts';
import type { HttpRequest } from '../../workloads/index.ts';
import { type Leaf, type Reading, readingOf } from './fields.ts';
import { UsualRead } from './usual-read.ts';

/** By the name of the read. */
export type Readings = ReadonlyMap<string, Reading>;

/** As plain data. */
export interface ReadsLesson {
  readonly states: number;
  readonly samples: ReadonlyMap<string, UsualRead['samples']>;
  /** The names of the reads that have one. */
  readonly templates: readonly string[];
  readonly leftOut: ReadonlyMap<string, string>;
  readonly changed: ReadonlySet<string>;
}

const namesMax = 3;

export const unanswered = {
  never: 'it gets no response when it is sent again',
  slowly: 'it waits when it is sent again',
  unsteadily: 'its status varies without faults',
} as const;

export class UsualReads {
  /** The tables and columns that these reads, or the journey's check, change. */
  readonly changed = new Set<string>();
  readonly #states: number;
  readonly #reads = new Map<string, UsualRead>();
  /** Requests in which only the customer's ids vary. One who gave up before such a read gets it all the same. */
  readonly #templates = new Map<string, string>();
  readonly #ids: readonly string[];
  readonly #leftOut = new Map<string, string>();

  /** `customers`: without faults, at the end of the journey. `states`: how many that has. */
  constructor(customers: readonly Reads[], states: number, isIgnored: (name: string) => boolean) {
    this.#states = states;
    this.#ids = customers.flatMap(({ ids }) => [...ids.values()]);
    for (const name of new Set(customers.flatMap(({ requests }) => [...requests.keys()]))) {
      if (isIgnored(tableOfRead(name))) continue;
      const templates = new Set(customers.map((customer) => templateOf(customer, name)));
      const [template] = templates;
      if (templates.has(undefined)) this.leaveOut(name, 'only some runs without faults send it');
      else this.#reads.set(name, new UsualRead(name));
      if (templates.size === 1 && template !== undefined) this.#templates.set(name, template);
    }
  }

  /** For another instance, which has served this customer. */
  static of({ states, samples, templates, leftOut, changed }: ReadsLesson, customer: Reads): UsualReads {
    const usual = new UsualReads([], states, () => false);
    for (const [name, byState] of samples) {
      const read = new UsualRead(name);
      for (const [state, readings] of byState) for (const reading of readings) read.add(state, reading);
      usual.#reads.set(name, read);
    }
    for (const name of templates) usual.#templates.set(name, '');
    usual.renewTemplates(customer);
    for (const [name, why] of leftOut) usual.#leftOut.set(name, why);
    for (const name of changed) usual.changed.add(name);
    return usual;
  }

  get lesson(): ReadsLesson {
    return structuredClone({
      states: this.#states,
      samples: new Map([...this.#reads].map(([name, { samples }]) => [name, samples])),
      templates: [...this.#templates.keys()],
      leftOut: this.#leftOut,
      changed: this.changed,
    });
  }

  /** A token from `setup` is the same for all customers, but only on one instance. */
  renewTemplates(customer: Reads): void {
    for (const name of [...this.#templates.keys()]) {
      const template = templateOf(customer, name);
      if (template === undefined) this.#templates.delete(name);
      else this.#templates.set(name, template);
    }
  }

  get names(): readonly string[] {
    return [...this.#reads.keys()];
  }

  get notCompared(): readonly { readonly name: string; readonly why: string }[] {
    const partly = [...this.#reads.values()].flatMap(({ name, unsteadyFields: fields }) => {
      const more = fields.length > namesMax ? ` and ${fields.length - namesMax} more fields` : '';
      const listed = `${fields.slice(0, namesMax).join(', ')}${more}`;
      return fields.length === 0 ? [] : { name: `${listed} of ${name}`, why: 'it varies without faults' };
    });
    return [...[...this.#leftOut].map(([name, why]) => ({ name: `the response to ${name}`, why })), ...partly];
  }

  /** Why this read can show nothing. A 404 may be what it is meant to show, as for a refund that must not exist. */
  whyUnanswered(name: string): string | undefined {
    const [{ status } = { status: 200 }] = this.#reads.get(name)?.samples.get(this.#states - 1) ?? [];
    if (status >= 400 && status !== 404 && status !== 410) return `without faults it gets ${status}`;
    return Object.values(unanswered).find((why) => why === this.#leftOut.get(name));
  }

  leaveOut(name: string, why: string): void {
    this.#reads.delete(name);
    this.#leftOut.set(name, why);
  }

  requestsOf({ requests, ids }: Reads): ReadonlyMap<string, HttpRequest> {
    return new Map(
      this.names.flatMap((name) => {
        const request = requests.get(name) ?? filled(this.#templates.get(name), ids);
        return request === undefined ? [] : [[name, request] as const];
      }),
    );
  }

  /** One after another, as a customer would. */
  async read(customer: Reads): Promise<Readings> {
    const readings = new Map<string, Reading>();
    for (const [name, request] of this.requestsOf(customer))
      readings.set(name, readingOf(await customer.send(request), customer.ids));
    return readings;
  }

  /** Takes the readings of a customer without faults. Default: at the end of the journey. */
  learn(readings: Readings, state = this.#states - 1): void {
    for (const [name, reading] of readings) {
      const read = this.#reads.get(name);
      read?.add(state, reading);
      if (read?.hasVaryingStatus) this.leaveOut(name, unanswered.unsteadily);
      // Its own ids have been replaced by their names.
      const text = JSON.stringify(reading.leaves);
      if (this.#ids.some((id) => text.includes(id))) this.leaveOut(name, 'it shows other customers too');
      if (reading.status === 0) this.leaveOut(name, unanswered.never);
    }
  }

  compare(readings: Readings): readonly ReadBack[] {
    return [...readings].flatMap(([name, reading]) => this.#reads.get(name)?.compare(reading, this.#states) ?? []);
  }
}

/**
 * A page may have the id of its build in it. So what all customers of one instance have seen in all states gives way
 * to what these customers of another have all seen in its place.
 */
export function forInstance(lesson: ReadsLesson, customers: readonly Readings[]): ReadsLesson {
  const textOf = (leaf: Leaf): string => JSON.stringify(leaf);
  const onlyIn = (some: readonly Reading[], others: readonly Reading[]): readonly Leaf[] => {
    const [own, foreign] = [some, others].map((all) => all.map(({ leaves }) => new Set(leaves.map(textOf))));
    const isOwn = (text: string): boolean =>
      !!own?.every((one) => one.has(text)) && !foreign?.some((one) => one.has(text));
    return (some[0]?.leaves ?? []).filter((leaf) => isOwn(textOf(leaf)));
  };
  const samples = [...lesson.samples].map(([name, byState]) => {
    const [earlier, now] = [[...byState.values()].flat(), customers.flatMap((one) => one.get(name) ?? [])];
    const [gone, come] = [onlyIn(earlier, now).map(textOf), onlyIn(now, earlier)];
    if (now.length < customers.length || gone.length !== come.length) return [name, byState] as const;
    // One reading may stand for several states, and must stay one.
    const renewed = new Map(
      earlier.map((one) => [
        one,
        { ...one, leaves: [...one.leaves.filter((leaf) => !gone.includes(textOf(leaf))), ...come] },
      ]),
    );
    return [
      name,
      new Map([...byState].map(([state, same]) => [state, same.map((one) => renewed.get(one) ?? one)])),
    ] as const;
  });
  return { ...lesson, samples: new Map(samples) };
}

/** JSON has no such character in clear. */
const mark = '\0';

function templateOf({ requests, ids }: Reads, name: string): string | undefined {
  const request = requests.get(name);
  if (request === undefined) return undefined;
  const body = request.body && Buffer.from(request.body).toString();
  const text = JSON.stringify({ ...request, body });
  return [...ids].reduce((now, [idName, id]) => now.replaceAll(id, () => mark + idName + mark), text);
}

/** `undefined` also if the customer never came to make one of its ids. */
function filled(template: string | undefined, ids: Reads['ids']): HttpRequest | undefined {
  const parts = template?.split(mark).map((part, at) => (at % 2 === 0 ? part : ids.get(part)));
  return parts === undefined || parts.includes(undefined) ? undefined : (JSON.parse(parts.join('')) as HttpRequest);
}
