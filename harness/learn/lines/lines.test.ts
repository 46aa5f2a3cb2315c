import { describe, expect, it } from 'vitest';
import type { RequestView } from '../../../core/contracts/links.ts';
import { postgresDialect, scriptOf } from '../../../proxy/index.ts';
import { chooser, type Sample } from './choose.ts';
import { type Frame, frameFinder } from './frames.ts';
import { join, type Sent } from './join.ts';
import { framesInLog } from './logged.ts';
import type { Gate, Write } from './notes.ts';
import { ownFrames } from './stacks.ts';
import { projectOf } from './test-support/project.ts';

const sent = (connection: number, text: string): Sent => ({
  bytes: Buffer.from(text),
  view: {
    connection,
    protocol: 'postgres',
    purpose: 'work',
    command: text,
    shape: scriptOf(text, postgresDialect).shape,
  } as RequestView,
});

/** Such as `api.js:3`, or `node_modules/pg/pool.js:7:release`. */
function frame(place: string): Frame {
  const [file = '', line, name = ''] = place.split(':');
  return { file, line: Number(line), name, isLibrary: file.startsWith('node_modules'), text: async () => undefined };
}

const framesOf = (places: string): readonly Frame[] => places.split(' ').map(frame);
const firstOf = ([first]: readonly Frame[] = []): string | undefined => first && `${first.file}:${first.line}`;

describe('the join', () => {
  const writes = (...texts: string[]): Write[] => texts.map((text) => ({ bytes: Buffer.from(text), stack: [] }));
  /** For each request, its writes as `socket.position`. */
  const joined = (requests: readonly Sent[], sockets: readonly Write[][]): readonly string[] => {
    const found = join(requests, sockets);
    const nameOf = (write: Write) =>
      sockets.flatMap((one, at) => (one.includes(write) ? `${at}.${one.indexOf(write)}` : []));
    return requests.map((one) => (found.get(one) ?? []).flatMap(nameOf).sort().join());
  };

  it('tells equal requests apart by their connections and their order', () => {
    const requests = [sent(1, 'a'), sent(2, 'b'), sent(2, 'END'), sent(1, 'END'), sent(1, 'c'), sent(1, 'END')];
    const sockets = [writes('b', 'END'), writes('login', 'a', 'E', 'ND', 'cEND')];
    expect(joined(requests, sockets)).toEqual(['1.1', '0.0', '0.1', '1.2', '1.4', '1.4']);
  });

  it('gives all writes that may have sent a request', () => {
    expect(joined([sent(1, 'poll')], [writes('poll', 'poll'), writes('poll')])).toEqual(['0.0,0.1,1.0']);
  });

  it('gives nothing for the connection of a program without a hook', () => {
    expect(joined([sent(1, 'other'), sent(1, 'END')], [writes('a', 'END')])).toEqual(['', '']);
  });

  it('goes by statements where a library of C writes', () => {
    const texts = ['BEGIN', 'insert into a values (1)', 'insert into a values (2)', 'COMMIT'];
    const socket = [
      { sql: 'insert into a values (2)', isRepeated: true, stack: [] },
      { sql: 'COMMIT', stack: [] },
    ];
    expect(
      joined(
        texts.map((text) => sent(1, text)),
        [socket],
      ),
    ).toEqual(['', '0.0', '0.0', '0.1']);
  });
});

describe('the frames of a request', () => {
  const ownOf = (...stacks: (readonly (Frame | Gate)[])[]): readonly (string | undefined)[] =>
    [...ownFrames(stacks.map((stack) => [sent(1, 'x'), [stack]])).values()].map((frames) =>
      firstOf(frames.filter(({ isLibrary }) => !isLibrary)),
    );
  const write = frame('node_modules/pg/client.js:1:query');

  it('end where another caller gives its connection back', () => {
    expect(ownOf([write, ...framesOf('node_modules/pg/pool.js:2:_release api.js:9')])).toEqual([undefined]);
  });

  it('pass a callback only for the first request that it sends', () => {
    const stack = [write, { gate: 'tick', isOpening: false }, frame('api.js:3')];
    expect(ownOf(stack, stack)).toEqual(['api.js:3', undefined]);
  });

  it('pass the opening of a socket only for its first request, and not if a client was only made', () => {
    const opened = (by: string) => [write, { gate: 'socket', isOpening: true }, ...framesOf(`${by} api.js:3`)];
    expect(ownOf(opened('node_modules/mailer/a.js:1:sendMail'))).toEqual(['api.js:3']);
    expect(ownOf([write], opened('node_modules/mailer/a.js:1:sendMail'))).toEqual([undefined, undefined]);
    expect(ownOf(opened('node_modules/redis/a.js:1:connect'))).toEqual([undefined]);
  });
});

