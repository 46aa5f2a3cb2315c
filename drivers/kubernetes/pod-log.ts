/** Writes what the containers of one node print during the run, one after the other, into its log. */
import { appendFileSync, mkdirSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Cluster } from './agents.ts';
import { mainContainerOf, mainStatusOf, type Pod, runningIn } from './objects.ts';

/** The kubelet reports the end of a container within this time after the end of its output. */
const lagMs = 3000;

export class PodLog {
  readonly #cluster: Cluster;
  readonly #file: string;
  readonly #lost: (reason: unknown) => void;
  readonly #followed = new Set<string>();
  #copied: Promise<unknown> = Promise.resolve();

  constructor(cluster: Cluster, file: string, lost: (reason: unknown) => void) {
    this.#cluster = cluster;
    this.#file = file;
    this.#lost = lost;
    mkdirSync(path.dirname(file), { recursive: true });
    appendFileSync(file, '');
  }

  /** Is called with every state of the node's pod. */
  follow(pod: Pod | undefined): void {
    const container = mainStatusOf(pod)?.containerID;
    if (pod === undefined || container === undefined || this.#followed.has(container)) return;
    // What was printed before the run is no evidence of it.
    const from = this.#followed.size === 0 ? '&tailLines=0' : '';
    this.#followed.add(container);
    this.#copy(pod, container, from).catch(this.#lost);
  }

  /** For a container that has ended. */
  async flush(): Promise<void> {
    await Promise.race([this.#copied, sleep(lagMs, undefined, { ref: false })]);
  }

  async #copy(pod: Pod, container: string, from: string): Promise<void> {
    const { api, pods } = this.#cluster;
    const { name, uid } = pod.metadata;
    const hasEnded = (): Promise<unknown> =>
      pods.until(
        () => runningIn(pods.all.get(uid)) !== container || pods.all.get(uid)?.metadata.deletionTimestamp,
        lagMs,
      );
    const output = await api
      .stream(`pods/${name}/log?follow=true&container=${mainContainerOf(pod).name}${from}`)
      .catch(async (error: unknown) => ((await hasEnded()) ? undefined : Promise.reject(error)));
    if (output === undefined) return;
    const copied = output
      .forEach((bytes: Buffer) => {
        appendFileSync(this.#file, bytes);
      })
      .catch((error: NodeJS.ErrnoException) => {
        if (error.syscall === 'write') this.#lost(error);
      });
    this.#copied = copied;
    await copied;
    // A load balancer may end a stream that is idle.
    if (!(await hasEnded())) await this.#copy(pod, container, `&sinceSeconds=${lagMs / 1000 + 1}`);
  }
}
