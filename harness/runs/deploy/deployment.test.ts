import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { isReady, type Target } from '../../system/index.ts';
import { scriptTarget, serves } from '../test-support/index.ts';
import { type Options, openDeployment } from './test-support/open-deployment.ts';

const open = (scripts: Readonly<Record<string, string>>, options: Options & { overrides?: Partial<Target> } = {}) =>
  openDeployment(scriptTarget(scripts, options.overrides), options);

describe('a deployment', () => {
  it('is healthy once every node is ready, and clients reach it through a proxy', async () => {
    const { deployment, healthy } = await open({ a: serves, b: serves });
    await healthy();
    const [first] = deployment.clientUrls;
    expect(first?.url).not.toBe(deployment.addresses.get('a'));
    expect(await (await fetch(first?.url ?? '')).text()).toBe('{"value":1}');
  });

  it('is healthy after a restart only once its links take callers again', async () => {
    // It asks without a pause, and so finds the node before the links do.
    const ready: Target['ready'] = async (node, url, signal) =>
      isReady(url, 'tcp', signal).catch(() => !signal.aborted && ready(node, url, signal));
    const { deployment, driver, plane, healthy } = await open({ a: serves }, { overrides: { ready } });
    const url = deployment.clientUrls[0]?.url ?? '';
    const takesCallers = (): boolean => plane.connect(url)?.destroy() !== undefined;
    await healthy();
    for (let restart = 0; restart < 5; restart += 1) {
      await driver.kill('a');
      plane.nodeEnded('a');
      await expect.poll(takesCallers).toBe(false);
      await driver.restart('a');
      await healthy();
      expect(takesCallers()).toBe(true);
    }
  });

  it('names the node that never becomes ready, with the reason', async () => {
    const { healthy, notes } = await open({ a: serves, mute: 'console.log("replaying"); setInterval(() => {}, 1000)' });
    await expect(healthy(4000)).rejects.toMatchObject({
      failure: 'deploy',
      message: expect.stringMatching(/^the target was not healthy after 4 s: mute \(.+\)$/),
      advice: expect.stringContaining('if mute is only slow, add `readyWithinMs: 60_000`'),
    });
    expect(notes).toContainEqual(expect.stringMatching(/^waiting for mute to start \(.+\); its last line: replaying$/));
  });

  it('does not wait for a node that ended by itself, and shows its last output', async () => {
    const { healthy } = await open({ a: serves, broken: `console.log('no such setting: QUORUM'); process.exit(64);` });
    await expect(healthy()).rejects.toMatchObject({
      failure: 'deploy',
      message: 'the target is not healthy: broken exited with 64',
      advice: expect.stringMatching(/; the last lines:\n +broken +no such setting: QUORUM$/),
    });
  });

  it('shows the error above a stack, and what to do about it', async () => {
    const { healthy } = await open({ a: serves, broken: `import('left-out-package')` });
    await expect(healthy()).rejects.toMatchObject({
      advice: expect.stringMatching(/^install the packages of .*Cannot find package 'left-out-package'/s),
    });
  });

  it('waits for a node that the harness stopped', async () => {
    const { driver, healthy } = await open({ a: serves });
    await healthy();
    await driver.kill('a');
    const again = healthy();
    await driver.restart('a');
    await again;
  });

  it('is healthy although another fault stops a node that was ready, while the others are still awaited', async () => {
    const isAsked = new Set<string>();
    let release = (_isReady: boolean): void => undefined;
    const released = new Promise<boolean>((resolve) => {
      release = resolve;
    });
    const { driver, healthy } = await open(
      { early: serves, late: serves },
      { overrides: { ready: ({ name }) => (name === 'late' ? released : Promise.resolve(true)) } },
    );
    const status = driver.status.bind(driver);
    driver.status = (name) => status(name).finally(() => isAsked.add(name));
    const result = healthy();
    await expect.poll(() => isAsked.has('early')).toBe(true);
    await driver.kill('early');
    release(true);
    await expect(result).resolves.toBeUndefined();
  });

  it('is not healthy when another program responds on the port of a stopped node', async () => {
    const { deployment, driver, healthy } = await open({ a: serves });
    await healthy();
    const port = Number(new URL(deployment.addresses.get('a') ?? '').port);
    await driver.kill('a');
    const otherProgram = createServer((_, response) => response.end());
    onTestFinished(() => void otherProgram.close());
    await new Promise<void>((resolve) => otherProgram.listen(port, '127.0.0.1', resolve));
    await expect(healthy(500)).rejects.toThrow('a (it is down)');
  });

  it('fails with the failure `deploy`, not as a bug of the harness, when a command cannot be started', async () => {
    const start = () => ({ argv: ['/no/such/command'], env: {} });
    await expect(open({ a: '' }, { overrides: { start } })).rejects.toMatchObject({
      failure: 'deploy',
      message: expect.stringContaining('Cannot start a'),
    });
  });

  it('fails with the failure `deploy` when a file of the target is missing, or is a directory', async () => {
    const files = [import.meta.filename, 'store.py', import.meta.dirname];
    await expect(open({ a: serves }, { overrides: { files } })).rejects.toMatchObject({
      failure: 'deploy',
      message: `the target scripts lists \`files\` that don't exist or are not files: ${path.resolve('store.py')}, ${import.meta.dirname}`,
    });
  });

  it('does not start a node locally when one of its files would be missing on another machine', async () => {
    const start: Target['start'] = (_node, { pathOf }) => ({ argv: [pathOf('store.py')], env: {} });
    await expect(open({ a: serves }, { overrides: { start } })).rejects.toThrow(
      'store.py is not among the `files` of the target',
    );
  });

  it('fails with the failure `deploy` when a port is taken, before any node is started', async () => {
    const server = createServer();
    onTestFinished(() => void server.close());
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const { port } = server.address() as AddressInfo;
    await expect(open({ a: serves }, { basePort: port })).rejects.toMatchObject({
      failure: 'deploy',
      message: expect.stringContaining(String(port)),
    });
  });
});
