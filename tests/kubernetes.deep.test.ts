/** The driver `kubernetes` on a real cluster, always under the Role of the package. */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import {
  agentsIn,
  canHaveCluster,
  createNamespace,
  deleteNamespace,
  installShop,
  root,
  sh,
  useCluster,
} from './kubernetes/cluster.ts';
import {
  type FinishedRun,
  runExpecting,
  runHarness,
  startHarness,
  temporaryDirectory,
} from './test-support/whole-run.ts';

const directory = temporaryDirectory();
afterAll(() => directory.remove());
const shop = `--target ${root}/examples/order-service/target.ts`;
const journey = `--target ${root}/tests/kubernetes/journey.ts`;
const lostCommit = 'lost-response:from=invoices:kind=COMMIT';
const exitCodes = { valid: 0, invalid: 1, unknown: 2, failed: 4 };

async function expectRun(wanted: keyof typeof exitCodes, line: string): Promise<FinishedRun> {
  const run = await runExpecting(wanted, directory.path, line);
  expect(run.code, run.stderr + run.stdout).toBe(exitCodes[wanted]);
  return run;
}

/** Returns a function for its flags. */
function namespaceWith(name: string, deploy: () => void, podSecurity?: string): () => string {
  let flags = '';
  beforeAll(() => {
    flags = createNamespace(name, podSecurity);
    deploy();
  });
  afterAll(() => deleteNamespace(name));
  return () => flags;
}

/** From inside the cluster. It needs api, payments and db, and the links between them. */
function servesOrders(namespace: string): boolean {
  const order = `--header "Idempotency-Key: k$$" --post-data '{"customer": "ann", "total": 5, "items": []}'`;
  return sh(
    `kubectl -n ${namespace} exec deploy/invoices -c invoices -- timeout 2 wget -qO- ${order} http://api:8000/orders || true`,
  ).includes('paid');
}

