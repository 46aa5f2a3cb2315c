import { expect, it } from 'vitest';
import { registry } from '../registry.ts';
import { completeTarget } from './complete-target.ts';
import type { TargetDefinition } from './definition.ts';
import { asFound, kubernetes, rolesNotFound } from './kubernetes.ts';

const options = { replicas: 3, readQuorum: 2, writeQuorum: 2, leaseMs: 1, inventoryConsistency: 'eventual' } as const;
const role = (name: string, count: number, ...ports: number[]) => ({
  role: name,
  count,
  ports,
  environment: {},
  command: [],
});
const found = { place: 'shop', context: 'test', roles: [role('api', 2, 80), role('db', 1, 5432), role('client', 1)] };
const described = (parts: Omit<TargetDefinition, 'name'>) =>
  completeTarget({ name: 'shop', clientRole: 'api', ...parts }, registry.conventions);
const namesOf = (parts: Omit<TargetDefinition, 'name'>) =>
  asFound(described(parts), found, options)
    .nodes(options)
    .map(({ name }) => name);

it('takes its nodes from the namespace, with the names that a target gives them', () => {
  expect(namesOf(kubernetes())).toEqual(['api-1', 'api-2', 'db', 'client-1']);
  expect(namesOf(kubernetes({ without: ['client', 'db'] }))).toEqual(['api-1', 'api-2']);
  expect(namesOf({ nodes: { api: 1, db: 1 }, start: () => ({ argv: [] }) })).toEqual([
    'api-1',
    'api-2',
    'db-1',
    'client-1',
  ]);
});

it('tells which roles of the target the namespace lacks', () => {
  const target = described({ nodes: { api: 1, worker: 2 }, start: () => ({ argv: [] }) });
  expect(rolesNotFound(target, found, options)).toEqual(['worker']);
  expect(rolesNotFound(described(kubernetes()), found, options)).toEqual([]);
});

it('prefers the ports that the target names', () => {
  const { ports } = asFound(described({ ...kubernetes(), ports: { db: { port: 6432 } } }), found, options);
  expect(ports).toEqual({ api: { 'port-80': { port: 80 } }, db: { port: 6432 } });
});

it('refuses names that the namespace lacks, a client role without a port, and other drivers', () => {
  expect(() => namesOf(kubernetes({ without: ['bd'] }))).toThrow('the role bd, but shop has no such workload');
  expect(() => namesOf({ ...kubernetes(), clientRole: 'client' })).toThrow('has no port');
  expect(() => described(kubernetes()).nodes(options)).toThrow('--driver kubernetes');
});
