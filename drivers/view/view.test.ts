import { expect, it } from 'vitest';
import { parseMounts, translate } from './mount-table.ts';
import { effective, type Place } from './overlays.ts';
import { parseSockets } from './socket-table.ts';

it("reads the kernel's table of sockets, without those that are no files", () => {
  const table = `Num       RefCount Protocol Flags    Type St Inode Path
0000000000000000: 00000002 00000000 00010000 0001 01   512 /my db/socket
0000000000000000: 00000003 00000000 00000000 0001 03 20001 /my db/socket
0000000000000000: 00000002 00000000 00000000 0002 01 20002 log
0000000000000000: 00000002 00000000 00010000 0001 01 20003 @abstract
0000000000000000: 00000003 00000000 00000000 0001 03 20004
`;
  expect(parseSockets(table)).toEqual([
    { inode: '512', name: '/my db/socket', serves: true },
    { inode: '20001', name: '/my db/socket', serves: false },
    { inode: '20002', name: 'log', serves: true },
  ]);
});

it("finds a container's file under each of its paths on the machine", () => {
  const ours = parseMounts('1 0 8:1 / / rw\n2 1 8:2 / /opt rw\n3 1 8:2 /me/my\\040db /srv/db rw\n');
  const theirs = parseMounts('4 0 0:50 / / rw\n5 4 0:51 / /sockets rw\n6 5 8:2 /me/my\\040db /sockets rw\n');
  expect(translate('/sockets/pg', theirs, ours)).toEqual(['/opt/me/my db/pg', '/srv/db/pg']);
  expect(translate('/sockets-2/pg', theirs, ours)).toEqual([]);
});

it('mounts outer places first, and none that the place around it makes needless', () => {
  const places: Place[] = [
    { path: '/app/runs/1', kind: 'original' },
    { path: '/app/data', kind: 'private' },
    { path: '/app', kind: 'private' },
    { path: '/app-2', kind: 'original' },
  ];
  expect(effective(places).map(({ path }) => path)).toEqual(['/app', '/app/runs/1']);
});
