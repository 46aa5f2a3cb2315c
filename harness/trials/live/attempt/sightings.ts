/** What the requests of a crowd have shown: which of them tell whose they are, and what each customer has caused. */
import type { EdgeName } from '../../../../core/contracts/links.ts';
import type { Learned } from '../../../learn/index.ts';
import type { SeenSeam } from '../../../plan/index.ts';

/** Plain data, so that another lane can take it over. */
interface Sighted {
  /** By customer and signature. */
  readonly counts: Map<string, number>;
  /** By signature: how many owners such requests have had, and how often one customer has sent it at most. */
  readonly sent: Map<string, { readonly owners: Set<number>; mostOften: number }>;
  /** By signature: the nodes that have sent such a request for a customer. */
  readonly senders: Map<string, Set<string>>;
  /** The signatures of requests whose owner may show too late for a fault: in a body, or by a serial number. */
  readonly unsure: Set<string>;
  /** By name: requests that have had no effect. */
  readonly inVain: Set<string>;
  /** By the name of a durable write: the customers who have caused one. */
  readonly writers: Map<string, Set<string>>;
}

export const nameOf = ({ from, to }: EdgeName, name: string): string => `${from}>${to} ${name}`;
export const signatureOf = (seam: SeenSeam): string => `${nameOf(seam, seam.name)}\n${seam.view?.shape}`;

export const twinsOf = (seam: SeenSeam, { seams, unsteady }: Learned): readonly SeenSeam[] =>
  [...seams, ...unsteady].filter((other) => signatureOf(other) === signatureOf(seam));

export class Sightings {
  readonly data: Sighted;

  constructor(
    data: Sighted = {
      counts: new Map(),
      sent: new Map(),
      senders: new Map(),
      unsure: new Set(),
      inVain: new Set(),
      writers: new Map(),
    },
  ) {
    this.data = data;
  }

  /** Is each such request sure to have an owner when it arrives? */
  haveIds(seam: SeenSeam): boolean {
    return this.data.sent.has(signatureOf(seam)) && !this.data.unsure.has(signatureOf(seam));
  }

  /**
   * The same for a request that the idle system sends too. A worker's poll may have a word that some response for a
   * customer had, such as the name of its queue. Then that one customer seems to send them all.
   */
  tellApart(seam: SeenSeam, journey: Learned): boolean {
    const counts = [...this.data.counts].filter(([key]) => key.endsWith(` ${signatureOf(seam)}`));
    const usual = twinsOf(seam, journey).length;
    return this.haveIds(seam) && counts.filter(([, count]) => count >= usual).length > 1;
  }

  /** Is it the same among others as alone? It may be part of a batch then, or find its lock taken. */
  standsOut(seam: SeenSeam, journey: Learned): boolean {
    const { owners = [], mostOften = 0 } = this.data.sent.get(signatureOf(seam)) ?? {};
    const wasInVain = seam.record?.effect !== 'none' && this.data.inVain.has(nameOf(seam, seam.name));
    return [...owners].join() === '1' && !wasInVain && mostOften >= twinsOf(seam, journey).length;
  }

  /** As the consumers of a queue do, and a leader doesn't. */
  comesFromAnyNode(seam: SeenSeam): boolean {
    return (this.data.senders.get(signatureOf(seam))?.size ?? 0) > 1;
  }

  /** The names of the writes, such as a refund, that this customer has caused and no customer of `usual` has. */
  writesAddedBy(customer: string, usual: Sightings): readonly string[] {
    return [...this.data.writers].flatMap(([name, all]) =>
      all.has(customer) && !usual.data.writers.has(name) ? name : [],
    );
  }
}
