/** Any protocol over TCP. The first bytes of each connection tell which. */
import { bytes } from '../../bytes/protocol.ts';
import type { LinkProtocol } from '../../protocol.ts';

export const tcp: LinkProtocol = {
  ...bytes,
  name: 'tcp',
  description: 'The default: the protocol is recognised from the first bytes. An unknown one passes as bytes.',
  standsForAny: true,
};
