import { describe, expect, it } from 'vitest';
import { within } from '../../core/util/deadline.ts';
import { cgroupParentFor, connectEngine, hostSeenByContainers, refuseUnsuitable } from './engine.ts';
import { explainEngineError, statusOf } from './engine-error.ts';

const response = (statusCode: number, message: string): Error =>
  Object.assign(new Error(`(HTTP code ${statusCode}) unexpected - ${message}`), { statusCode, json: { message } });
const connection = (code: string): Error => Object.assign(new Error(`connect ${code} /var/run/docker.sock`), { code });

describe('an error of the engine', () => {
  it.each([
    ['nobody answers', connection('ENOENT'), 'start Docker'],
    ['nobody answers', connection('ECONNREFUSED'), 'start Docker'],
    ['may not use', connection('EACCES'), 'join the group docker'],
    ['its disk is full', response(500, 'mkdir /var/lib/docker/tmp: no space left on device'), 'docker system prune'],
    [
      'no address range left',
      response(500, 'could not find an available, non-overlapping IPv4 address pool among the defaults'),
      'docker network prune',
    ],
    [
      'a port is taken',
      response(
        500,
        'driver failed programming external connectivity: Bind for 127.0.0.1:9 failed: port is already allocated',
      ),
      '--base-port',
    ],
    [
      'cap_add: [NET_ADMIN]',
      new Error(
        'the script ended with 4: iptables v1.8.9 (nf_tables): Could not fetch rule set generation id: Permission denied',
      ),
      'pause or end nodes',
    ],
    ['the image lacks', response(400, 'exec: "node": executable file not found in $PATH: unknown'), '--docker-base'],
  ])('is explained by "%s", with advice, and ends in exit code 4', (explanation, error, advice) => {
    const explained = explainEngineError(error, 'order-1 could not be started', 'unix:///var/run/docker.sock');
    expect(explained.message).toContain('order-1 could not be started');
    expect(explained.message).toContain(explanation);
    expect(explained.advice).toContain(advice);
    expect(explained.failure).toBe('deploy');
  });

  it('is recognised when the engine does not respond in time', async () => {
    const timeout = await within(1, new Promise(() => undefined)).catch((error: unknown) => error);
    expect(explainEngineError(timeout, 'no container', '').advice).toContain('restart the engine');
  });

  it('is quoted when there is no explanation for it', () => {
    expect(explainEngineError(response(403, 'denied by policy'), 'no container', '').message).toBe(
      'no container: denied by policy',
    );
  });

  it('is explained only once when it passes through several functions', () => {
    const explained = explainEngineError(connection('ENOENT'), 'first', '');
    expect(explainEngineError(explained, 'second', '')).toBe(explained);
  });

  it('has a status only if the engine sent a response', () => {
    expect([statusOf(response(404, 'no such container')), statusOf(connection('ENOENT')), statusOf(undefined)]).toEqual(
      [404, undefined, undefined],
    );
  });
});

describe('the engine', () => {
  it('is refused when it is older than 20.10', () => {
    expect(() => refuseUnsuitable({ Version: '19.03.15', ApiVersion: '1.40', Os: 'linux' })).toThrow(
      /too old: version 19\.03\.15.*20\.10/,
    );
    expect(() => refuseUnsuitable({ Version: '20.10.24', ApiVersion: '1.41', Os: 'linux' })).not.toThrow();
    expect(() => refuseUnsuitable({ Version: '30.0.0', ApiVersion: '2.0', Os: 'linux' })).not.toThrow();
  });

  it('is refused when its containers are not Linux', () => {
    expect(() => refuseUnsuitable({ Version: '28.0.0', ApiVersion: '1.50', Os: 'windows' })).toThrow(
      'windows containers',
    );
  });

  it('is refused on another machine, whose ports cannot be reached here', async () => {
    await expect(connectEngine('tcp://build-host:2375')).rejects.toThrow('not on this machine');
    await expect(connectEngine('ssh://build-host')).rejects.toThrow('not on this machine');
  });

  it('causes an error with its address if it does not respond', async () => {
    await expect(connectEngine('unix:///nowhere/docker.sock')).rejects.toThrow(
      'nobody answers at unix:///nowhere/docker.sock',
    );
  });

  it('has another way back to this machine when it is rootless', () => {
    expect(hostSeenByContainers({ SecurityOptions: ['name=seccomp,profile=default', 'name=rootless'] })).toBe(
      '10.0.2.2',
    );
    expect(hostSeenByContainers({ SecurityOptions: ['name=seccomp,profile=default'] })).toBe('host.docker.internal');
  });

  it('puts containers into the top control group if they would otherwise have to share the CPU time of one process', () => {
    expect(cgroupParentFor({ CgroupDriver: 'cgroupfs', CgroupVersion: '1' })).toBe('/');
    expect(cgroupParentFor({ CgroupDriver: 'systemd', CgroupVersion: '1' })).toBeUndefined();
    expect(cgroupParentFor({ CgroupDriver: 'cgroupfs', CgroupVersion: '2' })).toBeUndefined();
    expect(cgroupParentFor({ CgroupDriver: 'systemd', CgroupVersion: '2' })).toBeUndefined();
  });
});
