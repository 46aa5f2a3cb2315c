import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { obstaclesOfAll, refuseImpossible } from './choose-pods.ts';
import { exitOf, type Pod, runningIn, type Service, whyNotReady } from './objects.ts';
import { neededRights } from './rights.ts';
import { hostNamesOf, podsByRole, portsOf, successorOf, wipedBy } from './workloads.ts';

function pod(name: string, owner?: string, more: { [Part in keyof Pod]?: Partial<Pod[Part]> } = {}): Pod {
  const [kind = '', ownerName = ''] = owner?.split('/') ?? [];
  const ownerReferences = owner === undefined ? [] : [{ kind, name: ownerName, controller: true as const }];
  return {
    metadata: { name, uid: name, labels: { 'pod-template-hash': '7f', app: 'a' }, ownerReferences, ...more.metadata },
    spec: { containers: [{ name: 'main' }], ...more.spec },
    status: { phase: 'Running', ...more.status },
  };
}

it('makes roles of workloads, without jobs and pods that leave', () => {
  const roles = podsByRole([
    pod('db-10', 'StatefulSet/db'),
    pod('db-2', 'StatefulSet/db'),
    pod('my-api-7f-x', 'ReplicaSet/my-api-7f'),
    pod('my-api-7f-y', 'ReplicaSet/my-api-7f', { metadata: { deletionTimestamp: 'now' } }),
    pod('my-api-7f-z', 'ReplicaSet/my-api-7f', { status: { phase: 'Failed' } }),
    pod('migrate-x', 'Job/migrate'),
    pod('tool'),
  ]);
  expect([...roles].map(([role, pods]) => [role, ...pods.map(({ metadata }) => metadata.name)])).toEqual([
    ['db', 'db-2', 'db-10'],
    ['my-api', 'my-api-7f-x'],
    ['tool', 'tool'],
  ]);
});

it('follows a replica to a pod that is no node yet, and a member of a StatefulSet only to its name', () => {
  const [a, b, c] = ['a', 'b', 'c'].map((name) => pod(name, 'ReplicaSet/api-7f')) as [Pod, Pod, Pod];
  expect(successorOf(a, [b, c], new Set(['a', 'b']))).toBe(c);
  const renewed = ['db-0', 'db-1'].map((name) => pod(name, 'StatefulSet/db', { metadata: { uid: `new ${name}` } }));
  expect(successorOf(pod('db-1', 'StatefulSet/db'), renewed, new Set())).toBe(renewed[1]);
});

it("finds the ports and names of the main container's Services", () => {
  const ports = [{ containerPort: 9090 }, { name: 'web', containerPort: 80 }, { containerPort: 53, protocol: 'UDP' }];
  const one = pod('a', undefined, {
    metadata: { annotations: { 'kubectl.kubernetes.io/default-container': 'main' } },
    spec: {
      containers: [
        { name: 'exporter', ports: [{ containerPort: 9187 }] },
        { name: 'main', ports },
      ],
    },
  });
  const services: Service[] = [
    {
      metadata: { name: 'web' },
      spec: { selector: { app: 'a' }, ports: [9187, 'web', 81].map((targetPort) => ({ targetPort })) },
    },
    { metadata: { name: 'other' }, spec: { selector: { app: 'b' }, ports: [{ targetPort: 1 }] } },
    { metadata: { name: 'external' }, spec: { ports: [{ targetPort: 2 }] } },
  ];
  expect(portsOf(one, services)).toEqual([80, 81, 9090]);
  expect(hostNamesOf(one, services, 'shop')).toEqual(['web', 'web.shop', 'web.shop.svc', 'web.shop.svc.cluster.local']);
});

it('tells how a container has ended, and why its pod is not ready', () => {
  const lastState = { terminated: { exitCode: 137, containerID: 'one' } };
  const state = { waiting: { reason: 'CrashLoopBackOff' } };
  const down = pod('a', undefined, {
    status: { containerStatuses: [{ name: 'main', containerID: 'one', state, lastState }] },
  });
  expect([runningIn(down), exitOf(down, 'one'), exitOf(down, 'two')]).toEqual([undefined, '137', undefined]);
  expect(whyNotReady(down)).toBe('CrashLoopBackOff');
});