describe('the choice', () => {
  const sample = (kind: string, places: string, more: Partial<Sample> = {}): Sample => ({
    role: 'api',
    kind,
    step: 'POST /orders',
    frames: framesOf(`node_modules/pg/client.js:1 ${places}`),
    ...more,
  });
  const chosen = (...samples: Sample[]) => samples.map(chooser(samples)).map(firstOf);

  it('passes over a helper, but not over a line that sends several statements', () => {
    const samples = [sample('a', 'db.js:2 api.js:5'), sample('b', 'db.js:2 api.js:6'), sample('c', 'db.js:2 api.js:6')];
    expect(chosen(...samples)).toEqual(['api.js:5', 'api.js:6', 'api.js:6']);
  });

  it('knows a helper that two roles use once each', () => {
    const samples = [sample('a', 'db.js:2 api.js:5'), sample('b', 'db.js:2 worker.js:6', { role: 'worker' })];
    expect(chosen(...samples)).toEqual(['api.js:5', 'worker.js:6']);
  });

  it('takes the line of the transaction for its COMMIT', () => {
    const insert = sample('a', 'api.js:11 db.js:4 api.js:10', { transaction: '1' });
    const commit = sample('COMMIT(a)', 'db.js:5 api.js:10', { transaction: '1', isCommit: true });
    expect(chosen(insert, commit)).toEqual(['api.js:11', 'api.js:10']);
  });

  it("takes a library's route, and neither its ORM nor the application's middleware", () => {
    const through = (kind: string, builder: number, route: number): Sample =>
      sample(kind, `node_modules/orm/sql.js:${builder} node_modules/auth/routes.js:${route} api.js:1`, { step: kind });
    expect(chosen(through('a', 1, 10), through('b', 1, 20), through('c', 2, 30))).toEqual(
      [10, 20, 30].map((line) => `node_modules/auth/routes.js:${line}`),
    );
  });
});

describe('the source of a frame', () => {
  const source = 'one\ntwo\nthree\n';
  const find = (files: Readonly<Record<string, string>>, file: string, line: number) =>
    frameFinder(
      async (name) => files[name],
      projectOf({ 'shop/src/a.ts': source, 'other/src/a.ts': 'other' }),
    )({ script: { file }, line, column: 1, name: '' }).then((found) => firstOf(found && [found]));

  it("is the team's file with the same text, through the sections of a source map", async () => {
    const map = { version: 3, sources: ['turbopack:///[project]/src/a.ts'], sourcesContent: [source], names: [] };
    const sections = [{ offset: { line: 1, column: 0 }, map: { ...map, mappings: 'AAEA' } }];
    const files = { '/app/.next/x.js': '', '/app/.next/x.js.map': JSON.stringify({ version: 3, sections }) };
    expect(await find(files, '/app/.next/x.js', 2)).toBe('shop/src/a.ts:3');
    expect(await find(files, '/app/.next/x.js', 3)).toBeUndefined();
  });

  it('is unknown in a bundle without a map', async () => {
    expect(await find({ '/app/.next/x.js': 'a()' }, '/app/.next/x.js', 1)).toBeUndefined();
  });
});

describe('a logged stack', () => {
  const code = 'save()\nthrow wrapped\nrollback()\nload()\n';
  const lineIn = (file: string, log: string) => firstOf(framesInLog(log, projectOf({ [file]: code })));
  const java = (line: number) =>
    `\tat org.postgresql.Driver.run(Driver.java:9)\n\tat shop.Orders.place(Orders.java:${line})`;

  it.each([
    [
      'src/main/java/shop/Orders.java',
      `Failed: I/O error\n\tat shop.Orders.place(Orders.java:4)\nCaused by: PSQLException: An I/O error occurred\n${java(1)}`,
    ],
    ['app/orders.rb', "/gems/pg/a.rb:7:in `exec': Connection reset by peer\n\tfrom /srv/app/orders.rb:1:in `place'"],
    ['src/Orders.php', 'PDOException: server has gone away\nStack trace:\n#0 /var/www/src/Orders.php(1): PDO->exec()'],
    [
      'Shop/Orders.cs',
      'Exception while reading from stream\n   at Npgsql.Read()\n   at Shop.Orders.Place() in /src/Shop/Orders.cs:line 1',
    ],
    [
      'a.py',
      'Traceback:\n  File "/app/a.py", line 4, in serve\n    x\n  File "/app/a.py", line 1, in place\n    y\nConnectionResetError',
    ],
  ])('gives the line in %s', (file, log) => {
    expect(lineIn(file, log)).toBe(`${file}:1`);
  });

  it.each([
    ['of another error', `NullPointerException\n${java(1)}`],
    ['of a ROLLBACK', `Connection reset\n${java(3)}`],
    ['of a line that only throws', `Connection reset\n${java(2)}`],
    ['that another contradicts', `Connection reset\n${java(1)}\nConnection reset\n${java(4)}`],
  ])('%s gives none', (_, log) => {
    expect(lineIn('shop/Orders.java', log)).toBeUndefined();
  });
});