describe.skipIf(!canHaveCluster())('on Kubernetes', () => {
  beforeAll(useCluster, 900_000);

  describe('the sound order service', () => {
    const flags = namespaceWith('sound', () => installShop('sound'));

    it('is valid under lost responses and a cut through a Service, and keeps no agent', async () => {
      const cut = 'partition:kind=edge:from=payments:to=api:oneWay=true:durationMs=1500';
      const { stderr } = await expectRun(
        'valid',
        `test ${shop} ${flags()} --nemesis ${lostCommit},${cut} --rate 8 --time 15`,
      );
      expect(stderr).toMatch(/context sound, namespace sound[\s\S]*db is the pod db-0[\s\S]*a round trip/);
      expect(agentsIn('sound')).toEqual(Array(10).fill('terminated'));
      expect(readFileSync(path.join(directory.path, 'runs/latest/logs/invoices.log'), 'utf8')).toContain(
        'consume failed',
      );
    });

    it('gives a pod that replaces another its agents', async () => {
      const { stdout, stderr } = await expectRun(
        'valid',
        `test ${journey} ${flags()} --nemesis restart:targets=payments --rate 2 --time 25 --json`,
      );
      expect(stderr).toContain('db has no volume that outlasts restart');
      const traffic = readFileSync(path.join(JSON.parse(stdout).runDirectory, 'traffic.jsonl'), 'utf8').split('\n');
      const lastOn = (link: string) => traffic.findLastIndex((line) => line.includes(link));
      expect(lastOn('payments->db')).toBeGreaterThan(traffic.length / 2);
      expect(lastOn('api->payments')).toBeGreaterThan(traffic.length / 2);
    });

    it('is reached by a built-in client', () =>
      expectRun(
        'valid',
        `test --target ${root}/tests/kubernetes/database.ts ${flags()} --workload registers --nemesis pause --rate 20 --time 10`,
      ));

    it('has no finding when explored, and is asked about crash points', async () => {
      const { stdout } = await expectRun('unknown', `explore ${shop} ${flags()} --horizon 5`);
      expect(stdout).toMatch(/or\s+ignore\s+crash-points/);
      expect(stdout).toMatch(/can't reset it/);
      expect(stdout).not.toMatch(/is not read: \S+ calls it/);
    });

    it('has a blind spot where it calls what is no node, and is repeated in the same context', async () => {
      const target = path.join(directory.path, 'partial.ts');
      const whole = readFileSync(path.join(root, 'tests/kubernetes/journey.ts'), 'utf8');
      writeFileSync(target, whole.replace('kubernetes()', "kubernetes({ without: ['payments'] })"));
      const { stdout } = await expectRun(
        'valid',
        `explore --target ${target} --driver kubernetes --attach sound --only lost-request*ack`,
      );
      expect(stdout).toMatch(/the state of payments is not read: api calls it.*--kube-context\s+test/s);
    });

    it('names a role of the target that it lacks', async () => {
      const target = path.join(directory.path, 'more.ts');
      const whole = readFileSync(path.join(root, 'tests/kubernetes/journey.ts'), 'utf8');
      writeFileSync(
        target,
        whole.replace('...kubernetes()', 'nodes: { api: 1, mailer: 1 }, start: () => ({ argv: [] })'),
      );
      const { stderr } = await expectRun('valid', `test --target ${target} ${flags()} --dry-run`);
      expect(stderr).toContain('`mailer` of the target has no effect');
    });

    it('shares its trials with a second namespace', async () => {
      const second = createNamespace('second');
      onTestFinished(() => deleteNamespace('second'));
      installShop('second');
      const shards = await Promise.all(
        [flags(), second].map((place, at) =>
          expectRun('valid', `explore ${journey} ${place} --only lost-response*COMMIT --shard ${at + 1}/2 --json`),
        ),
      );
      const { code, stdout } = await runHarness(
        directory.path,
        `report ${shards.map(({ report }) => report().runDirectory).join(' ')}`,
      );
      expect([code, stdout]).toEqual([0, expect.stringContaining('5 trials passed')]);
    });

    it('is killed at a request when asked', async () => {
      const { stdout } = await expectRun(
        'valid',
        `explore ${journey} ${flags()} --crash-points --only kill-caller*invoices>db`,
      );
      expect(stdout).toContain('1 trial passed');
    });
  });

  describe('the weak order service', () => {
    const flags = namespaceWith('weak', () => installShop('weak', 'EVENT_IDS=off'));
    const reset = path.join(directory.path, 'reset');
    writeFileSync(
      reset,
      `kubectl -n weak exec db-0 -c db -- sh -c '/usr/lib/postgresql/*/bin/psql -h /tmp -U shop -c "truncate orders, payments, invoices cascade"'`,
      { mode: 0o755 },
    );

    it('is invalid when explored, which ends at the first violation', async () => {
      const { stdout } = await expectRun('invalid', `explore ${shop} ${flags()} --horizon 5`);
      // Which reason ends it depends on whether a check fails in the trial, or only the stores differ.
      expect(stdout.replace(/\s+/g, ' ')).toMatch(/no --reset renews it|without --reset, .* no further trial is run/);
    });

    it('is explored further with --reset', async () => {
      sh(reset);
      const only = '--only place:*lost-*invoices>db';
      const { stdout } = await expectRun('invalid', `explore ${shop} ${flags()} --horizon 4 ${only} --reset ${reset}`);
      expect(stdout).toContain('2 trials passed');
    });

    it('is invalid under load', async () => {
      sh(reset);
      const { report } = await expectRun(
        'invalid',
        `test ${shop} ${flags()} --nemesis ${lostCommit} --rate 8 --time 12 --json`,
      );
      expect(report().checkers['follow-ups']?.verdict).toBe('invalid');
    });
  });

  describe('three nodes of etcd', () => {
    const flags = namespaceWith('etcd', () =>
      sh('kubectl -n etcd apply -f examples/etcd/kubernetes.yaml; kubectl -n etcd rollout status sts/etcd'),
    );
    const load = '--workload unique-registers --op-deadline 1s --rate 60 --json --nemesis partition:targets=one';

    it('give stale serializable reads', async () => {
      expect(new Set(sh("kubectl -n etcd get pods -o 'jsonpath={..nodeName}'").split(' ')).size).toBe(2);
      const { report } = await expectRun(
        'invalid',
        `test --target ${root}/examples/etcd/serializable.ts ${flags()} ${load} --time 15`,
      );
      expect(report().checkers['linearizable']?.verdict).toBe('invalid');
    });

    it('are linearizable under partitions and kills', () =>
      expectRun(
        'valid',
        `test --target ${root}/examples/etcd/target.ts ${flags()} ${load},kill:targets=one --time 30`,
      ));
  });

  describe('Pod Security restricted', () => {
    const flags = namespaceWith('restricted', () => installShop('restricted'), 'restricted');

    it.each([lostCommit, 'partition'])('refuses %s, and touches no pod', async (nemesis) => {
      const { stderr } = await expectRun('failed', `test ${shop} ${flags()} --nemesis ${nemesis}`);
      expect(stderr).toMatch(/NET_ADMIN.*restricted.*Still possible: pause, kill, restart\b.*enforce=privileged/s);
      expect(agentsIn('restricted')).toEqual([]);
    });

    it('is explained by doctor', async () => {
      const { stdout } = await expectRun('valid', 'doctor --attach restricted --kube-context restricted');
      expect(stdout).toMatch(/✓ kill: possible.*~ partition: its agent needs NET_ADMIN/s);
    });

    it('allows pause and kill', async () => {
      const { stderr } = await expectRun(
        'valid',
        `test ${shop} ${flags()} --nemesis pause:targets=db,kill:targets=payments --rate 8 --time 20`,
      );
      expect(stderr).toMatch(/(?=.*db paused)(?=.*payments killed)/s);
    });

    it('takes a restart by a liveness probe as an effect of the pause', async () => {
      const livenessProbe = { httpGet: { port: 8000, path: '/orders/1' }, periodSeconds: 1, failureThreshold: 3 };
      const patch = JSON.stringify({ spec: { template: { spec: { containers: [{ name: 'api', livenessProbe }] } } } });
      await expect.poll(() => servesOrders('restricted')).toBe(true);
      sh(`kubectl -n restricted patch deploy/api -p '${patch}'; kubectl -n restricted rollout status deploy/api`);
      const { stderr } = await expectRun(
        'valid',
        `test ${shop} ${flags()} --nemesis pause:targets=api:durationMs=12000 --rate 5 --time 30`,
      );
      expect(stderr).toContain('api ended under a fault (137)');
    });

    it.each([
      ['--attach restricted --kube-context none', 'no such context'],
      ['--attach default --kube-context restricted', 'may not list pods'],
      ['--attach default', 'has no pods'],
      ['--attach restricted --kube-image localhost/none:1', '--kube-image'],
    ])('ends with a reason for %s', async (given, reason) => {
      expect((await expectRun('failed', `test ${shop} --driver kubernetes ${given} --nemesis pause`)).stderr).toContain(
        reason,
      );
    });
  });

  describe('a run that is cut off', () => {
    const flags = namespaceWith('cut', () => installShop('cut'));
    const begin = async (nemesis: string, sign: RegExp) => {
      const run = startHarness(directory.path, `test ${shop} ${flags()} --nemesis ${nemesis} --rate 2 --time 90`);
      onTestFinished(() => void run.child.kill('SIGKILL'));
      await run.seen(sign);
      return run;
    };
    const expectHealed = async (annotate: (text: string) => Promise<unknown>) => {
      const began = performance.now();
      await expect.poll(() => servesOrders('cut')).toBe(true);
      await annotate(`served again after ${Math.round(performance.now() - began)} ms`);
      await expect.poll(() => agentsIn('cut')).not.toContain('running');
    };
    const pause = 'pause:targets=db:durationMs=60000';
    const cut = 'partition:kind=edge:from=api:to=db:durationMs=60000';

    it.for([
      ['SIGKILL', pause, /db paused/],
      ['SIGKILL', cut, /by packet filters/],
      ['SIGKILL', `${cut}:by=proxies`, /partition-1:/],
      ['SIGKILL', 'kill:targets=payments', /payments killed/],
      ['SIGKILL', 'restart:targets=payments', /faults: restart-1|payments stopped/],
      ['SIGSTOP', `${pause},${cut}:by=proxies`, /(?=.*db paused)(?=.*partition-1:)/s],
    ] as const)('leaves nothing after %s during %s', async ([signal, nemesis, sign], { annotate }) => {
      const { child } = await begin(nemesis, sign);
      if (nemesis.includes('durationMs')) expect(servesOrders('cut')).toBe(false);
      child.kill(signal);
      await expectHealed(annotate);
    });

    it('has no verdict, and leaves no rule, once a relay is killed', async ({ annotate }) => {
      const { finished } = await begin(`${cut}:by=proxies`, /partition-1:/);
      const names = sh(
        "kubectl -n cut get pod db-0 -o 'jsonpath={.status.ephemeralContainerStatuses[?(@.state.running)].name}'",
      );
      // Beside a busy process it dies slowly, so its container has every chance to end before its sockets are closed.
      const slowDeath = `relay=$(pidof node); taskset -ap 1 $relay; renice -n 19 -p $(ls /proc/$relay/task)
        taskset 1 timeout 3 sh -c "kill -9 $relay; while :; do :; done" >/dev/null 2>&1 &`;
      sh(`kubectl -n cut exec db-0 -c ${/\S*relay\S*/.exec(names)?.[0]} -- sh -c '${slowDeath}'`);
      expect((await finished).code).toBe(exitCodes.failed);
      await expectHealed(annotate);
    });

    it('has no verdict once the API server is gone', async ({ annotate }) => {
      const { finished } = await begin(`${pause},${cut}`, /db paused/);
      const server = Number(
        sh('pgrep --ns "$(grep -oP -- \'--target \\K\\d+\' "$(command -v kubectl)")" --nslist net -x kube-apiserver'),
      );
      process.kill(server, 'SIGSTOP');
      const { code, stderr } = await finished.finally(() => process.kill(server, 'SIGCONT'));
      expect(stderr).toContain('the run has lost the pods of cut');
      expect(code).toBe(exitCodes.failed);
      await expectHealed(annotate);
    });
  });
});
