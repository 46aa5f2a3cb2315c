/** Follows the HTTP/1.x requests on a link. Bytes that are not clearly HTTP pass unread. */
import type { Socket } from 'node:net';
import { retryLabel } from '../../../../core/evidence/traffic.ts';
import { defined } from '../../../../core/util/defined.ts';
import { createReceipts, meaningOfAws, QueueCall } from '../../../aws/index.ts';
import { meaningOfHttp } from '../../../http-meaning.ts';
import type { CallerConnection, Link } from '../../../protocol.ts';
import { viewpointOf, viewRequest } from '../../../request-view.ts';
import { deliverAgain, handOver } from '../../../second-delivery.ts';
import { Connection } from './connection.ts';
import { copyOf } from './copy.ts';

const ownCopy = { label: retryLabel, does: 'repeat', when: 'afterwards' } as const;

export function accept(caller: Socket, link: Link): CallerConnection {
  const { dial, directions, now, decide, decideBytes, record, refused, closed } = link;
  const viewpoint = viewpointOf(link, 'http1');
  const connection: Connection = new Connection(caller, {
    dial,
    directions,
    idPrefix: link.idPrefix,
    now,
    view(head, receivedAt, { graphql, aws }) {
      const plain = meaningOfHttp(head, graphql, link.actionNameOf);
      const queue = aws && QueueCall.of(aws, head.path, plain, link.shared(createReceipts));
      if (queue === undefined)
        return { request: viewRequest(viewpoint, head, aws ? meaningOfAws(aws, plain) : plain, receivedAt) };
      const keyed = { ...head, ...defined({ key: queue.key }) };
      return { request: viewRequest(viewpoint, keyed, queue.meaning, receivedAt), queue };
    },
    decide,
    decideBytes,
    record: (fields, objects) => record(fields, undefined, objects),
    refused,
    wentDark: link.wentDark,
    deliverAgain(call, kept) {
      const copy = (): ReturnType<typeof copyOf> => copyOf(kept, call, now());
      if (call.action?.does !== 'capture') void deliverAgain(copy(), link);
      else if (call.requestBody.state === 'complete' && kept.body() !== undefined) handOver(call.action, copy, link);
    },
    sendCopy: (call, kept) => deliverAgain(copyOf(kept, { ...call, action: ownCopy }, now()), link),
    closed,
  });
  link.opened(connection);
  return connection;
}
