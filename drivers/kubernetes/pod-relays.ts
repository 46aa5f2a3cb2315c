/** The relays in pods. They lead the harness to each pod, and with NET_ADMIN also take the calls between pods. */
import type { Obstacles } from '../../core/contracts/found.ts';
import type { Arrival } from '../../core/contracts/links.ts';
import { messageOf } from '../../core/util/message-of.ts';
import { relayScript } from '../relay/relay.ts';
import { Relays } from '../relay/relays.ts';
import { anyUser, type Cluster, imageAdvice, silenceMs, startAgent } from './agents.ts';
import type { Pod } from './objects.ts';

/** The script is too long for the URL of a request, so it comes as the first input. */
const loader = (bytes: number): string =>
  `const b=Buffer.alloc(${bytes});setTimeout(()=>b.done||process.exit(1),${silenceMs}).unref();let n=0;
process.stdin.on('data',function f(c){const m=c.copy(b,n);if((n+=m)<b.length)return;b.done=1;
this.off('data',f);new Function('require',b.toString())(require);this.emit('data',c.subarray(m))})`;

/** A relay sees only what arrives at its pod. This table notes where the pod's own calls go. */
const callees = {
  name: 'seamproof_callees',
  body: `set called { type ipv4_addr; flags dynamic; size 1024; }
    chain note { type filter hook output priority 0
      oif != lo ct direction original tcp dport != 53 tcp flags & psh == psh add @called { ip daddr }
    }`,
};

const roundTrips = 9;

export class PodRelays {
  readonly relays: Relays;
  readonly #nodes = new Set<string>();
  #arrive: ((arrival: Arrival) => void) | undefined;
  #isClosed = false;

  constructor(lost: (reason: Error, node: string) => void, remark: (text: string) => void) {
    this.relays = new Relays({
      arrive: (arrival) => this.#arrive?.(arrival),
      passesStrangers: true,
      cutsAtBothEnds: true,
      silenceMs,
      advice: imageAdvice,
      lost,
      remark,
    });
  }

  /** Adds to `obstacles` what the pod's kernel can't do. */
  async add(cluster: Cluster, node: string, pod: Pod, obstacles: Obstacles): Promise<void> {
    const isPrivileged = !obstacles.has('packets');
    const script = Buffer.from(relayScript());
    const privilege = isPrivileged ? 'NET_ADMIN' : anyUser;
    const stream = await startAgent(cluster, pod, { kind: 'relay', privilege }, ['node', '-e', loader(script.length)]);
    stream.write(script);
    const address = pod.status.podIP ?? '';
    await this.relays.add(node, { addresses: [address], harnessAddress: address }, stream);
    this.#nodes.add(node);
    if (this.#isClosed) this.remove(node);
    else if (this.#arrive !== undefined) await this.#intercept(node);
    else if (isPrivileged) {
      const advice = 'the machine needs Linux 5.13 with nftables, NAT and connection tracking, and the image needs nft';
      for (const ability of ['packets', 'calls'] as const)
        await this.relays
          .ask(node, { does: 'try-rules', for: ability })
          .catch((error: unknown) => obstacles.set(ability, { reason: messageOf(error), advice }));
    }
  }

  remove(node: string): void {
    if (this.#nodes.delete(node)) this.relays.remove(node);
  }

  async intercept(arrive: (arrival: Arrival) => void): Promise<void> {
    this.#arrive = arrive;
    await Promise.all([...this.#nodes].map((node) => this.#intercept(node)));
  }

  /** The addresses to which this node has sent requests since `intercept`. */
  async calledBy(node: string): Promise<readonly string[]> {
    return (await this.relays.ask(node, { does: 'list-table', name: callees.name })).match(/\d+(?:\.\d+){3}/g) ?? [];
  }

  async #intercept(node: string): Promise<void> {
    await this.relays.intercept(node, { acceptsAll: false });
    await this.relays.ask(node, { does: 'add-table', ...callees });
  }

  /** A relay that has ended is reported as lost, so this never rejects. */
  async heartbeat(): Promise<void> {
    await Promise.allSettled([...this.#nodes].map((node) => this.relays.ask(node, { does: 'greet' })));
  }

  /** The shortest of several, since a busy machine is no distance. */
  async roundTripMs(): Promise<number> {
    const [node = ''] = this.#nodes;
    let shortest = Number.POSITIVE_INFINITY;
    for (let made = 0; made < roundTrips; made += 1) {
      const began = performance.now();
      await this.relays.ask(node, { does: 'greet' });
      shortest = Math.min(shortest, performance.now() - began);
    }
    return shortest;
  }

  close(): void {
    this.#isClosed = true;
    this.relays.close();
  }
}
