import { describe, expect, it } from 'vitest';
import { containerFor } from './container.ts';
import { unframe } from './evidence.ts';
import { describeExit } from './exit.ts';

const spec = { name: 'order-1', role: 'order', argv: ['node', 'main.cjs'], env: { ROLE: 'order' }, port: 8080 };
const settings = {
  runId: '01234567-89ab-4cde-8f01-23456789abcd',
  image: 'an-image',
  connection: { network: 'a-network', publishedPort: 21_000 },
  limits: { memoryMb: 64, cpus: 0.5 },
  hasInit: true,
};
const container = containerFor(spec, settings);

describe("a node's container", () => {
  it('has its port published on 127.0.0.1 only', () => {
    expect(container.HostConfig?.PortBindings).toEqual({ '8080/tcp': [{ HostIp: '127.0.0.1', HostPort: '21000' }] });
  });

  it('has no capabilities except to change its own network', () => {
    expect(container.HostConfig).toMatchObject({
      CapDrop: ['ALL'],
      CapAdd: ['NET_ADMIN'],
      ReadonlyRootfs: true,
    });
    expect(container.HostConfig?.Privileged ?? false).toBe(false);
  });

  it('has no capabilities at all where it shares the network of another container, and no port is published', () => {
    const { HostConfig, ...rest } = containerFor(spec, { ...settings, connection: { sharedWith: 'a-holder' } });
    expect(HostConfig).toMatchObject({ NetworkMode: 'container:a-holder', CapDrop: ['ALL'] });
    expect(HostConfig).not.toHaveProperty('CapAdd');
    expect(HostConfig).not.toHaveProperty('PortBindings');
    // The engine refuses a host name here.
    expect(rest).not.toHaveProperty('Hostname');
  });

  it('has limits on memory and CPUs, and no swap', () => {
    expect(container.HostConfig).toMatchObject({
      Memory: 64 * 1024 * 1024,
      MemorySwap: 64 * 1024 * 1024,
      NanoCpus: 5e8,
    });
  });

  it('has a lower CPU share than the harness when it is in the top control group', () => {
    expect(containerFor(spec, { ...settings, cgroupParent: '/' }).HostConfig).toMatchObject({
      CgroupParent: '/',
      CpuShares: 335,
    });
    expect(container.HostConfig).not.toHaveProperty('CpuShares');
  });

  it('and its volume carry the labels by which clean-up finds them', () => {
    const labels = { 'seamproof.run': '01234567-89ab-4cde-8f01-23456789abcd', 'seamproof.node': 'order-1' };
    expect(container.Labels).toEqual(labels);
    expect(container.HostConfig?.Mounts).toEqual([
      expect.objectContaining({ Target: '/data', VolumeOptions: expect.objectContaining({ Labels: labels }) }),
    ]);
  });

  it('has no health check of its own', () => {
    expect(container.Healthcheck).toEqual({ Test: ['NONE'] });
  });

  it('inherits nothing from the environment of the harness', () => {
    expect(container.Env).toEqual(['ROLE=order']);
  });
});

describe("a container's exit", () => {
  it.each([
    [{ ExitCode: 0, OOMKilled: false }, '0'],
    [{ ExitCode: 64, OOMKilled: false }, '64'],
    [{ ExitCode: 137, OOMKilled: false }, 'SIGKILL'],
    [{ ExitCode: 143, OOMKilled: false }, 'SIGTERM'],
    [{ ExitCode: 137, OOMKilled: true }, 'SIGKILL, out of memory: its limit is 64 MB'],
  ])('%j is described as "%s"', (state, description) => {
    expect(describeExit(state, 64)).toBe(description);
  });
});

describe("a container's log", () => {
  const frameOf = (stream: number, text: string): Buffer => {
    const header = Buffer.alloc(8);
    header[0] = stream;
    header.writeUInt32BE(Buffer.byteLength(text), 4);
    return Buffer.concat([header, Buffer.from(text)]);
  };

  it('has the output of both streams, in order', () => {
    expect(unframe(Buffer.concat([frameOf(1, 'one\n'), frameOf(2, 'zwei ü\n'), frameOf(1, '')])).toString()).toBe(
      'one\nzwei ü\n',
    );
  });

  it('is kept up to the point where it was cut off', () => {
    expect(unframe(Buffer.concat([frameOf(1, 'one\n'), frameOf(1, 'two\n').subarray(0, 10)])).toString()).toBe(
      'one\ntw',
    );
    expect(unframe(Buffer.from([1, 0, 0])).toString()).toBe('');
  });
});
