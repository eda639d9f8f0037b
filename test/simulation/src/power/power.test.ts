import { createCluster } from '@trireme/cluster/node';
import { isPodActive, isPodReady } from '@trireme/rules/pods';
import { nodes, pods } from '@trireme/schema/resources';
import { planReboot, planShutdown } from '@trireme/upgrade';
import type { PowerGoal } from '@trireme/upgrade-api';
import { expect, it, onTestFinished } from 'vitest';
import { type Fault, Machines } from './machines.ts';

const template = (app: string, more = ''): string => `selector: {matchLabels: {app: ${app}}}
  template: {metadata: {labels: {app: ${app}}}, spec: {containers: [{name: main, image: ${app}}], ${more}}}`;

const budget = (app: string, maxUnavailable: number): string => `apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: ${app}, namespace: default}
spec: {maxUnavailable: ${maxUnavailable}, selector: {matchLabels: {app: ${app}}}}`;

/** Pods that move, that a volume pins, that ignore a cordon, and that nothing would replace. */
const workloads = `apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: default}
spec:
  replicas: 5
  ${template('web')}
---
${budget('web', 1)}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db, namespace: default}
spec:
  ${template('db', 'nodeSelector: {kubernetes.io/hostname: node-4}')}
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: fixed, namespace: default}
spec:
  ${template('fixed', 'nodeName: node-3')}
---
apiVersion: v1
kind: Pod
metadata: {name: bare, namespace: default, labels: {app: bare}}
spec: {nodeName: node-4, containers: [{name: main, image: bare}]}`;

async function createScene(seed = 1) {
  const cluster = await createCluster({ members: 3, nodes: 4, time: 'virtual', seed });
  onTestFinished(() => cluster.stop());
  await cluster.apply(workloads);
  const machines = new Machines(cluster);
  const readyPods = () =>
    cluster.waitFor(
      'all pods are ready',
      async () => {
        const ready = (await cluster.client.resource(pods).listAll({ namespace: 'default' })).items
          .filter(isPodActive)
          .filter(isPodReady);
        return ready.length === 8 && ready.map(({ metadata }) => metadata.uid);
      },
      { timeoutMs: 300_000 },
    );
  const plan = async (type: PowerGoal['type']): Promise<PowerGoal> => {
    const planned = (type === 'reboot' ? planReboot : planShutdown)(await cluster.run(machines.observe()), {});
    expect(planned.obstacle).toBeUndefined();
    return { id: 'run', type, wish: type, machines: planned.machines, drains: true, timeoutMs: 150_000 };
  };
  return {
    cluster,
    machines,
    readyPods,
    firstPods: await readyPods(),
    plan,
    drive: (goal: PowerGoal) => cluster.run(machines.drive(goal)),
    orders: () => machines.obeyed.map(({ text }) => text),
    cordon: (name: string, unschedulable: true | null = true) =>
      cluster.client.resource(nodes).patch({ name }, { type: 'merge', body: { spec: { unschedulable } } }),
    cordoned: async () =>
      (await cluster.client.resource(nodes).listAll()).items.flatMap(({ metadata, spec }) =>
        spec?.unschedulable ? metadata.name : [],
      ),
  };
}

it("keeps the user's cordon and its pinned pod, also after a run that died", async () => {
  const { machines, plan, drive, cordon, cordoned, readyPods } = await createScene();
  const goal = await plan('reboot');
  let views = 0;
  machines.isFaulty = (fault) => fault === 'driver' && ++views === 3;
  expect([await drive(goal), await cordoned()]).toEqual([undefined, ['node-4']]);
  await cordon('node-4', null);
  await cordon('node-4');
  expect(await drive(goal)).toMatch(/^Rebooted: node-4, .*node-1$/);
  expect(await cordoned()).toEqual(['node-4']);
  await readyPods();
});

it.each(['db', 'bare'])('stops no pod while the budget of %s blocks', async (app) => {
  const { cluster, plan, drive, cordoned, readyPods, firstPods, orders } = await createScene();
  await cluster.apply(budget(app, 0));
  const goal = await plan('reboot');
  expect(await drive(goal)).toMatch(new RegExp(`pod default/${app}.* may not stop.*--no-drain.*reboot node-4 `));
  expect([orders(), await cordoned(), await readyPods()]).toEqual([[], [], firstPods]);
  expect(await drive({ ...goal, machines: goal.machines.slice(0, 1), drains: false })).toBe('Rebooted: node-4');
});

it('stops at a machine that does not return', async () => {
  const { machines, plan, drive, cordoned, orders } = await createScene();
  machines.isFaulty = (fault) => fault === 'no return';
  expect(await drive(await plan('reboot'))).toMatch(/node-4 has not come back.*reboot node-\d node-\d node-1$/);
  expect([orders(), await cordoned()]).toEqual([['reboot node-4'], []]);
});

const seeds = Array.from({ length: Math.ceil(Number(process.env.TRIREME_SEEDS ?? 80) / 20) }, (_, at) => at + 1);
const rates: Record<Fault, number> = {
  'lost request': 0.1,
  'lost answer': 0.1,
  driver: 0.005,
  'power cut': 0.005,
  'no return': 0,
};

it.each(seeds)('reboots each machine once and alone, however often the goal runs, with seed %i', async (seed) => {
  const { cluster, machines, plan, drive, cordoned, readyPods, orders } = await createScene(seed);
  const goal = await plan('reboot');
  machines.isFaulty = (fault) => cluster.random.float() < rates[fault];
  for (let runs = 0; runs < 5 && !(await drive(goal))?.startsWith('Rebooted'); runs++) await cluster.sleep(70_000);
  machines.isFaulty = () => false;
  expect(await drive(goal)).toMatch(/^Rebooted/);
  expect(orders()).toEqual([...new Set(orders())]);
  expect(machines.obeyed.flatMap(({ down }) => down)).toEqual([]);
  expect([machines.all.every(({ boots }) => boots > 0), await cordoned()]).toEqual([true, []]);
  await readyPods();
});

it.each(seeds)('shuts down in order, and has the same pods a day later, with seed %i', async (seed) => {
  const { cluster, machines, plan, drive, readyPods, firstPods, orders } = await createScene(seed);
  machines.isFaulty = (fault) => fault.startsWith('lost') && cluster.random.float() < 0.2;
  expect(await drive(await plan('shutdown'))).toMatch(/^The nodes have stopped/);
  expect(orders().slice(4).join()).toMatch(/^(poweroff node-[23],){2}poweroff node-1$/);
  await cluster.sleep(86_400_000);
  const boots = machines.all.map((machine) =>
    cluster.sleep(40_000 * cluster.random.float()).then(() => machines.powerOn(machine)),
  );
  await cluster.run(Promise.all(boots));
  await cluster.sleep(150_000);
  expect(await readyPods()).toEqual(firstPods);
});
