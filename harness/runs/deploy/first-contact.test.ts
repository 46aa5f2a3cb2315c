import { expect, it } from 'vitest';
import { type Contact, watchFirstContact } from './first-contact.ts';

const runWith = (ofTest: readonly number[], ofWeb: readonly number[] = []): never =>
  ({
    directory: 'run',
    driver: { prepare: true, addresses: { refusedPortsOf: async (node?: string) => (node ? ofWeb : ofTest) } },
    target: {
      clientRole: 'web',
      nodes: () => [{ name: 'web', role: 'web' }],
      project: { application: { roles: ['web'] }, inboxesOf: () => [{ port: 8025 }] },
    },
  }) as never;
const passed: Contact = { name: 'a', argv: [], failure: undefined, toServices: 0, toStores: 0, hasServerError: false };
const failed: Contact = { ...passed, failure: 'ended with 1' };

it.each([
  [[3001, 8025], true],
  [[3001, 4000], false],
])('after refusals at %j, is sure of the port: %s', async (ports, isSure) => {
  await expect(watchFirstContact(1)(runWith(ports), failed)).rejects.toMatchObject({
    correction: { variables: { PORT: '3001' }, isSure },
  });
});

it('asks for a script only once no test has called the application', async () => {
  const check = watchFirstContact(2);
  await check(runWith([]), passed);
  await expect(check(runWith([]), { ...passed, name: 'b' })).rejects.toMatchObject({ correction: { lacks: 'script' } });
});

it('names a store that the application has missed only if the test fails', async () => {
  const [run, served] = [runWith([], [6379]), { toServices: 1, hasServerError: true }];
  await watchFirstContact(1)(run, { ...passed, ...served });
  await expect(watchFirstContact(1)(run, { ...failed, ...served })).rejects.toThrow('the usual port of Redis');
});

it('lets a script call only stores if the accept file says so', async () => {
  const enqueuing = { ...passed, toStores: 200 };
  await expect(watchFirstContact(1)(runWith([]), enqueuing)).rejects.toThrow('only stores');
  await expect(watchFirstContact(1, () => true)(runWith([]), enqueuing)).resolves.toBeUndefined();
});
