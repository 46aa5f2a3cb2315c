import { messageProtocol } from '../../messages/index.ts';
import { readHttp2 } from './reader.ts';
import { recognise } from './recognise.ts';

export const http2 = messageProtocol(
  {
    name: 'http2',
    description: 'HTTP/2 and gRPC, with every call as a request.',
    recognise,
    alpn: 'h2',
    rewrites: ['fail', 'repeat', 'capture'],
  },
  readHttp2,
);
