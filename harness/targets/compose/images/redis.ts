import { type Image, optionsIn, scriptWith } from './image.ts';

const program = { program: 'redis-server', debian: 'redis-server' };

export const redis: Image = {
  port: { port: 6379, protocol: 'redis' },
  start: (service, { host, dataDirectory }) => ({
    argv: scriptWith(
      program,
      `exec redis-server ${optionsIn(service, 'redis-server')} --bind "$1" --dir "$2" --protected-mode no`,
      host,
      dataDirectory,
    ),
  }),
};