it('refuses a fault of the network that one pod forbids, and a pause only if all do', () => {
  const obstacle = { reason: 'it is forbidden', advice: 'allow it' };
  const obstacles = obstaclesOfAll([
    new Map([
      ['pause', obstacle],
      ['calls', obstacle],
    ]),
    new Map(),
  ]);
  expect(() => refuseImpossible(new Map([['pause', 'pause']]), obstacles)).not.toThrow();
  expect(() => refuseImpossible(new Map([['calls', 'latency']]), obstacles)).toThrow(
    /^latency is not possible here: it is forbidden. Still possible: pause, kill, restart, partition$/,
  );
});

it('ships a Role with exactly the rights that it asks for', () => {
  const { rules } = parse(readFileSync(new URL('../../docker/kubernetes-role.yaml', import.meta.url), 'utf8')) as {
    rules: { resources: string[]; verbs: string[] }[];
  };
  expect(rules.flatMap(({ resources, verbs }) => verbs.map((verb) => `${verb} ${resources.join()}`))).toEqual([
    ...neededRights,
    'delete pods',
  ]);
});

const claim = 'persistentVolumeClaim';
const pgData = '/var/lib/postgresql/data';

it.each<[port: number, settings: string, volumes: Record<string, string>, verbs: string]>([
  [80, '', {}, ''],
  [5432, '', { [pgData]: claim, '/tmp': 'emptyDir' }, ''],
  [5432, '', { [pgData]: 'emptyDir', '/backups': claim }, 'stop'],
  [5432, '', { [pgData]: 'hostPath' }, 'stop'],
  [5432, '', { [pgData]: 'configMap' }, 'kill stop'],
  [5432, '', { '/dev/shm': 'emptyDir', '/etc/localtime': 'hostPath', '/backups': claim }, 'kill stop'],
  [5432, '', { '/var/lib/postgresql': claim }, 'kill stop'],
  [5432, 'PGDATA=/pg/data', { '/pg': claim }, ''],
  [5432, 'PGDATA=/pg/data', { '/pg': claim, '/pg/data': 'emptyDir' }, 'stop'],
  [5432, 'PGDATA=/pgdata', { '/pg': claim, [pgData]: claim }, 'kill stop'],
  [2379, 'etcd --data-dir=/data/etcd', { '/data': 'emptyDir' }, 'stop'],
  [2379, 'etcd --data-dir etcd', { '/': claim }, 'kill stop'],
  [6379, 'redis-server', { '/data': claim }, 'kill stop'],
  [6379, 'redis-server --appendonly yes', { '/data': claim }, ''],
  [9092, 'KAFKA_LOG_DIRS=/a,/b', { '/a': claim }, 'kill stop'],
  [7000, '', { '/data': claim }, ''],
  [7000, '', { '/logs': 'emptyDir' }, 'kill stop'],
])('knows what wipes a pod with port %i, "%s" and the volumes %j', (containerPort, settings, kinds, verbs) => {
  const [, name, value = ''] = /^(\w+)=(.*)/.exec(settings) ?? [];
  const main = {
    name: 'main',
    ports: [{ containerPort }],
    ...(name === undefined ? { command: settings.split(' ') } : { env: [{ name, value }] }),
    volumeMounts: Object.keys(kinds).map((mountPath) => ({ name: mountPath, mountPath })),
  };
  const volumes = Object.entries(kinds).map(([mountPath, kind]) => ({ name: mountPath, [kind]: {} }));
  const owner = containerPort === 7000 ? 'StatefulSet/a' : 'ReplicaSet/a';
  expect(wipedBy(pod('a', owner, { spec: { containers: [main], volumes } }), []).join(' ')).toBe(verbs);
});
