/** Opens a link for code outside the run's network, such as that of a test. */
import type { AddressInfo } from 'node:net';
import { httpUrl } from '../../../core/util/http-url.ts';
import { isInside } from '../../../drivers/networks/enter.ts';
import { listenOutside } from '../../../drivers/networks/outer-ports.ts';
import { type OpenLink, takeOver } from '../../../proxy/index.ts';
import type { Run } from '../../runs/index.ts';

const host = '127.0.0.1';

/** `undefined`: the run has the machine's network. Calls must not overlap. */
export function exposerOf({ atEnd }: Run): ((link: OpenLink) => Promise<string>) | undefined {
  if (!isInside(process.env)) return undefined;
  return async (link) => {
    const server = await listenOutside({ host, port: 0 }, (caller) => link.admit(takeOver(caller)));
    atEnd(() => void server.close());
    return httpUrl({ host, port: (server.address() as AddressInfo).port });
  };
}
