/** Tries the rules of relays between two containers: kernels of small virtual machines may lack a module. */
import { randomUUID } from 'node:crypto';
import type Docker from 'dockerode';
import { messageOf } from '../../core/util/message-of.ts';
import { Relays } from '../relay/relays.ts';
import type { Engine } from './engine.ts';
import { runScript } from './exec.ts';
import { ensureRelayImage } from './image.ts';
import { labelsOf, nameOf } from './labels.ts';
import { execRelay, placeOf } from './relay-stream.ts';
import { removeRun } from './removal.ts';

export interface RelayTrial {
  /** Why the fault `packet-loss` can't work. Absent: it can. */
  readonly withoutLoss?: string;
}

/** The containers end by themselves, in case the harness is killed. */
const lifeMs = 120_000;
const listen = `require('net').createServer((caller) => caller.end(caller.remoteAddress)).listen(7, '0.0.0.0')`;
/** The first call may come before the listener is there. */
const call = (host: string): string => `const ask = (port) => new Promise((say) =>
  require("net").connect(port, "${host}").on("data", say).on("error", (error) => say(error.code)).setTimeout(5000, () => say("silence")));
(async () => {
  let open = await ask(7);
  for (let left = 100; open === "ECONNREFUSED" && left > 0; left--) open = await new Promise((go) => setTimeout(go, 100)).then(() => ask(7));
  console.log(open + " " + await ask(9));
  process.exit();
})()`;

/** Throws what is missing. */
export async function tryRelay(engine: Engine): Promise<RelayTrial> {
  const { docker } = engine;
  const image = await ensureRelayImage(engine, { note: () => undefined });
  const runId = randomUUID();
  const labels = { ...labelsOf(runId) };
  const network = nameOf(runId, 'doctor');
  const callers: (string | undefined)[] = [];
  const relays = new Relays({
    arrive({ from, callee, caller }) {
      callers.push(from);
      const onward = callee.dial?.().connect();
      if (onward !== undefined) caller.pipe(onward).pipe(caller);
    },
    lost: () => undefined,
  });
  const start = async (node: string): Promise<{ container: Docker.Container; address: string }> => {
    const container = await docker.createContainer({
      Image: image,
      Cmd: ['node', '-e', `${listen}; setTimeout(process.exit, ${lifeMs})`],
      Labels: labels,
      HostConfig: { NetworkMode: network, CapDrop: ['ALL'], CapAdd: ['NET_ADMIN'], AutoRemove: true },
    });
    await container.start();
    const place = placeOf(await container.inspect());
    await relays.add(node, place, await execRelay(container));
    await relays.intercept(node, { acceptsAll: false, confinedWithout: place.hosts });
    return { container, address: place.addresses[0] ?? '' };
  };
  try {
    await docker.createNetwork({ Name: network, Internal: true, Labels: labels });
    const callee = await start('callee');
    const caller = await start('caller');
    const seen = `${await runScript(caller.container, `node -e '${call(callee.address)}'`)} ${callers.join()}`;
    if (seen !== `${caller.address} ECONNREFUSED caller`)
      throw new Error(`its rules load, but a call of an open port and one of a closed port gave: ${seen}`);
    return (
      (await relays.network.lose?.([{ from: 'caller', to: 'callee' }], 0.5).then(
        () => ({}),
        (error: unknown) => ({ withoutLoss: messageOf(error) }),
      )) ?? {}
    );
  } finally {
    relays.close();
    await removeRun(docker, runId);
  }
}
