/** Real clients and a real broker, with a proxy between them. The programs are `client.mjs` and `client.py`. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { FaultAction, RequestView } from '../../../core/contracts/links.ts';
import type { ConnectionRecord, TrafficRecord } from '../../../core/evidence/index.ts';
import { createProxyPlane, type LinkProtocol } from '../../../proxy/index.ts';
import { freePort } from '../../test-support/postgresql.ts';
import { temporaryDirectory } from '../../test-support/whole-run.ts';

/** The program, and its first argument. */
type Client = readonly [string, string];

export interface Broker {
  readonly protocol: LinkProtocol;
  start(port: number, directory: string): Promise<() => Promise<void>>;
  /** The first also has the action `drain`. */
  readonly clients: readonly [Client, Client];
  /** What a client sees on its tour, and the names of the requests that take effect there. */
  readonly tour: { readonly seen: readonly string[]; applied(queue: string): readonly string[] };
}

export interface Link {
  /** A new name for a queue or stream. */
  readonly queue: string;
  readonly records: readonly TrafficRecord[];
  /** Returns what the client printed. */
  run(client: Client, action: string): Promise<unknown>;
  hit(chooses: (request: RequestView) => boolean, does: 'fail' | 'refuse' | 'lose-response'): () => void;
}

const numbers = Array.from({ length: 30 }, (_, number) => String(number));

/** Defines the tests that hold for every broker. Returns a function that opens a link to it in further tests. */
export function itReadsRealClients({ protocol, start, clients, tour }: Broker): () => Promise<Link> {
  let port = 0;
  let links = 0;
  let stop = (): Promise<void> => Promise.resolve();
  beforeAll(async () => {
    const directory = temporaryDirectory();
    port = await freePort();
    const stopServer = await start(port, directory.path);
    stop = () => stopServer().then(directory.remove);
  });
  afterAll(() => stop());

  async function openLink(): Promise<Link> {
    const records: TrafficRecord[] = [];
    const connections: ConnectionRecord[] = [];
    const plane = createProxyPlane({
      protocol,
      now: () => Math.round(performance.now() * 1e6),
      onRecord: (record) => records.push(record),
      onConnection: (record) => connections.push(record),
    });
    onTestFinished(() => plane.close());
    const edge = await plane.openEdge({ from: 'service', to: 'broker' }, { host: '127.0.0.1', port });
    const queue = `queue-${String.fromCharCode(97 + links++)}`;
    let runs = 0;
    return {
      queue,
      records,
      run: async ([program, file], action) => {
        const { stdout } = await promisify(execFile)(program, [file, action, String(edge.port), queue]);
        runs += 1;
        await expect.poll(() => connections).toHaveLength(runs);
        expect(connections.filter(({ dark }) => dark !== undefined)).toEqual([]);
        return JSON.parse(stdout);
      },
      hit: (chooses, does) =>
        plane.addRule({
          id: does,
          decide: (request): FaultAction | undefined => (chooses(request) ? { label: 'hit', does } : undefined),
        }),
    };
  }

  describe.each(clients.map((client) => [client[1].replace(/.*\//, ''), client] as const))('%s', (_, client) => {
    it('works as without a proxy, and its requests have names and effects', async () => {
      const { queue, records, run } = await openLink();
      expect(await run(client, 'tour')).toEqual(tour.seen);
      expect(records.filter(({ effect }) => effect === 'applied').map(({ name }) => name)).toEqual(tour.applied(queue));
    });

    it('is told of exactly those failed publishes that the broker does not have', async () => {
      const { records, run, hit } = await openLink();
      const failing = ['0', '7', '8', '29'];
      hit(({ kind, ids = [] }) => kind === 'publish' && failing.some((id) => ids.includes(id)), 'fail');
      expect(await run(client, 'publish')).toEqual(numbers.map((id) => !failing.includes(id)));
      expect(await run(clients[0], 'drain')).toEqual(numbers.filter((id) => !failing.includes(id)));
      expect(records.filter(({ faults }) => faults.length > 0).map(({ effect }) => effect)).toEqual(
        failing.map(() => 'none'),
      );
    });

    it('gets a message again whose ack was lost', async () => {
      const { records, run, hit } = await openLink();
      await run(client, 'publish');
      const heal = hit(({ purpose }) => purpose === 'ack', 'refuse');
      expect(await run(client, 'consume')).toEqual(['0', false]);
      heal();
      expect(await run(client, 'consume')).toEqual(['0', true]);
      const lost = records.find(({ faults }) => faults.length > 0)?.messages;
      const deliveries = records.filter(({ purpose }) => purpose === 'delivery');
      expect(lost).toHaveLength(1);
      expect(deliveries.slice(0, 2).map(({ messages }) => messages)).toEqual([lost, lost]);
    });
  });

  it('the broker has a message whose confirmation was lost', async () => {
    const { records, run, hit } = await openLink();
    hit(({ kind, ids }) => kind === 'publish' && ids?.includes('29') === true, 'lose-response');
    expect(await run(clients[0], 'publish')).toMatchObject({ 29: false });
    expect(await run(clients[0], 'drain')).toEqual(numbers);
    expect(records.filter(({ faults }) => faults.length > 0)).toMatchObject([
      { effect: 'applied', outcome: 'dropped' },
    ]);
  });

  return openLink;
}
