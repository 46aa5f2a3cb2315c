/** The real performer and host in one thread, against servers of the test. */
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { onTestFinished } from 'vitest';
import { idLengths } from '../../../../core/evidence/journeys.ts';
import type { Remote } from '../../../../core/util/channel.ts';
import type { Journey } from '../definition.ts';
import { type HostOptions, JourneyHost } from '../host/index.ts';
import type { Manner } from '../host/manner.ts';
import { type Entrance, Routes } from '../host/routes.ts';
import { type Host, outlineOf, type Performer } from '../messages.ts';
import { createPerformer } from '../performer/index.ts';

export async function serve(node: string, listener: RequestListener): Promise<Entrance> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { node, role: 'api', port: 80, direct: origin, proxied: origin, shown: origin };
}

const remoteOf = <Api>(api: () => Api): Remote<Api> =>
  (async (name: keyof Api, ...args: unknown[]) =>
    (api()[name] as (...all: unknown[]) => unknown)(...args)) as Remote<Api>;

/** Returns a function that performs the journey, each time on the same host. */
export function performerOf(run: Journey['run'], entrances: readonly Entrance[]) {
  const journey = { name: 'journey', run };
  const routes = new Routes(entrances, 'api');
  const idPrefix = 'q'.repeat(idLengths.prefix);
  const performer = createPerformer(
    remoteOf<Host>(() => host),
    new Map([[journey.name, journey]]),
  );
  const host: JourneyHost = new JourneyHost({
    performer: remoteOf<Performer>(() => performer),
    idPrefix,
    routes,
    stores: { close: async () => undefined },
    activity: { markChanged: () => undefined },
    recorder: { append: () => undefined },
    now: () => 0,
    deadlineMs: 60_000,
  } as unknown as HostOptions);
  onTestFinished(() => host.close());
  performer.enter({ idPrefix, addresses: routes.addresses, standIns: new Map() });
  return async (manner?: Manner) => {
    const { record, steps, hasOverlap } = await host.perform(outlineOf(journey), manner);
    return { ...record, steps, hasOverlap, result: performer.resultOf(record.key) };
  };
}
