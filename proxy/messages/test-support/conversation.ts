/** Recorded conversations between real clients and servers, and what must hold for every reader of them. */
import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { cases, firstSeed } from '../../../tests/test-support/cases.ts';
import type { MessageReader, Part, ReaderContext, RequestHead, ResponseSummary } from '../reader.ts';

export type Side = 'fromCaller' | 'fromCallee';
/** The bytes of one connection, in the order in which they were sent. */
export type Conversation = readonly { readonly side: Side; readonly bytes: Buffer }[];
export type CreateReader = (context: ReaderContext) => MessageReader;

/** A line is `> base64` from the caller or `< base64` from the callee. Other lines are comments. */
export function readConversation(file: string | URL): Conversation {
  return [...readFileSync(file, 'utf8').matchAll(/^([<>]) (\S+)$/gm)].map(([, mark, text = '']) => ({
    side: mark === '>' ? 'fromCaller' : 'fromCallee',
    bytes: Buffer.from(text, 'base64'),
  }));
}

/** Returns the context of one connection after another, all of one run. */
export function contexts(): () => ReaderContext {
  const states = new Map<unknown, unknown>();
  let connection = 0;
  const shared = <State>(create: () => State): State => {
    if (!states.has(create)) states.set(create, create());
    return states.get(create) as State;
  };
  return () => ({
    connection: ++connection,
    edge: { from: 'caller', to: 'callee' },
    shared,
  });
}

export interface Found {
  readonly side: Side;
  readonly head: RequestHead;
  answer?: ResponseSummary | undefined;
}

export interface Reading {
  readonly requests: readonly Found[];
  /** What passed, with what the reader still keeps back. */
  readonly passed: Readonly<Record<Side, Buffer>>;
  readonly isOpaque: boolean;
  readonly keptBytesMax: number;
}

/** Asks the reader as a connection of the proxies does. */
export function readAll(reader: MessageReader, conversation: Conversation): Reading {
  const found = new Map<number, Found>();
  const passed: Record<Side, Buffer[]> = { fromCaller: [], fromCallee: [] };
  let isOpaque = false;
  let keptBytesMax = 0;
  const take = (side: Side, { bytes, id, request, answer }: Part): void => {
    passed[side].push(bytes);
    if (id === undefined) return;
    if (request !== undefined) found.set(id, { side, head: request });
    const known = found.get(id);
    if (known !== undefined && answer !== undefined) known.answer = answer;
  };
  for (const { side, bytes } of conversation) {
    const other = side === 'fromCaller' ? 'fromCallee' : 'fromCaller';
    const parts: readonly Part[] | undefined = isOpaque ? [{ bytes }] : reader[side](bytes);
    for (const part of parts ?? [{ bytes: reader.rest()[side] }, { bytes }]) take(side, part);
    if (isOpaque) continue;
    keptBytesMax = Math.max(keptBytesMax, reader.rest()[side].length);
    isOpaque = parts === undefined || parts.at(-1)?.isOpaque === true;
    if (isOpaque) passed[other].push(reader.rest()[other]);
  }
  const all = (side: Side): Buffer => Buffer.concat([...passed[side], ...(isOpaque ? [] : [reader.rest()[side]])]);
  const requests = [...found.values()];
  return { requests, passed: { fromCaller: all('fromCaller'), fromCallee: all('fromCallee') }, isOpaque, keptBytesMax };
}

function split(conversation: Conversation, sizes: readonly number[]): Conversation {
  let turn = 0;
  return conversation.flatMap(({ side, bytes }) => {
    const pieces = [];
    for (let from = 0, to = 0; from < bytes.length; from = to, turn += 1) {
      to = from + (sizes[turn % sizes.length] ?? 1);
      pieces.push({ side, bytes: bytes.subarray(from, to) });
    }
    return pieces;
  });
}

type Damage = readonly [message: number, at: number, how: 'byte' | 'length' | 'torn', value: number];

function damaged(conversation: Conversation, damages: readonly Damage[]): Conversation {
  const copy = conversation.map(({ side, bytes }) => ({ side, bytes: Buffer.from(bytes) }));
  for (const [message, place, how, value] of damages) {
    const hit = copy[message % copy.length];
    if (hit === undefined || hit.bytes.length === 0) continue;
    const at = place % hit.bytes.length;
    if (how === 'torn') hit.bytes = hit.bytes.subarray(0, at);
    else if (how === 'byte') hit.bytes[at] = value;
    else hit.bytes.fill(value % 2 === 0 ? 0xff : 0x7f, at, Math.min(hit.bytes.length, at + 4));
  }
  return copy.filter(({ bytes }) => bytes.length > 0);
}

function expectUnchanged({ passed }: Reading, conversation: Conversation): void {
  for (const side of ['fromCaller', 'fromCallee'] as const) {
    const sent = Buffer.concat(conversation.filter((one) => one.side === side).map(({ bytes }) => bytes));
    expect(passed[side].equals(sent), `the bytes ${side}`).toBe(true);
  }
}

/** No reader keeps back more than this, whatever length a message claims. */
export const keptBytesLimit = 2 * 1024 * 1024;

/** Defines the tests. `conversations`: by a name for the titles. */
export function itKeepsTheLawsOfReaders(
  create: CreateReader,
  conversations: Readonly<Record<string, Conversation>>,
): void {
  const read = (conversation: Conversation): Reading => readAll(create(contexts()()), conversation);
  const runs = (count: number) => ({ seed: firstSeed, numRuns: cases(count).length });
  const sizes = fc.array(fc.integer({ min: 1, max: 300 }), { minLength: 1, maxLength: 8 });
  const place = fc.oneof(fc.nat(24), fc.nat());
  const damage = fc.tuple(
    fc.nat(),
    place,
    fc.constantFrom('byte' as const, 'length' as const, 'torn' as const),
    fc.nat(255),
  );
  const damages = fc.array(damage, { minLength: 1, maxLength: 3 });
  const flood = Buffer.alloc(256 * 1024, 'a');
  for (const [name, conversation] of Object.entries(conversations)) {
    it(`finds the same in ${name}, however the bytes are split`, async () => {
      const { requests } = read(conversation);
      expect(requests).not.toEqual([]);
      const isSame = (pieces: readonly number[]): void => {
        const reading = read(split(conversation, pieces));
        expectUnchanged(reading, conversation);
        expect(reading.requests).toEqual(requests);
      };
      await fc.assert(fc.property(sizes, isSame), { ...runs(200), examples: [[[1]]] });
    });

    it(`passes a damaged ${name} unchanged`, async () => {
      const passes = (chosen: readonly Damage[], pieces: readonly number[]): void => {
        const broken = damaged(conversation, chosen);
        expectUnchanged(read(split(broken, pieces)), broken);
      };
      await fc.assert(fc.property(damages, sizes, passes), runs(1000));
    });

    it(`keeps little of a flood after a damaged ${name}`, async () => {
      const isBounded = (chosen: readonly Damage[], side: Side): void => {
        const flooded = [
          ...damaged(conversation, chosen),
          ...Array.from({ length: 12 }, () => ({ side, bytes: flood })),
        ];
        expect(read(flooded).keptBytesMax).toBeLessThanOrEqual(keptBytesLimit);
      };
      await fc.assert(fc.property(damages, fc.constantFrom<Side>('fromCaller', 'fromCallee'), isBounded), runs(100));
    });
  }
}
