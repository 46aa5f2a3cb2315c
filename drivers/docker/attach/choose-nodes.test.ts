import { describe, expect, it } from 'vitest';
import { InfrastructureError } from '../../../core/util/infrastructure-error.ts';
import { chooseNodes, type ListedContainer, labelFor } from './choose-nodes.ts';
import { restartProblem } from './examine.ts';

const wanted = ['replica-1', 'replica-2', 'order-1'].map((name) => ({ name, role: name.slice(0, -2) }));
const port = { IP: '127.0.0.1', PrivatePort: 8080, PublicPort: 7101, Type: 'tcp' };
const container = (service: string, changes: Partial<ListedContainer> = {}): ListedContainer => ({
  Id: `id of ${service}`,
  Names: [`/pipeline_${service}_1`],
  Labels: { 'com.docker.compose.service': service },
  State: 'running',
  Ports: [port],
  ...changes,
});
const all = wanted.map(({ name }) => container(name));
const allExcept = (name: string, changes: Partial<ListedContainer>) => [
  ...all.filter(({ Id }) => Id !== `id of ${name}`),
  container(name, changes),
];

/** The error that these containers cause, or `nothing`. */
function errorFor(listed: readonly ListedContainer[]): string {
  try {
    chooseNodes(listed, wanted, 'pipeline');
  } catch (error) {
    if (error instanceof InfrastructureError) return `${error.failure}: ${error.message}; ${error.advice}`;
    throw error;
  }
  return 'nothing';
}

describe('containers that run already', () => {
  it('are found by their compose project, or by any other label', () => {
    expect(labelFor('pipeline')).toBe('com.docker.compose.project=pipeline');
    expect(labelFor('stage=test')).toBe('stage=test');
  });

  it('are recognised by their compose service, or else by their own name', () => {
    const named = allExcept('order-1', { Labels: {}, Names: ['/order-1'] });
    for (const listed of [all, named]) {
      expect(chooseNodes(listed, wanted, 'pipeline').map(({ node, id }) => [node, id])).toEqual(
        wanted.map(({ name }) => [name, `id of ${name}`]),
      );
    }
    expect(chooseNodes(all, wanted, 'pipeline')[0]?.port).toEqual({ inside: 8080, published: 7101 });
  });

  it('may publish several ports, or none, if the target names its ports', () => {
    const listed = [
      container('broker', { Ports: [{ ...port, PrivatePort: 15_672, PublicPort: 7102 }, port] }),
      container('worker', { Ports: [] }),
    ];
    const broker = { name: 'broker', role: 'broker', ports: { main: 8080 } };
    const chosen = chooseNodes(listed, [broker, { name: 'worker', role: 'worker', ports: {} }], 'shop');
    expect(chosen.map((one) => one.port)).toEqual([{ inside: 8080, published: 7101 }, undefined]);
    expect(chooseNodes(listed, [{ ...broker, name: 'worker' }], 'shop')).toMatchObject([{ unpublished: 8080 }]);
  });

  it('may have ended with 0 if they serve no port: they were jobs', () => {
    const ended = (code: number) => [container('job', { State: 'exited', Status: `Exited (${code}) 1 minute ago` })];
    const job = { name: 'job', role: 'job', ports: {} };
    expect(chooseNodes(ended(0), [job], 'shop')).toMatchObject([{ hasEnded: true }]);
    expect(() => chooseNodes(ended(1), [job], 'shop')).toThrow('job is exited');
    expect(() => chooseNodes(ended(0), [{ ...job, ports: { main: 80 } }], 'shop')).toThrow('job is exited');
  });

  it('may be replicas of a service, or be named like a node if the target leaves them out', () => {
    const replica = (number: string) =>
      container(number, {
        Labels: { 'com.docker.compose.service': 'api', 'com.docker.compose.container-number': number },
      });
    const listed = [replica('2'), replica('1'), container('api-docs')];
    const nodes = ['api-1', 'api-2'].map((name) => ({ name, role: 'api' }));
    expect(chooseNodes(listed, nodes, 'shop', ['api-docs']).map(({ id }) => id)).toEqual(['id of 1', 'id of 2']);
    expect(() => chooseNodes(listed, nodes, 'shop')).toThrow('api-docs runs too');
  });

  it('are chosen among others: other services, containers of an earlier start, containers of `docker compose run`', () => {
    const others = [
      container('prometheus', { Ports: [] }),
      container('order-1', { State: 'exited', Id: 'old', Ports: [] }),
      container('replica-3', { State: 'exited' }),
      container('order-1', {
        Labels: { 'com.docker.compose.service': 'order-1', 'com.docker.compose.oneoff': 'True' },
      }),
    ];
    expect(chooseNodes([...others, ...all], wanted, 'pipeline').map(({ id }) => id)).toEqual(all.map(({ Id }) => Id));
  });

  it.each<readonly [string, readonly ListedContainer[], string]>([
    ['none at all', [], 'no container has the label com.docker.compose.project=pipeline'],
    ['one is missing', all.slice(1), 'there is no replica-1'],
    ['one is too many', [...all, container('replica-3')], 'replica-3 runs too, and the target has no such node'],
    ['one runs twice', [...all, container('order-1', { Id: 'second' })], 'order-1 runs 2 times'],
    ['one has ended', allExcept('order-1', { State: 'exited', Ports: [] }), 'order-1 is exited, not running'],
    ['one is paused', allExcept('order-1', { State: 'paused' }), 'order-1 is paused, not running'],
    [
      'one has no port',
      allExcept('order-1', { Ports: [{ PrivatePort: 8080, Type: 'tcp' }] }),
      'order-1 has no port published on 127.0.0.1',
    ],
    [
      'one has a port elsewhere',
      allExcept('order-1', { Ports: [{ ...port, IP: '192.0.2.1' }] }),
      'order-1 has no port published on 127.0.0.1',
    ],
    [
      'one has two ports',
      allExcept('order-1', { Ports: [port, { ...port, PublicPort: 7102 }] }),
      'order-1 has 2 ports published',
    ],
  ])('cause an error of the kind `deploy` when %s', (_case, listed, message) => {
    expect(errorFor(listed)).toContain(message);
    expect(errorFor(listed)).toMatch(/^deploy: /);
  });
});

describe('a container that a restart would change', () => {
  const [chosen] = chooseNodes(all, wanted, 'pipeline');
  const problem = (HostPort: string | undefined, AutoRemove = false) =>
    chosen === undefined
      ? 'no container was chosen'
      : restartProblem(
          { HostConfig: { AutoRemove, PortBindings: HostPort === undefined ? null : { '8080/tcp': [{ HostPort }] } } },
          chosen,
        );

  it('is reported: the engine removes it when it stops, or it gets another port', () => {
    expect(problem('7101')).toBeUndefined();
    expect(problem('7101', true)).toContain('--rm');
    for (const changing of ['', '0', undefined]) expect(problem(changing)).toContain('a port that changes');
  });
});
