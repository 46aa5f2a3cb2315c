import type { LinkProtocol } from '../../protocol.ts';
import { accept } from './link/index.ts';
import { recognise } from './recognise.ts';

export const http1: LinkProtocol = {
  name: 'http1',
  description: 'HTTP/1. What turns out to be something else passes as bytes.',
  actions: [
    'hold',
    'delay',
    'slow',
    'refuse',
    'answer',
    'lose-response',
    'silence',
    'repeat',
    'repeat-changed',
    'capture',
  ],
  recognise,
  accept,
};
